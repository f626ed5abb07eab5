package dev.gyre.stream.process;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A cache that makes {@code size()} cheap for large maps and lists with a time to live, which may hold expired entries
 * until these are swept. For each state whose size has been asked for, it counts the entries by their time of expiry.
 */
final class ExpiryCounts {
    /** The most times of expiry that are kept, which take about 16 MB. The cache is emptied when it has more. */
    private static final int MAX_TIMES = 1 << 18;

    private final Map<Address, Counts> byState = new HashMap<>();
    private int times;

    private record Address(int column, Object key) {}

    /** The counts of one state of one key. */
    final class Counts {
        private final TreeMap<Long, Integer> byExpiry = new TreeMap<>();

        /** The time of the last call of {@link #expiredAt}, from which the next one is usually not far. */
        private long countedThrough = Long.MIN_VALUE;

        private long expired;

        /** Adds {@code change} to the number of entries that expire at {@code expiry}. */
        void add(long expiry, int change) {
            times -= byExpiry.size();
            byExpiry.merge(expiry, change, (old, more) -> old + more == 0 ? null : old + more);
            times += byExpiry.size();
            expired += expiry <= countedThrough ? change : 0;
        }

        /** Returns the number of entries that have expired at {@code time}. */
        long expiredAt(long time) {
            long from = Math.min(time, countedThrough);
            long to = Math.max(time, countedThrough);
            for (int count : byExpiry.subMap(from, false, to, true).values()) {
                expired += time > countedThrough ? count : -count;
            }
            countedThrough = time;
            return expired;
        }
    }

    /** Returns the counts of a state, or null if they are not kept. */
    @Nullable Counts find(int column, Object key) {
        if (times + byState.size() > MAX_TIMES) {
            clear();
        }
        return byState.isEmpty() ? null : byState.get(new Address(column, key));
    }

    /** Starts to keep the counts of a state. The caller adds its entries. */
    Counts start(int column, Object key) {
        var counts = new Counts();
        byState.put(new Address(column, key), counts);
        return counts;
    }

    void forget(int column, Object key) {
        var counts = byState.isEmpty() ? null : byState.remove(new Address(column, key));
        times -= counts == null ? 0 : counts.byExpiry.size();
    }

    /** Forgets all counts, because states have changed without them. */
    void clear() {
        byState.clear();
        times = 0;
    }
}
