package dev.gyre.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.Outcome;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
class TlsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Path FOLDER = Path.of("src/test/resources/tls");
    private static final Path AUTHORITY = FOLDER.resolve("ca.pem");
    private static final Path OTHER_AUTHORITY = FOLDER.resolve("other-ca.pem");

    @TempDir
    private Path folder;

    private NetNode<Msg, String> node;

    private static Tls files(String name, Path authority) {
        return new Tls(FOLDER.resolve(name + ".pem"), FOLDER.resolve(name + ".key"), authority);
    }

    private static NetNode<Msg, String> start(NetSettings settings) {
        return NetNode.start(settings, Msg.class, Msg.Node::new);
    }

    @BeforeEach
    void start() throws Exception {
        replaceBy("n0", AUTHORITY);
        var own = new Tls(folder.resolve("node.pem"), folder.resolve("node.key"), folder.resolve("authority.pem"));
        node = start(NetSettings.of("n0").securedBy(own));
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private void replaceBy(String name, Path authority) throws Exception {
        Files.copy(authority, folder.resolve("authority.pem"), StandardCopyOption.REPLACE_EXISTING);
        for (var suffix : new String[] {".pem", ".key"}) {
            var file = folder.resolve("node" + suffix);
            Files.copy(FOLDER.resolve(name + suffix), file, StandardCopyOption.REPLACE_EXISTING);
            Files.setLastModifiedTime(file, FileTime.fromMillis(name.hashCode()));
        }
    }

    /** The stranger accepts this node, but not the other way round. */
    private Path both() throws Exception {
        return Files.writeString(
                folder.resolve("both.pem"), Files.readString(AUTHORITY) + Files.readString(OTHER_AUTHORITY));
    }

    private Outcome<Msg> ask(Path authority) {
        try (var client = NetClient.to(node.address().toString(), Msg.class, authority)) {
            return client.ask(new Msg.Echo("a"), Duration.ofSeconds(1)).join();
        }
    }

    private boolean isReached(String peer) {
        return node.status().peers().stream().anyMatch(one -> one.node().equals(peer) && one.isConnected());
    }

    @Test
    void nodesWithCertificatesOfTheAuthorityReachEachOther() {
        var settings = NetSettings.of("n1").withPeers("n0=" + node.address()).securedBy(files("n1", AUTHORITY));
        try (var peer = start(settings)) {
            Awaitility.await().atMost(PATIENCE).until(() -> isReached("n1"));

            assertThat(peer.call(new Msg.Ask("n0", "hello"), PATIENCE).join())
                    .isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("hello", "n0")));
        }
    }

    @Test
    void nodeWithAnotherNodesCertificateOrThatOfAStrangerOrNoneIsRefused() throws Exception {
        var seed = "n0=" + node.address();
        var log = new ByteArrayOutputStream();
        var err = System.err;
        System.setErr(new PrintStream(log, true, StandardCharsets.UTF_8));
        try (var thief = start(NetSettings.of("n2").withPeers(seed).securedBy(files("n1", AUTHORITY)));
                var stranger = start(NetSettings.of("n1").withPeers(seed).securedBy(files("stranger", both())));
                var plain = start(NetSettings.of("n3").withPeers(seed))) {
            for (var one : java.util.List.of(thief, stranger, plain)) {
                assertThat(one.call(new Msg.Ask("n0", "hello"), Duration.ofSeconds(1))
                                .join())
                        .isInstanceOf(Outcome.Unknown.class);
            }
            assertThat(node.status().peers()).isEmpty();
        } finally {
            System.setErr(err);
        }
        var lines = log.toString(StandardCharsets.UTF_8).lines().toList();
        assertThat(lines).noneMatch(line -> line.startsWith("\tat "));
        assertThat(lines)
                .filteredOn(line -> line.contains("n0 refuses a connection of "))
                .anyMatch(line -> line.contains("it says that it is n2, and its certificate is for [n1"))
                .anyMatch(line -> line.contains("it does not speak TLS"))
                .anyMatch(line -> line.contains("TLS: ") || line.contains("it is n1, and has no certificate"));
    }

    @Test
    void clientsCheckTheNode() throws Exception {
        assertThat(ask(AUTHORITY)).isEqualTo(new Outcome.Ok<>(new Msg.EchoOk("a", "n0")));
        assertThat(ask(OTHER_AUTHORITY)).isNotInstanceOf(Outcome.Ok.class);
        try (var plain = new LineClient(node.address())) {
            plain.send("{\"type\":\"echo\",\"echo\":\"a\",\"msg_id\":1}\n");
            assertThat(plain.isClosedByNode()).isTrue();
        }
    }

    @Test
    void newCertificatesNeedNoRestart() throws Exception {
        replaceBy("stranger", OTHER_AUTHORITY);

        assertThat(ask(OTHER_AUTHORITY)).isInstanceOf(Outcome.Ok.class);
        assertThat(ask(AUTHORITY)).isNotInstanceOf(Outcome.Ok.class);

        Files.writeString(folder.resolve("node.pem"), "damaged");
        assertThat(ask(OTHER_AUTHORITY)).isInstanceOf(Outcome.Ok.class); // the ones before stay
    }

    @Test
    void badCertificateFailsTheStart() {
        var bad = new Tls(AUTHORITY, FOLDER.resolve("n1.key"), AUTHORITY);

        assertThatThrownBy(() -> start(NetSettings.of("n1").securedBy(bad)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("cannot be used");
    }
}
