package dev.gyre.workloads.engine;

import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.host.Application;
import dev.gyre.core.nemesis.FaultType;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Layout;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.workloads.operator.Rescaler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The parameters of a run other than its workload.
 *
 * @param nodes the ids of the nodes that the workers call, in order; at least one
 * @param load the client load
 * @param latency the latency of messages between servers
 * @param faults the faults to inject
 * @param random the seeded source of all random choices
 * @param conditions the limits for the nodes, and how they are simulated
 * @param application the application of which those nodes are one role, if there is one
 */
public record RunPlan(
        List<String> nodes,
        Load load,
        Latency latency,
        FaultPlan faults,
        RandomStreams random,
        Conditions conditions,
        Optional<Application> application) {
    /** Rejects a run without nodes. */
    public RunPlan {
        nodes = List.copyOf(nodes);
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("a run needs at least one node");
        }
    }

    /** Creates a plan for one cluster. */
    public RunPlan(
            List<String> nodes,
            Load load,
            Latency latency,
            FaultPlan faults,
            RandomStreams random,
            Conditions conditions) {
        this(nodes, load, latency, faults, random, conditions, Optional.empty());
    }

    /** Creates a plan with the default conditions. */
    public RunPlan(List<String> nodes, Load load, Latency latency, FaultPlan faults, RandomStreams random) {
        this(nodes, load, latency, faults, random, Conditions.DEFAULT);
    }

    /** Returns this plan with another source of random choices. */
    public RunPlan withRandom(RandomStreams other) {
        return new RunPlan(nodes, load, latency, faults, other, conditions, application);
    }

    /** Returns the nodes of all roles. */
    public Layout layout() {
        return Layout.of(nodes, application);
    }

    /**
     * The limits for the nodes, and the details of their simulation.
     *
     * @param initLimit the time within which a node must answer {@code init}
     * @param recoveryLimit the time within which a node must serve again at the end of the run, or zero for no check
     * @param healsOnlyMajority whether a minority of the nodes stays faulty at the end of the run
     * @param encodesMessages whether the messages of simulated nodes pass through the real codec
     * @param isStandalone whether the run is judged alone, and not as one seed of a sweep. Its faults must then leave each
     *     kind of operation the time to succeed
     */
    public record Conditions(
            Duration initLimit,
            Duration recoveryLimit,
            boolean healsOnlyMajority,
            boolean encodesMessages,
            boolean isStandalone) {
        /** The default limits, with nodes that are all healed and that pass their messages as objects. */
        public static final Conditions DEFAULT = new Conditions(
                Duration.ofNanos(NodeLifecycle.INIT_TIMEOUT_NANOS),
                Duration.ofSeconds(RecoveryCheck.DEFAULT_LIMIT_SECONDS),
                false,
                false,
                false);

        /** Returns these conditions for a run that is judged alone. */
        public Conditions standalone() {
            return new Conditions(initLimit, recoveryLimit, healsOnlyMajority, encodesMessages, true);
        }
    }

    /**
     * The client load.
     *
     * @param workers the number of concurrent workers, at least 1
     * @param ratePerSecond the operations per second over all workers, or 0 for none
     * @param timeLimitNanos how long the workers run
     * @param finalWaitNanos how long the cluster may recover before the final reads
     * @param patienceNanos the longest time that a worker waits for a reply until the time limit, if that is shorter than the
     *     workload's timeout
     */
    public record Load(
            int workers, double ratePerSecond, long timeLimitNanos, long finalWaitNanos, long patienceNanos) {
        /** Creates a load whose workers wait for as long as the workload says. */
        public Load(int workers, double ratePerSecond, long timeLimitNanos, long finalWaitNanos) {
            this(workers, ratePerSecond, timeLimitNanos, finalWaitNanos, Long.MAX_VALUE);
        }
    }

    /** The events of a run that are aimed at unusual steps of the nodes. */
    public enum Guidance {
        /** Faults and requests follow their own rhythms. */
        NONE,
        /** Faults are aimed. */
        FAULTS,
        /** Faults are aimed, and their victims get additional requests. */
        FAULTS_AND_REQUESTS
    }

    /**
     * The faults of a run.
     *
     * @param faults their kinds
     * @param rescales whether nodes are asked to rescale their job
     * @param intervalNanos the mean time between two steps of a kind
     * @param requested the names of the faults that were asked for by name, and that must therefore occur
     * @param allowed the names of the faults among which those of this run were drawn
     * @param guidance the events that are aimed
     */
    public record FaultPlan(
            List<FaultType> faults,
            boolean rescales,
            long intervalNanos,
            List<String> requested,
            List<String> allowed,
            Guidance guidance) {
        /** Creates a plan in which every fault is requested. */
        public FaultPlan(List<FaultType> faults, boolean rescales, long intervalNanos) {
            this(
                    faults,
                    rescales,
                    intervalNanos,
                    faults.stream().map(FaultType::name).toList(),
                    faults.stream().map(FaultType::name).toList(),
                    Guidance.NONE);
        }

        /** Creates a plan without rescales. */
        public FaultPlan(List<FaultType> faults, long intervalNanos) {
            this(faults, false, intervalNanos);
        }

        /** Returns the names of the faults, including {@code rescale} if it is enabled. */
        public List<String> names() {
            var names = new ArrayList<>(faults.stream().map(FaultType::name).toList());
            if (rescales) {
                names.add(Rescaler.NAME);
            }
            return names;
        }
    }
}
