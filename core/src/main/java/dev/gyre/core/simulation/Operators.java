package dev.gyre.core.simulation;

import dev.gyre.core.Administration;
import dev.gyre.core.Internal;
import dev.gyre.core.nemesis.FaultArguments;
import dev.gyre.core.nemesis.FaultTarget;
import dev.gyre.core.nemesis.FaultType;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.nemesis.Nemesis;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * The operators of one run, of which each role has at most one, and the faults that they carry out. Not thread-safe.
 *
 * @hidden
 */
@Internal
public final class Operators {
    /** The names of the faults that need an operator. */
    public static final List<String> FAULTS = List.of(Faults.MEMBERSHIP, Faults.WIPE);

    /** The name in histories of a removal by the fault {@code membership}. */
    public static final String REMOVE_MEMBER = "remove-member";

    /** The name in histories of the addition that follows it. */
    public static final String ADD_MEMBER = "add-member";

    /** The description of the end of such a change if it has taken effect. */
    static final String COMMITTED = "committed";

    /** One exclusion in this many follows the last at once, so that a removal overlaps an addition. */
    private static final int EXCLUSIONS_PER_OVERLAP = 4;

    private final FaultTarget target;
    private final Consumer<String> journal;
    private final Consumer<Nemesis.Step> changes;
    private final List<Operator> all = new ArrayList<>();

    /**
     * The way in which an operator reaches the nodes of its cluster.
     *
     * @hidden
     */
    @Internal
    public interface Access {
        /** Passes the administration of a node to {@code request}, unless the node is out of service. */
        void administer(String node, Consumer<Administration> request);

        /** Returns the {@link Administration#progress} of a node, or nothing if it is out of service. */
        OptionalLong progress(String node);

        /** Takes note that a node has lost its disk. */
        default void wiped(String node) {}
    }

    /** Reaches simulated nodes through {@link dev.gyre.core.SimulationHooks#administer}. */
    record Hooks(FaultTarget target) implements Access {
        @Override
        public void administer(String node, Consumer<Administration> request) {
            target.simulated(node).orElseThrow().administer(request);
        }

        @Override
        public OptionalLong progress(String node) {
            return target.simulated(node).orElseThrow().progress();
        }
    }

    /**
     * Creates an instance without operators.
     *
     * @param journal receives a sentence for everything that an operator does, without its subject
     * @param changes receives the start and the end of each {@link #REMOVE_MEMBER} and {@link #ADD_MEMBER}
     */
    public Operators(FaultTarget target, Consumer<String> journal, Consumer<Nemesis.Step> changes) {
        this.target = target;
        this.journal = journal.andThen(action ->
                target.agenda().timeline().recorder().ifPresent(steps -> steps.note("the operator " + action)));
        this.changes = changes;
    }

    /** Adds the operator of a cluster whose nodes have started. */
    public void add(List<String> nodes, Access access) {
        all.add(new Operator(target, nodes, nodes, access, AdminPlan.NONE, journal, changes));
    }

    /** Adds an operator who carries out a plan, for which more machines than the founders are available. */
    void add(List<String> machines, List<String> founders, AdminPlan plan) {
        all.add(new Operator(target, machines, founders, new Hooks(target), plan, journal, changes));
    }

    /** Adds the operator of a cluster if its nodes are simulated and offer an {@link Administration}, and returns whether they do. */
    public boolean addIfOffered(List<String> nodes) {
        boolean isOffered = target.simulated(nodes.getFirst())
                .filter(SimulatedNode::offersAdministration)
                .isPresent();
        if (isOffered) {
            add(nodes, new Hooks(target));
        }
        return isOffered;
    }

    /** Returns whether no role has an operator. */
    public boolean isEmpty() {
        return all.isEmpty();
    }

    Optional<Operator> of(String node) {
        return all.stream().filter(operator -> operator.administers(node)).findFirst();
    }

    /** Returns the steps of plans that have been carried out, role by role. */
    List<AdminPlan.Step> completed() {
        return all.stream().flatMap(operator -> operator.completed().stream()).toList();
    }

    /** Returns whether the disk of a node may be corrupted now. If the node has an operator, that replaces the disk afterwards. */
    public boolean toleratesCorruption(String node) {
        return of(node).map(operator -> operator.toleratesCorruption(node)).orElse(true);
    }

    /** Makes the operators finish their changes, and wait for every member to catch up. Call it when the faults have ended. */
    public void windUp() {
        all.forEach(Operator::windUp);
    }

    /** Describes what an operator still waits for after {@link #windUp}, if anything. */
    public Optional<String> unfinished() {
        return all.stream().flatMap(operator -> operator.unfinished().stream()).findFirst();
    }

    /**
     * Returns one of the {@link #FAULTS} or of {@link Faults}. The former can be injected only in the form that {@link #bind} returns.
     *
     * @throws IllegalArgumentException if there is none of this name
     */
    public static FaultType named(String name) {
        return FAULTS.contains(name)
                ? new OperatorFault(name, Optional.empty())
                : Faults.named(name).orElseThrow(() -> Faults.unknown(name, FAULTS));
    }

    /** Returns the form of any fault that this run injects. */
    public FaultType bind(FaultType fault) {
        return fault instanceof OperatorFault ? new OperatorFault(fault.name(), Optional.of(this)) : fault;
    }

    private record OperatorFault(String name, Optional<Operators> operators) implements FaultType {
        private boolean isWipe() {
            return name.equals(Faults.WIPE);
        }

        private Optional<Operator> operatorOf(String node) {
            return operators.orElseThrow().of(node);
        }

        @Override
        public List<String> draw(List<String> nodes, RandomGenerator random) {
            var administered =
                    nodes.stream().filter(node -> operatorOf(node).isPresent()).toList();
            return List.of(administered.get(random.nextInt(administered.size())));
        }

        @Override
        public long healedNanos(long intervalNanos, RandomGenerator random) {
            return !isWipe() && random.nextInt(EXCLUSIONS_PER_OVERLAP) == 0
                    ? 1
                    : FaultType.super.healedNanos(intervalNanos, random);
        }

        @Override
        public List<String> stopped(List<String> what) {
            return isWipe() ? List.of() : what;
        }

        @Override
        public String inject(FaultTarget target, List<String> what) {
            var node = FaultArguments.oneNode(name, what, target.nodes());
            return operatorOf(node)
                    .map(operator -> isWipe() ? operator.wipeNow(node) : operator.exclude(node))
                    .orElse(Optional.of(node + " cannot be administered"))
                    .map(reason -> Faults.SKIPPED + reason)
                    .orElse(FaultArguments.group(what));
        }

        @Override
        public void heal(FaultTarget target, List<String> what) {
            if (!isWipe()) { // a wiped node is already running, and recovers by itself
                operatorOf(what.getFirst()).ifPresent(Operator::endExclusion);
            }
        }
    }
}
