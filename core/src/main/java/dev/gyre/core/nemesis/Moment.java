package dev.gyre.core.nemesis;

import dev.gyre.core.simulation.Letter;
import java.util.List;

/**
 * A step of a node at which a fault may be aimed.
 *
 * @param signature identifies the steps that have the same trigger and the same kinds of effects
 * @param rarity 1 if such steps have occurred once per second in this run, and more if they are rarer
 * @param isRoutine whether a client's request has led to the step, in a cluster that also has elections or other
 *     traffic of its own
 * @param hasServed whether the step has given a client a result
 * @param work the work on its disk that the node has not finished
 * @param sent the messages that the step has sent to other nodes
 */
record Moment(
        String node,
        long signature,
        double rarity,
        boolean isRoutine,
        boolean hasServed,
        Work work,
        List<Letter> sent) {
    /** The work on its disk that a node is in the middle of. */
    enum Work {
        /** None that takes several steps. */
        NONE,
        /** The node has just restarted. */
        RECOVERY,
        /** The step has created, renamed or deleted a file. */
        FILES
    }
}
