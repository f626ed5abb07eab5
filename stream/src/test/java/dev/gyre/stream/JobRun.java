package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Scenario;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.ControlSettings;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.node.JobMessage;
import dev.gyre.stream.node.JobNode;
import dev.gyre.stream.snapshot.ReplicatedSnapshots;
import dev.gyre.stream.snapshot.SnapshotStores;
import dev.gyre.stream.transport.SmallLinks;
import dev.gyre.stream.transport.TransportMode;
import dev.gyre.testsupport.FaultMix;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * A simulation of a whole job whose nodes crash, pause and restart while it is rescaled and takes snapshots. The
 * committed output must equal that of an undisturbed run.
 */
final class JobRun {
    private static final ControlSettings CONTROL = new ControlSettings(
            3,
            Duration.ofMillis(2000),
            Duration.ofMillis(300),
            Optional.of(Duration.ofMillis(700)),
            Duration.ofSeconds(4),
            Duration.ofSeconds(4),
            Duration.ofMillis(200),
            2);

    /** A low limit and small chunks, so that snapshot parts take several entries and the log is compacted. */
    private static final ReplicatedSnapshots.Settings STORE =
            new ReplicatedSnapshots.Settings(400_000, 500, 4, Duration.ofMillis(1500));

    private static final Duration CHAOS = Duration.ofSeconds(12);
    private static final Duration SETTLE = Duration.ofSeconds(20);

    /**
     * The configuration of a run.
     *
     * @param records the number of records per partition
     * @param pauseMillis the delay between bursts of records
     * @param transport the transport of frames between workers; created for each run, because its encoders have buffers
     * @param faults the faults to inject
     * @param hasStoreOnRaft whether the nodes store snapshots in their own Raft logs
     */
    record Kind(
            long records,
            int pauseMillis,
            Supplier<TransportMode> transport,
            List<String> faults,
            boolean hasStoreOnRaft) {

        /** Passes frames by reference. Messages are reliable and ordered, and nodes crash and pause. */
        static final Kind DIRECT = new Kind(4000, 10, TransportMode.Direct::new, List.of("kill", "pause"), false);

        /**
         * Sends frames over links with small windows. Messages are reordered, and all faults occur that a node with an
         * intact log must survive.
         */
        static final Kind LINKED =
                new Kind(1000, 36, () -> SmallLinks.byReference(SmallLinks.SETTINGS), List.of("all"), false);

        /** Sends serialized frames over links with small items, so that states and markers are split into pieces. */
        static final Kind IN_PIECES = new Kind(
                1000,
                36,
                () -> TransportMode.OverLinks.asBytes(
                        SmallLinks.SETTINGS, NumbersJob.WIDE.plan(), NumbersJob.WIDE.types()),
                List.of("all"),
                false);

        Kind with(List<String> others) {
            return new Kind(records, pauseMillis, transport, others, hasStoreOnRaft);
        }

        /** Returns a copy of this configuration in which nodes store snapshots in their Raft logs. */
        Kind onRaft() {
            return new Kind(records, pauseMillis, transport, faults, true);
        }

        SnapshotStores stores(JobWorld world) {
            return hasStoreOnRaft ? world.replicated(STORE) : world.outside();
        }

        boolean isLinked() {
            return transport.get() instanceof TransportMode.OverLinks;
        }

        int nodes(long seed) {
            return isLinked() ? 3 + (int) (seed % 5) : 5;
        }

        Latency latency(long seed) {
            return isLinked()
                    ? Latency.exponential(Duration.ofMillis(1 + seed % 4))
                    : Latency.constant(Duration.ofMillis(seed % 2 == 0 ? 1 : 8));
        }
    }

    /** The job at one of the nodes, whose state moves to disk after each round. */
    private static final Job SPILLING =
            NumbersJob.WIDE.stateIn(StateStorage.heap().withCacheBytes(0));

    /** The interval at which nodes are polled for the job's completion, once all faults have ended. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private static Request anyRequest(SimulationRun<JobMessage> run) {
        var id = "r" + run.nowNanos();
        return run.random().nextInt(4) == 0
                ? new Request.SnapshotNow(id)
                : new Request.RescaleTo(
                        id, 1 + run.random().nextInt(run.nodeIds().size()));
    }

    private static Scenario<JobMessage> scenario(Kind kind) {
        return run -> {
            var client = run.client();
            run.every(
                    Duration.ofMillis(900),
                    () -> client.call(run.anyNode(), new JobMessage.Asked(anyRequest(run)), Duration.ofSeconds(5))
                            .whenDone(outcome -> NumbersJob.world()
                                    .count(String.valueOf(outcome).replaceAll("[0-9]+", "#"))));
            var complete = new TreeSet<String>();
            if (!kind.hasStoreOnRaft) { // a replicated store still deletes objects after the job is complete
                run.after(CHAOS.plus(SETTLE.dividedBy(5)), () -> pollAll(run, client, complete));
            }
            run.whenSettled(() -> {
                complete.clear();
                pollAll(run, client, complete);
            });
            run.check(() -> check(run.nodeIds(), complete));
        };
    }

    private static void check(List<String> nodes, Set<String> complete) {
        var world = NumbersJob.world();
        assertThat(complete).as("nodes at which the job is complete").hasSameElementsAs(nodes);
        JobAccount.check(world.shown, world.records);
        world.replicas
                .names()
                .forEach(names ->
                        assertThat(names).as("stored objects").containsExactlyInAnyOrderElementsOf(world.needed()));
    }

    /** Polls every node, and finishes the run when all report that the job is complete. */
    private static void pollAll(
            SimulationRun<JobMessage> run, SimulatedClient<JobMessage> client, Set<String> complete) {
        run.nodeIds()
                .forEach(node -> client.call(node, new JobMessage.Asked(new Request.Status("s" + node)), POLL_INTERVAL)
                        .whenDone(outcome -> {
                            if (outcome
                                            instanceof
                                            Outcome.Ok<JobMessage>(
                                                    JobMessage.Answered(Answer.Standing standing, var problem))
                                    && standing.phase() == JobPhase.COMPLETE
                                    && complete.add(node)
                                    && complete.size() == run.nodeIds().size()) {
                                run.finish();
                            }
                        }));
        run.after(POLL_INTERVAL, () -> pollAll(run, client, complete));
    }

    private static Simulation<JobMessage, JobNode.Signal> simulation(Kind kind, long seed) {
        var transport = kind.transport.get();
        ServiceFactory<JobMessage, JobNode.Signal> factory = node -> NumbersJob.node(
                node,
                node.nodeId().endsWith("1") ? SPILLING : NumbersJob.WIDE,
                CONTROL,
                kind.stores(NumbersJob.world()),
                transport);
        return Simulation.of(JobMessage.class, factory)
                .encodeMessages(false) // frames may be passed by reference
                .nodes(kind.nodes(seed))
                .latency(kind.latency(seed))
                .chaos(CHAOS)
                .settle(SETTLE)
                .nemesis(kind.faults.toArray(String[]::new));
    }

    /** Runs one seed under crashes and pauses, and throws if it fails. */
    static void checkDirect(long seed) {
        run(Kind.DIRECT, seed, new TreeMap<>());
    }

    /** Runs one seed over links, and throws if it fails. */
    static void checkLinked(long seed) {
        run(Kind.LINKED, seed, new TreeMap<>());
    }

    /** Runs one seed with frames that are split into pieces, and throws if it fails. */
    static void checkInPieces(long seed) {
        run(Kind.IN_PIECES, seed, new TreeMap<>());
    }

    /** Runs one seed with snapshots in the Raft logs, and throws if it fails. */
    static void checkOnRaft(long seed) {
        run(Kind.DIRECT.onRaft(), seed, new TreeMap<>());
    }

    /** Runs one seed with the faults of the nemesis instead of those of its kind, and throws if it fails. */
    static void checkUnderNemesis(Kind kind, long seed) {
        NumbersJob.runIn(new JobWorld(kind.records, kind.pauseMillis));
        simulation(kind, seed)
                .encodeMessages(true)
                .nemesis(FaultMix.of(seed).names())
                .run(seed, scenario(kind));
    }

    /** Runs one seed, and adds what has happened in it to {@code counts}. */
    static void run(Kind kind, long seed, Map<String, Long> counts) {
        var world = new JobWorld(kind.records, kind.pauseMillis);
        NumbersJob.runIn(world);
        var report = simulation(kind, seed).run(seed, scenario(kind));
        counts.merge("events", report.events(), Long::sum);
        counts.merge("simulated seconds", report.simulated().toSeconds(), Long::sum);
        world.counts.forEach((what, count) -> counts.merge(what, count, Long::sum));
    }
}
