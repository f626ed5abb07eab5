package dev.gyre.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a follower that needs longer for each snapshot chunk than the leader waits before it probes. */
class SlowReceiverTest {
    private static final int CHUNK_BYTES = 4;
    private static final int CHUNKS = 14;
    private static final int STEP_MILLIS = 10;

    private final ArrayDeque<ChunkToSend> inbox = new ArrayDeque<>();
    private long sentBytes;
    private int sentMessages;

    @ParameterizedTest
    @CsvSource({"200, 3", "300, 3", "1000, 5", "2000, 12"})
    void isSentEveryByteOnce(int chunkMillis, int maxProbes) {
        var settings = new RaftSettings(
                Bench.TIMING,
                Bench.LIMITS,
                new Compaction(100, 0, CHUNK_BYTES),
                Bench.settings().leaseDrift());
        var bench = new Bench(settings, PersistedState.bootstrap(Membership.of(List.of("n1", "n2", "n3"))));
        bench.elect();
        bench.receive(new Message.AppendAck<>("n2", "n1", 1, 1));
        var snapshot = bench.core().snapshotAt(1).withContent(CHUNKS * CHUNK_BYTES, 7);
        bench.step(new Input.SnapshotTaken<>(snapshot));
        carry(bench, bench.receive(new Message.AppendReject<>("n3", "n1", 1, 0, Position.START)));

        long received = 0;
        for (int millis = STEP_MILLIS; received < snapshot.sizeBytes() && millis < 60_000; millis += STEP_MILLIS) {
            bench.pass(STEP_MILLIS);
            carry(bench, bench.step(new Input.Tick<>()));
            if (millis % chunkMillis == 0 && !inbox.isEmpty()) {
                var chunk = inbox.removeFirst();
                received += chunk.offset() == received ? chunk.lengthBytes() : 0;
                carry(bench, bench.receive(new Message.InstallSnapshotAck<>("n3", "n1", 1, snapshot.last(), received)));
            }
        }

        assertThat(received).isEqualTo(snapshot.sizeBytes());
        assertThat(sentBytes).isEqualTo(snapshot.sizeBytes());
        assertThat(sentMessages).as("chunks and probes").isLessThanOrEqualTo(CHUNKS + maxProbes);
    }

    /** Queues the chunks, and answers heartbeats at once, as they wait for no disk. */
    private void carry(Bench bench, Output<String> output) {
        for (var chunk : output.chunks()) {
            inbox.add(chunk);
            sentBytes += chunk.lengthBytes();
            sentMessages++;
        }
        for (var message : output.send()) {
            if (message instanceof Message.Heartbeat<String> beat && beat.round() != 0) {
                carry(bench, bench.receive(new Message.HeartbeatAck<>(beat.to(), "n1", 1, beat.round())));
            }
        }
    }
}
