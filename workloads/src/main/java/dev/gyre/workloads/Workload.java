package dev.gyre.workloads;

import dev.gyre.core.Internal;
import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.search.ClusterSpec;
import dev.gyre.core.search.Subject;
import dev.gyre.core.search.World;
import dev.gyre.core.simulation.SimulatedWorkload;
import dev.gyre.workloads.engine.RunPlan;
import dev.gyre.workloads.result.Availability;
import dev.gyre.workloads.spec.Topology;
import dev.gyre.workloads.spec.Workloads;
import dev.gyre.workloads.sweep.TestSpec;
import dev.gyre.workloads.sweep.WorkloadSubject;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * A built-in workload, which generates requests in Maelstrom's protocol and checks that the replies meet its guarantee.
 * It is the same that {@code maelstrom simulate -w} runs.
 *
 * <pre>{@code
 * Simulation.of(Msg.class, Ids::new).nemesis("without-crashes").test(Workload.named("unique-ids"));
 * }</pre>
 *
 * <p>Each seed draws the rate, the concurrency and the keys, unless they are set. Instances are immutable.
 *
 * @since 0.4.0
 */
public final class Workload extends SimulatedWorkload {
    private static final double RATE_MAX = 1e6;
    private static final int WORKERS_PER_NODE_MAX = 1_000;

    private final String name;
    private final TestSpec.Load load;
    private final Set<ConsistencyModel> models;
    private final Optional<Availability> availability;

    private Workload(
            String name, TestSpec.Load load, Set<ConsistencyModel> models, Optional<Availability> availability) {
        this.name = name;
        this.load = load;
        this.models = models;
        this.availability = availability;
    }

    /**
     * Returns a workload with its default settings.
     *
     * @param name its name on the command line, such as {@code lin-kv} or {@code txn-list-append}
     * @throws IllegalArgumentException if there is no such workload
     */
    public static Workload named(String name) {
        if (!Workloads.names().contains(name)) {
            throw new IllegalArgumentException(
                    "unknown workload \"" + name + "\"; valid names are " + String.join(", ", Workloads.names()));
        }
        var open = new TestSpec.Load(Optional.empty(), Optional.empty(), Optional.empty(), UnaryOperator.identity());
        return new Workload(name, open, EnumSet.of(ConsistencyModel.STRICT_SERIALIZABLE), Optional.empty());
    }

    /**
     * Returns this workload with an average number of operations per second, over all workers.
     *
     * @throws IllegalArgumentException unless the rate is positive and at most a million
     */
    public Workload withRate(double perSecond) {
        requirePositive("the rate", perSecond, RATE_MAX);
        return with(new TestSpec.Load(load.workers(), Optional.of(perSecond), load.timeLimit(), load.keys()));
    }

    /**
     * Returns this workload with a number of workers for each node. A worker runs one operation at a time.
     *
     * @throws IllegalArgumentException unless the count is from 1 to 1,000
     */
    public Workload withWorkersPerNode(int count) {
        requirePositive("the number of workers per node", count, WORKERS_PER_NODE_MAX);
        return with(new TestSpec.Load(Optional.of(nodes -> nodes * count), load.rate(), load.timeLimit(), load.keys()));
    }

    /**
     * Returns this workload with a number of keys in use at a time, for {@code kafka} and the transaction workloads.
     *
     * @throws IllegalArgumentException unless the count is from 1 to 100,000
     */
    public Workload withKeyCount(int count) {
        requirePositive("the number of keys", count, World.Keys.MAX);
        return with(new TestSpec.Load(
                load.workers(),
                load.rate(),
                load.timeLimit(),
                drawn -> new World.Keys(count, drawn.writesMax(), drawn.txnLengthMax())));
    }

    /** Returns this workload with the models that transactions must satisfy. The default is strict serializability. */
    public Workload withConsistency(ConsistencyModel model, ConsistencyModel... further) {
        return new Workload(name, load, EnumSet.of(model, further), availability);
    }

    /**
     * Returns this workload with a fraction of the operations that must succeed in each run. The load and the latency
     * are then Maelstrom's defaults, unless they are set.
     *
     * @param fraction from 0 to 1, where 1 requires total availability
     * @throws IllegalArgumentException if the fraction is out of range
     */
    public Workload withAvailability(double fraction) {
        return new Workload(name, load, models, Optional.of(new Availability(fraction)));
    }

    private Workload with(TestSpec.Load other) {
        return new Workload(name, other, models, availability);
    }

    private static void requirePositive(String what, Number value, double max) {
        if (!(value.doubleValue() > 0 && value.doubleValue() <= max)) {
            throw new IllegalArgumentException(
                    what + " must be positive and at most " + (long) max + ", but was " + value);
        }
    }

    /**
     * {@inheritDoc}
     *
     * @hidden
     */
    @Internal
    @Override
    protected Subject<?> on(ClusterSpec cluster) {
        cluster.faults().requireKnown(TestSpec.FURTHER_FAULTS);
        for (var fault : cluster.faults().named()) {
            if (Faults.scenarioNames().contains(fault)) {
                throw new IllegalArgumentException("the fault \"" + fault
                        + "\" has nothing to act on in a workload; remove it, or write a scenario");
            }
        }
        var phases = cluster.phases();
        var nodes = new TestSpec.Cluster(
                cluster.nodes(),
                cluster.application(),
                Topology.GRID,
                drawn -> cluster.latency().orElse(drawn),
                cluster.latency().isPresent(),
                cluster.faults(),
                Optional.empty());
        if (phases.healsOnlyMajority()
                && nodes.largestRole().filter(size -> size < 3).isPresent()) {
            throw new IllegalStateException(
                    "healMajorityFirst needs at least 3 nodes, so that a majority can spare one");
        }
        var conditions = new RunPlan.Conditions(
                RunPlan.Conditions.DEFAULT.initLimit(),
                phases.recoveryLimit(),
                phases.healsOnlyMajority(),
                false,
                false);
        var spec = new TestSpec(
                name,
                nodes,
                new TestSpec.Load(load.workers(), load.rate(), phases.chaos(), load.keys()),
                new TestSpec.Checks(models, availability, phases.settle(), conditions));
        return new WorkloadSubject(spec, cluster);
    }

    @Override
    public String toString() {
        return name;
    }
}
