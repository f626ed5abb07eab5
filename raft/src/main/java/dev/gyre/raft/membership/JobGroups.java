package dev.gyre.raft.membership;

import dev.gyre.core.Promise;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The Raft groups of a node's jobs, which change their members by rules of their own. Every step is idempotent. */
public interface JobGroups {
    /** Returns their names. The first one has every node of the jobs as a member. */
    List<String> names();

    /** Returns whether another group was added together with these, so that it has every node at least as a learner. */
    boolean isBeside(String group);

    /** Adds a node to these groups. A step is repeated only while {@code isWanted} holds. */
    Promise<?> add(String node, BooleanSupplier isWanted);

    /** Moves the work off a node. */
    Promise<?> relieve(String node);

    /** Removes a node from these groups. A step is repeated only while {@code isWanted} holds. */
    Promise<?> remove(String node, BooleanSupplier isWanted);
}
