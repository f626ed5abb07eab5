package dev.gyre.examples.sqlite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.LocalHost;
import dev.gyre.core.host.LocalSettings;
import dev.gyre.core.simulation.AdminKind;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.examples.sqlite.SqliteStore.Command;
import dev.gyre.examples.sqlite.SqliteStore.Value;
import dev.gyre.net.ClusterState;
import dev.gyre.net.NetOptions;
import dev.gyre.net.NetSettings;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.replica.Context;
import dev.gyre.replica.DiskMachine;
import dev.gyre.replica.NodeClient;
import dev.gyre.replica.Replica;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.ReplicaService;
import dev.gyre.replica.ReplicaSpec;
import dev.gyre.testsupport.EveryCommit;
import dev.gyre.testsupport.FreePorts;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SqliteStoreTest {
    private static final Command INCREMENT = new SqliteStore.Increment("counter");

    private final AtomicInteger applied = new AtomicInteger();
    private final AtomicInteger restored = new AtomicInteger();

    /** A store that counts what its replica asks of it. */
    private final class Observed implements DiskMachine<Command, Value> {
        final Path folder;
        final SqliteStore store;

        Observed(Path folder) {
            this.folder = folder;
            store = new SqliteStore(folder);
        }

        @Override
        public Value apply(Command command, Context<Command, Value> context) {
            applied.incrementAndGet();
            return store.apply(command, context);
        }

        @Override
        public Optional<Position> lastCommit() throws IOException {
            return store.lastCommit();
        }

        @Override
        public void commit(Position position) throws IOException {
            store.commit(position);
        }

        @Override
        public Checkpoint checkpoint() throws IOException {
            return store.checkpoint();
        }

        @Override
        public void restore(InputStream in) throws IOException {
            restored.incrementAndGet();
            store.restore(in);
        }

        @Override
        public void close() throws IOException {
            store.close();
        }
    }

    @Test
    @Sweep
    @EveryCommit
    void countsEachIncrementOnceUnderFaults(@TempDir Path root) throws IOException {
        Seeds.of(3, 30).forEach(seed -> {
            var stores = new TreeMap<String, Observed>();
            ServiceFactory<ReplicaProtocol, Runnable> factory = node -> replica(node, stores, root);
            Simulation.of(ReplicaProtocol.class, factory)
                    .nodes(3)
                    .nemesis("all", "flipped-bit")
                    .administration(AdminKind.ALL)
                    .run(seed, SqliteStoreTest::count);
            for (var store : stores.values()) {
                store.close();
            }
        });
        if (Seeds.checksCoverage()) {
            assertThat(restored).as("restored checkpoints").hasPositiveValue();
        }
    }

    @Test
    @Slow
    void fullStoreAcceptsWritesAgainAfterADelete(@TempDir Path folder) {
        try (var host = LocalHost.of(1, LocalSettings.defaults().dataIn(folder));
                var store = Replica.start(host, "n0", SqliteStore.SPEC.withQuota(100_000))) {
            var patience = Awaitility.await().atMost(Duration.ofMinutes(1));
            store.submit(new SqliteStore.Put("large", "x".repeat(200_000))).join();
            patience.until(() ->
                    store.findings().join().stream().anyMatch(problem -> problem.is(RaftProblem.STATE_QUOTA_EXCEEDED)));
            assertThatThrownBy(() -> store.submit(INCREMENT).join()).hasMessageContaining("quota");

            store.submit(new SqliteStore.Delete("large")).join();
            patience.until(() -> store.findings().join().isEmpty());
            assertThat(store.submit(INCREMENT).join().text()).contains("1");
        }
    }

    /** Starts a node on real files. Closing its previous store discards the open transaction, as a crash does. */
    private ReplicaService<?, ?, ?> replica(
            NodeContext<ReplicaProtocol, Runnable> node, Map<String, Observed> stores, Path root) {
        try {
            var previous = stores.get(node.nodeId());
            if (previous != null) {
                previous.close();
            }
            boolean isNew = previous == null || node.storage().list().isEmpty();
            var store = new Observed(isNew ? Files.createTempDirectory(root, node.nodeId()) : previous.folder);
            stores.put(node.nodeId(), store);
            return new ReplicaService<>(node, ReplicaSpec.of(Observed.class, () -> store));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void count(SimulationRun<ReplicaProtocol> run) {
        var client = NodeClient.in(run, SqliteStore.SPEC);
        var outcomes = new ArrayList<Outcome<Value>>();
        run.every(
                Duration.ofMillis(200),
                () -> client.submit(INCREMENT, Duration.ofMinutes(1)).whenDone(outcomes::add));
        run.whenSettled(() -> client.submit(INCREMENT).whenDone(outcomes::add));
        run.check(() -> assertThat(outcomes)
                .isNotEmpty()
                .map(outcome -> Integer.valueOf(outcome.orThrow().text().orElseThrow()))
                .containsExactlyInAnyOrderElementsOf(
                        IntStream.rangeClosed(1, outcomes.size()).boxed().toList()));
    }

    @Test
    @Slow
    void restartsWithoutReplayAndSendsANewMemberACheckpoint(@TempDir Path root) throws IOException {
        var defaults = RaftSettings.defaults();
        var shortLog = new RaftSettings(
                defaults.timing(), defaults.limits(), new Compaction(100_000, 10_000, 16_384), defaults.leaseDrift());
        var spec = ReplicaSpec.onDisk(Observed.class, Observed::new).withRaftSettings(shortLog);
        var address = "localhost:" + FreePorts.next();
        var founder = NetSettings.of("n0")
                .listeningAt(address)
                .withPeers("n0=" + address)
                .dataIn(root.resolve("n0"));
        var large = "x".repeat(20_000);
        try (var replica = Replica.start(founder, NetOptions.DEFAULT.withClusterState(ClusterState.NEW), spec)) {
            replica.submit(INCREMENT).join();
            for (int i = 0; i < 20; i++) { // enough for the log to be cut
                replica.submit(new SqliteStore.Put("key" + i, large)).join();
            }
        }
        applied.set(0);
        try (var replica = Replica.start(founder, spec)) {
            assertThat(replica.read(each -> each.store.get("counter")).join()).contains("1");
            assertThat(applied).as("replayed commands").hasValue(0);
            assertThat(restored).hasValue(0);

            var newAddress = "localhost:" + FreePorts.next();
            var joining = NetSettings.of("n1")
                    .listeningAt(newAddress)
                    .withPeers("n0=" + address)
                    .dataIn(root.resolve("n1"));
            try (var added = Replica.start(joining, NetOptions.DEFAULT.withClusterState(ClusterState.EXISTING), spec)) {
                replica.addMember("n1", newAddress).join();
                assertThat(added.submit(INCREMENT).join().text()).contains("2");
                assertThat(added.read(each -> each.store.get("key0")).join()).contains(large);
                assertThat(restored).hasValue(1);
                replica.removeMember("n1").join();
            }
        }
    }
}
