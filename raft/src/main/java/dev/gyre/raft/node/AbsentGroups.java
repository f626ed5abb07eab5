package dev.gyre.raft.node;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.function.LongSupplier;

/**
 * The groups that this node does not have, but that other nodes are addressing. That is normal for a moment, because the
 * members of a group add and delete it at different times. Only if it lasts is it worth a warning.
 */
final class AbsentGroups {
    /** Messages that keep arriving for this long are reported, and a group is forgotten after this long without any. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    /** It bounds what other nodes can make this one remember, and the number of warnings. */
    static final int CAPACITY = 100;

    private static final class Calls {
        final long firstNanos;
        long lastNanos;
        boolean hasLog;
        boolean isReported;

        Calls(long firstNanos) {
            this.firstNanos = firstNanos;
        }
    }

    private final LongSupplier clock;

    /** The least recently addressed group comes first. */
    private final LinkedHashMap<String, Calls> groups = new LinkedHashMap<>();

    AbsentGroups(LongSupplier clock) {
        this.clock = clock;
    }

    /**
     * Records that another node counts this one as a member of {@code group}.
     *
     * @param hasLog whether that node has a log of the group, rather than being about to found it
     * @return whether a warning is due, which it is once per group
     */
    boolean addressed(String group, boolean hasLog) {
        forgetOld();
        long now = clock.getAsLong();
        var calls = groups.remove(group);
        if (groups.size() >= CAPACITY) {
            return false;
        }
        calls = calls == null ? new Calls(now) : calls;
        groups.put(group, calls);
        calls.lastNanos = now;
        calls.hasLog |= hasLog;
        boolean isDue = !calls.isReported && now - calls.firstNanos >= PATIENCE.toNanos();
        calls.isReported |= isDue;
        return isDue;
    }

    /** Forgets a group that is being added, and returns whether other nodes may have a log of it. */
    boolean added(String group) {
        forgetOld();
        var calls = groups.remove(group);
        return calls == null ? groups.size() >= CAPACITY : calls.hasLog;
    }

    private void forgetOld() {
        while (!groups.isEmpty()
                && clock.getAsLong() - groups.firstEntry().getValue().lastNanos >= PATIENCE.toNanos()) {
            groups.pollFirstEntry();
        }
    }
}
