package dev.gyre.maelstrom.nemesis;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A kind of fault. It can be started and ended any number of times. It acts on a target, and has no state. What it strikes is
 * drawn first, as a list of texts, and then struck: so a run can be repeated with the same list, or with a shorter one.
 */
public interface Fault {
    /** Its name on the command line, such as {@code partition}. */
    String name();

    /**
     * Draws what to strike.
     *
     * @return such as {@code [n0, n2]} for nodes or {@code [n0>n2]} for links; see {@link ScheduledFault#what}
     */
    List<String> draw(List<String> nodes, RandomGenerator random);

    /**
     * Strikes.
     *
     * @param what the result of {@link #draw}, or a part of it
     * @return a description, such as {@code majority [n0 n2] | [n1]}
     * @throws IllegalArgumentException if {@code what} is not a list that this fault draws
     */
    String strike(FaultTarget target, List<String> what);

    /**
     * Repairs what was struck.
     *
     * @param what as it was given to {@link #strike}
     */
    void end(FaultTarget target, List<String> what);
}
