package dev.gyre.stream.worker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.Job;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.checkpoint.RestoredState;
import dev.gyre.stream.checkpoint.SnapshotSettings;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.io.Sources;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.transport.Frame;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests a lookup that receives a key group with unanswered records while its own marker still waits behind other input. */
class LookupHandOverTest {
    private static final int GROUPS = 2;
    private static final int RECORDS = 20;
    private static final Assignment BOTH = Assignment.of(1, GROUPS, List.of(0, 1));

    /** The records that each worker has written to its sink. */
    private final List<List<Long>> written = List.of(new ArrayList<>(), new ArrayList<>());

    private boolean isAnswering;

    private final Job job = Job.named(
            "lookups",
            GROUPS,
            flow -> flow.source("in", Sources.range(0, RECORDS))
                    .keyBy("key", number -> number)
                    .mapAsync("lookup", RECORDS, Duration.ofDays(1), this::call)
                    .values()
                    .sink(
                            "out",
                            context -> (number, time) ->
                                    written.get(context.worker()).add(number)));

    private final List<Node> nodes = List.of(new Node(0), new Node(1));

    private CompletableFuture<Long> call(long number) {
        return isAnswering ? CompletableFuture.completedFuture(number) : new CompletableFuture<>();
    }

    private final class Node implements WorkerOutput {
        final int id;
        final Worker worker;
        final ArrayDeque<Runnable> inbox = new ArrayDeque<>();

        Node(int id) {
            this.id = id;
            var snapshots = new SnapshotSettings(job.types(), String::valueOf, 1 << 16, false, Optional::empty);
            var setup = new WorkerSetup(
                    id,
                    1,
                    BOTH,
                    Optional.empty(),
                    new RestoredState(job.types()),
                    snapshots,
                    SinkEnvironment.UNKNOWN,
                    Optional.empty());
            worker = new Worker(job.plan(), setup, this, new WorkerHost(() -> 0, () -> () -> {}));
        }

        void runUntilIdle() {
            do {
                while (!inbox.isEmpty()) {
                    inbox.remove().run();
                }
            } while (worker.step(0, () -> 0) || !inbox.isEmpty());
        }

        @Override
        public void send(int to, Frame frame) {
            var receiver = nodes.get(to);
            receiver.inbox.add(() -> receiver.worker.receive(id, frame));
        }

        @Override
        public void partRepeated(long snapshot, List<String> older, SnapshotStore.Stored part) {}

        @Override
        public void partWritten(long snapshot, List<String> older, List<ByteBuffer> part) {}

        @Override
        public void rescaled(long version) {}

        @Override
        public void partitionFinished(String source, String partition) {}

        @Override
        public void ended(long version) {}
    }

    @Test
    void resultsOfAKeyGroupThatArrivesBeforeTheMarkerStayAtItsNewOwner() {
        var leaving = nodes.get(0);
        var staying = nodes.get(1);
        staying.runUntilIdle();
        leaving.runUntilIdle();
        leaving.worker.openPartition("in", "0");
        leaving.runUntilIdle();

        var rescale = new Rescale(BOTH, BOTH.rescaled(2, List.of(1)));
        nodes.forEach(node -> node.worker.rescale(new RescaleInstruction(rescale, Map.of(), 1)));
        leaving.runUntilIdle();
        assertThat(leaving.worker.keyedOperators().getFirst().stateEntries())
                .as("the records that have not been handed over")
                .isZero();
        isAnswering = true;
        for (int round = 0; round < 3; round++) {
            staying.runUntilIdle();
            leaving.runUntilIdle();
        }

        var moved = LongStream.range(0, RECORDS)
                .filter(number -> BOTH.owner(BOTH.group(KeyHash.of(number))) == leaving.id)
                .boxed()
                .toList();
        assertThat(moved).isNotEmpty();
        assertThat(written.get(staying.id)).containsAll(moved);
        assertThat(written.get(leaving.id)).isEmpty();
    }
}
