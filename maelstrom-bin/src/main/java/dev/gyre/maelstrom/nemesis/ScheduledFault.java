package dev.gyre.maelstrom.nemesis;

import java.util.List;

/**
 * A fault of a run: all that is needed to repeat it.
 *
 * @param fault its kind, such as {@code kill}
 * @param what what it strikes: nodes such as {@code n0}; links such as {@code n0>n1}; the shape of a partition and the order of the nodes to
 *     which it applies; the share of messages; or a node, the jump of its clock in milliseconds and its rate, such as {@code n0:1200:1.03}
 * @param fromNanos when it begins, counted from the first operation
 * @param untilNanos when it is repaired; {@link #END} if that is at the end of the run
 */
public record ScheduledFault(String fault, List<String> what, long fromNanos, long untilNanos) {
    /** The time of repair of a fault that lasts until the run ends. */
    public static final long END = Long.MAX_VALUE;

    /** Keeps a copy. */
    public ScheduledFault {
        what = List.copyOf(what);
        if (fromNanos < 0 || untilNanos < fromNanos) {
            throw new IllegalArgumentException(
                    "a fault begins at 0 or later and ends after that, not from " + fromNanos + " to " + untilNanos);
        }
    }

    /** The same fault, which strikes other nodes or links. */
    public ScheduledFault on(List<String> other) {
        return new ScheduledFault(fault, other, fromNanos, untilNanos);
    }

    /** The same fault at another time. */
    public ScheduledFault at(long from, long until) {
        return new ScheduledFault(fault, what, from, until);
    }

    /** The same fault in a cluster without a node: it strikes neither the node nor its links. */
    public ScheduledFault without(String node) {
        return on(what.stream().filter(one -> !names(one, node)).toList());
    }

    private static boolean names(String one, String node) {
        return one.equals(node)
                || one.startsWith(node + LinkFault.TO)
                || one.endsWith(LinkFault.TO + node)
                || one.startsWith(node + ClockFault.SEPARATOR);
    }
}
