package dev.gyre.workloads.operator;

import dev.gyre.core.nemesis.FaultType;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.nemesis.Nemesis;
import java.util.List;
import java.util.function.Consumer;

/** The faults that send requests to the nodes, in addition to those of {@link Faults}. */
public final class OperatorFaults {
    /** The fault that empties the disk of one node while the others have the data. */
    public static final String WIPE = "wipe";

    /** The fault that removes a node from its Raft group, and later adds it again. */
    public static final String MEMBERSHIP = "membership";

    /** The name in histories of a request that {@link #MEMBERSHIP} sends to remove a node. */
    public static final String REMOVE_MEMBER = "remove-member";

    /** The name in histories of a request that {@link #MEMBERSHIP} sends to add a node. */
    public static final String ADD_MEMBER = "add-member";

    private static final List<OperatorFault> ALL = List.of(new MembershipFault(), new WipeFault());

    private OperatorFaults() {}

    /** Returns the names of these faults and of the {@link Rescaler}. */
    public static List<String> names() {
        return List.of(MEMBERSHIP, WIPE, Rescaler.NAME);
    }

    /**
     * Returns one of these faults or of {@link Faults}.
     *
     * @throws IllegalArgumentException if there is none of this name
     */
    public static FaultType named(String name) {
        return Faults.named(name)
                .or(() ->
                        ALL.stream().filter(fault -> fault.name().equals(name)).findFirst())
                .orElseThrow(() -> Faults.unknown(name, List.of(MEMBERSHIP, WIPE)));
    }

    /** Returns the instance of a fault that one run injects and heals. */
    public static FaultType forRun(
            FaultType type, Operator.Target target, boolean mayOverlap, Consumer<Nemesis.Step> observer) {
        return type instanceof OperatorFault fault
                ? fault.forRun(new Operator(type.name(), target.agenda().timeline(), target, mayOverlap, observer))
                : type;
    }
}
