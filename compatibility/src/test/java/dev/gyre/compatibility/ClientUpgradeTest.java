package dev.gyre.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.admin.AdminClient;
import dev.gyre.admin.Cluster;
import dev.gyre.examples.kv.KvMsg;
import dev.gyre.testsupport.Needs;
import dev.gyre.testsupport.Program;
import dev.gyre.testsupport.ReleaseCheck;
import dev.gyre.testsupport.Slow;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients and servers of different releases, on the network. */
@Slow
@Timeout(600)
@Needs(Program.GIT)
class ClientUpgradeTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path folder = Path.of("");

    /** A server, which runs until it is closed. */
    private record Server(String address, Closeable input, Future<Object> exitCode) implements AutoCloseable {
        static Server start(Version version, HostedProgram program, Path data) throws IOException {
            var input = Pipe.open();
            var output = Pipe.open();
            var exitCode = version.start(
                    program, data, Channels.newInputStream(input.source()), Channels.newOutputStream(output.sink()));
            try (var lines = new BufferedReader(Channels.newReader(output.source(), StandardCharsets.UTF_8))) {
                return new Server(String.valueOf(lines.readLine()), input.sink(), exitCode);
            }
        }

        @Override
        public void close() throws IOException {
            input.close();
            assertThat(exitCode).succeedsWithin(TIMEOUT).isEqualTo(0);
        }
    }

    private Version load(String name, Map<Artifact, Path> jars) throws IOException {
        return Version.load(name, jars.values(), Files.createTempDirectory(folder, name));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void replicaClientAndServerWorkWithThoseOfTheLastRelease(boolean isServerNew) throws Exception {
        appendKeys(Release.last(), isServerNew);
    }

    @ReleaseCheck
    @ParameterizedTest
    @MethodSource("dev.gyre.compatibility.Release#earlierWithReplicas")
    void replicaClientAndServerWorkWithThoseOfAnEarlierRelease(Release release) throws Exception {
        appendKeys(release, false);
        appendKeys(release, true);
    }

    private void appendKeys(Release release, boolean isServerNew) throws Exception {
        try (var released = load("released", release.jars());
                var current = load("current", Artifact.allCurrent());
                var server = Server.start(
                        isServerNew ? current : released,
                        HostedProgram.KEY_LIST_SERVER,
                        Files.createTempDirectory(folder, "data"))) {
            var address = new ByteArrayInputStream(server.address().getBytes(StandardCharsets.UTF_8));
            var out = new ByteArrayOutputStream();
            var exitCode =
                    (isServerNew ? released : current).start(HostedProgram.KEY_LIST_CLIENT, folder, address, out);

            assertThat(exitCode).succeedsWithin(TIMEOUT).isEqualTo(0);
            assertThat(out.toString(StandardCharsets.UTF_8)).isEqualTo("300 keys, 300 distinct, 300 events");
        }
    }

    @Test
    void backupOfTheLastReleaseIsRestoredThereAndAtACurrentNode() throws Exception {
        backUpAndRestore(Release.last());
    }

    @ReleaseCheck
    @ParameterizedTest
    @MethodSource("dev.gyre.compatibility.Release#earlierWithReplicas")
    void backupOfAnEarlierReleaseIsRestoredThereAndAtACurrentNode(Release release) throws Exception {
        backUpAndRestore(release);
    }

    private void backUpAndRestore(Release release) throws Exception {
        var file = folder.resolve("backup.json");
        try (var released = load("released", release.jars());
                var current = load("current", Artifact.allCurrent())) {
            for (var version : List.of(released, current)) {
                try (var server = Server.start(
                                version, HostedProgram.KV_SERVER, Files.createTempDirectory(folder, "data"));
                        var admin = AdminClient.of(Cluster.at(server.address()).withTimeout(TIMEOUT));
                        var client = Cluster.at(server.address()).connect(KvMsg.class)) {
                    if (!Files.exists(file)) {
                        client.call(new KvMsg.Put("key", "stored"), TIMEOUT)
                                .join()
                                .orThrow();
                        admin.backup(file, AdminClient.Progress.NONE);
                    }
                    client.call(new KvMsg.Put("key", "changed"), TIMEOUT).join().orThrow();
                    admin.restore(file, AdminClient.Progress.NONE);
                    assertThat(client.ask(new KvMsg.Get("key"), TIMEOUT).join().orThrow())
                            .isEqualTo(new KvMsg.Value("stored"));
                }
            }
        }
    }
}
