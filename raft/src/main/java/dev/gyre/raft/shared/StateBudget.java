package dev.gyre.raft.shared;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * The memory budget for the states, sessions, timers and events of all groups of a node. Only the node's thread
 * changes it.
 *
 * <p>Only commands can shrink states, sessions and timers. When these reach three eighths of the node's memory, the
 * groups that use more than an equal part may not grow, so that one tenant does not block the others. At half of the
 * memory, no group may grow.
 *
 * <p>Events can be discarded, so they never cause a refusal. The groups that publish divide an eighth of the memory.
 */
public final class StateBudget {
    private final long softBytes;
    private final long hardBytes;
    private final long eventBytes;
    private final LinkedHashSet<Share> publishers = new LinkedHashSet<>();
    private long eventAllowanceBytes;
    private volatile long bytes;
    private volatile int shares;

    /** The part of the budget that one group uses. */
    public final class Share {
        private LongConsumer limitEvents = allowance -> {};
        private volatile long usedBytes;
        private boolean isReleased;

        private Share() {}

        /** Records the memory of the group's state, sessions and timers. */
        public void update(long groupBytes) {
            if (!isReleased) {
                bytes = Math.addExact(bytes, groupBytes - usedBytes);
                usedBytes = groupBytes;
            }
        }

        /** Returns whether the group must not grow. */
        public boolean isFull() {
            return bytes > hardBytes || (bytes > softBytes && usedBytes * shares > softBytes);
        }

        /** Returns whether the group could be replaced by one of the given size. */
        public boolean fits(long groupBytes) {
            return groupBytes <= hardBytes - (bytes - usedBytes);
        }

        /** Returns by how much each group can grow before the node begins to refuse. */
        public long roomBytes() {
            return Math.max(0, softBytes - bytes) / Math.max(1, shares);
        }

        /** Records that the group retains events. The listener receives their allowance, now and when it changes. */
        public void publishes(LongConsumer listener) {
            if (!isReleased && publishers.add(this)) {
                limitEvents = listener;
                if (!divideEvents()) {
                    listener.accept(eventAllowanceBytes);
                }
            }
        }

        /** Returns this share to the budget, because its group has been stopped. */
        public void release() {
            if (!isReleased) {
                update(0);
                isReleased = true;
                shares = Math.decrementExact(shares);
                publishers.remove(this);
                divideEvents();
            }
        }
    }

    /** @param memoryBytes the memory of the node */
    public StateBudget(long memoryBytes) {
        softBytes = memoryBytes / 8 * 3;
        hardBytes = memoryBytes / 2;
        eventBytes = memoryBytes / 8;
    }

    /** Registers a group. */
    public Share share() {
        shares = Math.incrementExact(shares);
        return new Share();
    }

    /** Returns the size at which the node begins to refuse. */
    public long limitBytes() {
        return softBytes;
    }

    /** Divides by a power of two, so that the allowance seldom changes, and returns whether it has changed. */
    private boolean divideEvents() {
        long allowance = eventBytes / Integer.highestOneBit(Math.max(1, 2 * publishers.size() - 1));
        if (allowance == eventAllowanceBytes) {
            return false;
        }
        eventAllowanceBytes = allowance;
        List.copyOf(publishers).forEach(share -> share.limitEvents.accept(allowance));
        return true;
    }
}
