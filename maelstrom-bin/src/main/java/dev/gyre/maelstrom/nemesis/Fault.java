package dev.gyre.maelstrom.nemesis;

import java.util.List;
import java.util.random.RandomGenerator;

/**
 * A kind of fault. It can be started and healed any number of times. Choosing the targets is separate
 * from injecting the fault, so that a run can be repeated with the same targets or with fewer.
 */
public interface Fault {
    /** Returns the name used on the command line, such as {@code partition}. */
    String name();

    /** Returns the instance that one run injects and heals. Only a fault that sends requests to nodes needs its own. */
    default Fault forRun(Operator operator) {
        return this;
    }

    /**
     * Chooses random targets.
     *
     * @return for example {@code [n0, n2]} for nodes or {@code [n0>n2]} for links; see {@link ScheduledFault#what}
     */
    List<String> draw(List<String> nodes, RandomGenerator random);

    /**
     * Injects the fault.
     *
     * @param what the result of {@link #draw}, or a part of it
     * @return a description, such as {@code majority [n0 n2] | [n1]}
     * @throws IllegalArgumentException if {@code what} is not valid for this fault
     */
    String inject(FaultTarget target, List<String> what);

    /**
     * Heals the fault.
     *
     * @param what the targets that were passed to {@link #inject}
     */
    void heal(FaultTarget target, List<String> what);
}
