package dev.gyre.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Service;
import dev.gyre.core.host.StreamCluster;
import dev.gyre.raft.core.Limits;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.testsupport.Slow;
import java.time.Duration;
import java.util.List;
import java.util.TreeMap;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** Entries and batches that exceed the line length of a node on standard streams. */
class LargeEntriesTest {
    sealed interface Fill {
        /** Proposes {@code entries} values of the given size in one step. */
        record FillWith(int entries, int bytes) implements Fill {}

        record Progress() implements Fill {}

        record Filled(int open, String outcomes) implements Fill {}
    }

    /** Values of any length. */
    private static final EntryCodec<byte[]> CODEC = new EntryCodec<>() {
        @Override
        public int maxBytes() {
            return 64 << 20;
        }

        @Override
        public byte[] encode(byte[] value) {
            return value;
        }

        @Override
        public byte[] decode(byte[] bytes) {
            return bytes;
        }
    };

    private static final class Filling implements Service<Fill, RaftEvent<byte[]>> {
        private final RaftService<byte[]> raft;
        private final TreeMap<String, Integer> outcomes = new TreeMap<>();
        private int open;

        Filling(NodeContext<Fill, RaftEvent<byte[]>> node) {
            var usual = RaftSettings.defaults();
            var settings = new RaftSettings(
                    // The timeouts are long because the messages have megabytes, the code is not compiled yet, and
                    // other tests keep the machine busy.
                    Timing.of(Duration.ofSeconds(1), Duration.ofSeconds(2), Duration.ofMillis(200)),
                    new Limits(16 << 20, 1 << 20, 64, 64L << 20, 64L << 20, 100),
                    usual.compaction(),
                    usual.leaseDrift());
            var patient = new RaftOptions.Proposing(Duration.ofDays(1), 1 << 16, true);
            // The only voter stays the leader however long the machine pauses.
            var members = new Membership(List.of("n0"), List.of(), List.of("n1", "n2"));
            raft = RaftService.embed(
                    node,
                    RaftOptions.of(CODEC)
                            .settings(settings)
                            .members(members)
                            .proposals(patient)
                            .inMemory(),
                    event -> event);
        }

        @Override
        public void step(Event<Fill, RaftEvent<byte[]>> event, Network<Fill> network) {
            switch (event) {
                case Event.Received<Fill, RaftEvent<byte[]>>(var message)
                when message.payload() instanceof Fill.FillWith(int entries, int bytes) -> {
                    open = entries;
                    outcomes.clear();
                    for (int i = 0; i < entries; i++) {
                        raft.propose(new byte[bytes]);
                    }
                    network.reply(message, new Fill.Filled(open, outcomes.toString()));
                }
                case Event.Received<Fill, RaftEvent<byte[]>>(var message) ->
                    network.reply(message, new Fill.Filled(open, outcomes.toString()));
                case Event.Signal<Fill, RaftEvent<byte[]>>(RaftEvent.Committed<byte[]> it)
                when it.here() -> count("committed");
                case Event.Signal<Fill, RaftEvent<byte[]>>(RaftEvent.ProposalFailed<byte[]> it) ->
                    count(raft.code(it) + ": " + it.reason());
                case Event.Signal<Fill, RaftEvent<byte[]>>(RaftEvent.ProposalUnknown<byte[]> it) -> count("unknown");
                default -> {}
            }
        }

        private void count(String outcome) {
            outcomes.merge(outcome, 1, Integer::sum);
            open--;
        }
    }

    @Slow
    @Test
    void largeBatchIsForwardedInSeveralMessagesAndOversizedEntryIsRefused() {
        try (var cluster = StreamCluster.<Fill, RaftEvent<byte[]>>start(3, Fill.class, Filling::new)) {
            for (var node : List.of("n0", "n1", "n2")) {
                assertThat(fill(cluster, node, 1, 10)).isEqualTo("{committed=1}");
                assertThat(fill(cluster, node, 900, 10_000)).as(node).isEqualTo("{committed=900}");
                assertThat(fill(cluster, node, 1, 7_000_000))
                        .startsWith("{12 malformed-request: ")
                        .contains("7000000", "6288384");
            }
            assertThat(fill(cluster, "n0", 1, 10)).isEqualTo("{committed=1}");
        }
    }

    private static String fill(StreamCluster cluster, String node, int entries, int bytes) {
        cluster.call(node, "{\"type\":\"fill_with\",\"entries\":" + entries + ",\"bytes\":" + bytes + "}");
        // A batch may take longer than the cluster waits for one reply.
        var reply = Awaitility.await()
                .until(
                        () -> cluster.call(node, "{\"type\":\"progress\"}"),
                        progress -> progress.path("open").asInt() == 0);
        return reply.path("outcomes").asText(reply.toString());
    }
}
