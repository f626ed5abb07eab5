package dev.gyre.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.gyre.core.collect.FreezableMap;
import dev.gyre.core.host.LocalHost;
import dev.gyre.core.host.LocalSettings;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.replicated.Admin;
import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Counts the entries of a state that are visited while commands wait, on real threads. */
@Slow
@Timeout(180)
class StateVisitsTest {
    /** A put may look at the new value and at the one that it replaces, for their sizes and their immutability. */
    private static final int VISITS_PER_COMMAND = 4;

    /** Holds a pass at its first entry, so that whatever is counted until a command completes has delayed that command. */
    private static final class Probe {
        final AtomicInteger onNodeThread = new AtomicInteger();
        final AtomicInteger elsewhere = new AtomicInteger();
        volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);
        volatile @Nullable Thread nodeThread;

        void visit() {
            if (Thread.currentThread().equals(nodeThread)) {
                onNodeThread.incrementAndGet();
            } else {
                elsewhere.incrementAndGet();
                gate.join();
            }
        }
    }

    // Static, because an entry cannot refer to anything that is not part of a snapshot.
    private static volatile Probe probe = new Probe();

    record Item(String name) {
        @Override
        public String name() {
            probe.visit();
            return name;
        }
    }

    record Fill(int count, String padding) {}

    static final class Shelf implements Machine<Fill, Integer> {
        final FreezableMap<Integer, Item> items = new FreezableMap<>();

        @Override
        public Integer apply(Fill fill, Context<Fill, Integer> context) {
            probe.nodeThread = Thread.currentThread();
            IntStream.range(0, fill.count).forEach(key -> items.put(key, new Item("item " + key)));
            return items.size();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {500, 50_000})
    void commandsStatusAndSnapshotsVisitABoundedNumberOfEntries(int size, @TempDir Path folder) {
        probe = new Probe();
        var usual = RaftSettings.defaults();
        var spec = ReplicaSpec.of(Shelf.class, Shelf::new)
                .withHashInterval(Duration.ofDays(1))
                .withRaftSettings(new RaftSettings(
                        usual.timing(), usual.limits(), new Compaction(100_000, 0, 1 << 18), usual.leaseDrift()));
        try (var host = LocalHost.of(1, LocalSettings.defaults().dataIn(folder));
                var replica = Replica.start(host, "n0", spec)) {
            var admin = host.client(Admin.class);
            Supplier<Admin.StatusOk> status =
                    () -> (Admin.StatusOk) admin.call("n0", new Admin.Status(), Duration.ofMinutes(1))
                            .join()
                            .orThrow();
            replica.submit(new Fill(size, "")).join();
            probe.onNodeThread.set(0);

            await().until(() -> status.get().stateBytes() > 50L * size);
            assertThat(probe.onNodeThread).as("for the status and the quota").hasValue(0);
            assertThat(probe.elsewhere).hasValue(0);

            probe.gate = new CompletableFuture<>();
            try {
                replica.submit(new Fill(0, "x".repeat(200_000))).join(); // makes a snapshot due
                await().until(() -> probe.elsewhere.get() > 0);
                assertThat(replica.submit(new Fill(1, "")).join()).isEqualTo(size);
                assertThat(status.get().snapshotIndex()).isZero();
                assertThat(replica.findings().join())
                        .as("the command has not waited for a timeout")
                        .noneMatch(problem -> problem.is(RaftProblem.STATE_NOT_ENCODABLE));
                assertThat(probe.elsewhere).hasValue(1);
            } finally {
                probe.gate.complete(true);
            }

            await().until(() -> status.get().snapshotIndex() > 0);
            assertThat(probe.onNodeThread).hasValueLessThanOrEqualTo(VISITS_PER_COMMAND);
            assertThat(probe.elsewhere)
                    .as("one pass, and perhaps reading it back")
                    .hasValueBetween(size, 2 * size);

            // A restart repeats the log since the snapshot, which must not grow to twice the size of a large state.
            long first = status.get().snapshotIndex();
            replica.submit(new Fill(0, "x".repeat(800_000))).join();
            await().until(() -> status.get().snapshotIndex() > first);
        }
    }
}
