package dev.gyre.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.admin.AdminCliTest.Journal;
import dev.gyre.admin.AdminCliTest.Msg;
import dev.gyre.core.NodeContext;
import dev.gyre.net.NetNode;
import dev.gyre.net.NetSettings;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.replicated.Command;
import dev.gyre.raft.replicated.ReplicatedNode;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.Slow;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Additions with a wrong id or address, and their correction, on real sockets. */
@Timeout(120)
class OperatorMistakesTest {
    private final List<NetNode<Msg, ?>> nodes = new ArrayList<>();
    private final Socket notListening = new Socket();
    private String first = "";
    private String nowhere = "";

    private static ReplicatedNode<Msg, Journal> replica(NodeContext<Msg, RaftEvent<Command<Msg>>> node) {
        return new ReplicatedNode<>(node, Msg.class, Journal.class, new Journal(new ArrayList<>()));
    }

    private String start(String id, String... flags) {
        var arguments = new ArrayList<>(List.of("--node=" + id, "--listen=127.0.0.1:0", "--raft-catch-up-timeout=15m"));
        arguments.addAll(List.of(flags));
        var settings = NetSettings.fromCommandLine(arguments.toArray(String[]::new));
        nodes.add(NetNode.start(settings.inMemory(), Msg.class, OperatorMistakesTest::replica));
        return nodes.getLast().address().toString();
    }

    private String startSecond() {
        var address = start("n1", "--cluster-state=existing", "--peers=n0=" + first);
        await().until(() -> nodes.getFirst().status().peers().stream().anyMatch(peer -> peer.isConnected()));
        return address;
    }

    @BeforeEach
    void startFirst() throws IOException {
        notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        nowhere = "127.0.0.1:" + notListening.getLocalPort();
        first = start("n0");
        nodes.getFirst()
                .call(new Msg.Add("line"), Duration.ofSeconds(30))
                .join()
                .orThrow();
    }

    @AfterEach
    void stop() throws IOException {
        nodes.forEach(node -> node.stop(Duration.ofSeconds(2)));
        notListening.close();
    }

    /** Runs a command, and returns its exit code followed by its output. */
    private String admin(String... words) {
        var printed = new ByteArrayOutputStream();
        var out = new PrintStream(printed, true, UTF_8);
        var line = new ArrayList<>(List.of(words));
        if (!line.contains("members")) { // which would wait that long for a node that is down
            line.add("--timeout=60s");
        }
        int code = AdminCli.named("raft-admin").run(line, Map.of("GYRE_AT", first), out, out);
        return code + ": " + printed.toString(UTF_8).replaceAll(" +", " ");
    }

    private CompletableFuture<String> beginToAdd(String id, String address) {
        var result = CompletableFuture.supplyAsync(
                () -> admin("add-node", id, address), task -> Thread.ofVirtual().start(task));
        await().until(() -> admin("members").contains("\n" + id + " "));
        return result;
    }

    @Test
    @EveryCommit
    void additionWithTheAddressOfAnotherNodeIsShownAndCancelled() {
        var addition = beginToAdd("typo", first);
        assertThat(admin("members")).contains("typo " + first + " no unknown", "is n0, not typo");

        assertThat(admin("remove-node", "typo")).startsWith("0");

        assertThat(addition.join()).startsWith("1").contains("[group-change-aborted]");
        assertThat(admin("members")).doesNotContain("typo");
    }

    @Test
    @EveryCommit
    void wrongAddressOfAConnectedNodeGivesWayToTheOneThatWorks() {
        var second = startSecond();

        assertThat(admin("add-node", "n1", nowhere)).startsWith("0");

        await().untilAsserted(() -> assertThat(admin("members")).contains("n1 " + second + " yes"));
    }

    @Test
    @Slow
    void waitingAdditionIsCorrectedByRepeatingIt() {
        var second = start("n1", "--cluster-state=existing", "--peers=n7=" + nowhere);
        var addition = beginToAdd("n1", nowhere);

        assertThat(admin("add-node", "n1", second)).startsWith("0");

        assertThat(addition.join()).startsWith("0");
        await().untilAsserted(() -> assertThat(admin("members")).contains("n1 " + second + " yes"));
    }

    @Test
    @Slow
    void addressOfAMemberChangesOnlyToOneAtWhichItAnswers() {
        var second = startSecond();
        var byName = second.replace("127.0.0.1", "localhost");
        assertThat(admin("add-node", "n1", second)).startsWith("0");

        assertThat(admin("add-node", "n1", byName)).startsWith("0");
        assertThat(admin("members")).contains("n1 " + byName + " yes");

        assertThat(admin("add-node", "n1", nowhere)).startsWith("1").contains("[already-a-member]", byName, nowhere);
        assertThat(admin("members")).contains("n1 " + byName + " yes");
    }
}
