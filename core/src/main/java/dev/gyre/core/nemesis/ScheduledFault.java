package dev.gyre.core.nemesis;

import java.util.List;

/**
 * One occurrence of a fault, with everything needed to repeat it.
 *
 * @param fault its kind, such as {@code kill}
 * @param what its targets: nodes such as {@code n0}; links such as {@code n0>n1}; a partition's shape followed by the
 *     nodes in order; a fraction of messages; routes such as {@code n0>n1:vote};
 *     or parts that are joined by colons, such as a node with its clock's
 *     jump in milliseconds and rate, {@code n0:1200:1.03}
 * @param fromNanos its start, relative to the first operation
 * @param untilNanos the time at which it is healed, or {@link #END}
 */
public record ScheduledFault(String fault, List<String> what, long fromNanos, long untilNanos) {
    /** The end time of a fault that lasts until the run ends. */
    public static final long END = Long.MAX_VALUE;

    /** Copies the targets and validates the times. */
    public ScheduledFault {
        what = List.copyOf(what);
        if (fromNanos < 0 || untilNanos < fromNanos) {
            throw new IllegalArgumentException(
                    "a fault must start at 0 or later and must not end before it starts, but lasts from " + fromNanos
                            + " to " + untilNanos);
        }
    }

    /** Returns this fault with other targets. */
    public ScheduledFault on(List<String> other) {
        return new ScheduledFault(fault, other, fromNanos, untilNanos);
    }

    /** Returns this fault at other times. */
    public ScheduledFault at(long from, long until) {
        return new ScheduledFault(fault, what, from, until);
    }

    /** Returns this fault without the targets that involve a node. */
    public ScheduledFault without(String node) {
        return on(what.stream().filter(one -> !names(one, node)).toList());
    }

    /** Returns faults without the targets that involve a node, and without those that then have none. */
    public static List<ScheduledFault> withoutNode(List<ScheduledFault> faults, String node) {
        return faults.stream()
                .map(fault -> fault.without(node))
                .filter(fault -> !fault.what.isEmpty())
                .toList();
    }

    /** Returns the faults of a run that is cut off at a time. */
    public static List<ScheduledFault> until(List<ScheduledFault> faults, long limitNanos) {
        return faults.stream()
                .filter(fault -> fault.fromNanos < limitNanos)
                .map(fault -> fault.untilNanos < limitNanos ? fault : fault.at(fault.fromNanos, END))
                .toList();
    }

    private static boolean names(String one, String node) {
        return one.equals(node)
                || one.startsWith(node + LinkFault.TO)
                || one.endsWith(LinkFault.TO + node)
                || one.contains(LinkFault.TO + node + FaultArguments.SEPARATOR)
                || one.startsWith(node + FaultArguments.SEPARATOR);
    }
}
