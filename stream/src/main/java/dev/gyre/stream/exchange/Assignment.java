package dev.gyre.stream.exchange;

import dev.gyre.core.Internal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An immutable mapping of key groups to workers. A key group is a range of {@linkplain KeyHash key hashes}, and is the
 * unit of routing, state migration and snapshots. Workers are identified by arbitrary numbers.
 *
 * <p>Each assignment depends only on the previous one and the new set of workers, so every node can compute it from the
 * job's control log.
 *
 * @hidden
 */
@Internal
public final class Assignment {
    /** The number of key groups of a job that does not specify one. */
    public static final int DEFAULT_GROUPS = 1024;

    private final long version;
    private final List<Integer> workers;
    private final int[] owners;
    private final int shift;

    private Assignment(long version, List<Integer> workers, int[] owners) {
        this.version = version;
        this.workers = workers;
        this.owners = owners;
        this.shift = shiftOf(owners.length);
    }

    /**
     * Returns the first assignment of a generation, which gives the workers contiguous ranges of nearly equal size.
     *
     * @param groups the number of key groups, a power of two from 2 to 65,536
     * @param workers at least one worker, and at most {@code groups}; duplicates are ignored
     * @throws IllegalArgumentException if the number of groups or workers is out of range
     */
    public static Assignment of(long version, int groups, Collection<Integer> workers) {
        if (Integer.bitCount(groups) != 1 || groups < 2 || groups > 1 << 16) {
            throw new IllegalArgumentException(
                    "the number of key groups must be a power of two from 2 to 65536, but was " + groups);
        }
        var sorted = checked(groups, workers);
        int[] owners = new int[groups];
        for (int group = 0; group < groups; group++) {
            owners[group] = sorted.get((int) ((long) group * sorted.size() / groups));
        }
        return new Assignment(version, sorted, owners);
    }

    /**
     * Returns an assignment with explicit owners, such as one that another engine has chosen.
     *
     * @param owners the worker of each key group, indexed by group
     * @throws IllegalArgumentException if the size of the list is not a power of two from 2 to 65,536
     */
    public static Assignment of(long version, List<Integer> owners) {
        var first = of(version, owners.size(), owners);
        return new Assignment(
                version,
                first.workers,
                owners.stream().mapToInt(Integer::intValue).toArray());
    }

    private static List<Integer> checked(int groups, Collection<Integer> workers) {
        var sorted = List.copyOf(new TreeSet<>(workers));
        if (sorted.isEmpty() || sorted.size() > groups) {
            throw new IllegalArgumentException("a job with " + groups + " key groups runs on 1 to " + groups
                    + " workers, not on " + sorted.size());
        }
        return sorted;
    }

    /**
     * Returns the assignment that follows a rescale. The workers' shares differ by at most one key group, and as few
     * groups as possible move.
     *
     * @param newWorkers at least one worker, and at most as many as there are key groups
     * @throws IllegalArgumentException if the number of workers is out of range
     */
    public Assignment rescaled(long newVersion, Collection<Integer> newWorkers) {
        var sorted = checked(owners.length, newWorkers);
        var shares = new TreeMap<Integer, Share>();
        sorted.forEach(worker -> shares.put(worker, new Share(worker, new ArrayList<>())));
        var free = new ArrayList<Integer>();
        for (int group = 0; group < owners.length; group++) {
            var share = shares.get(owners[group]);
            (share == null ? free : share.groups).add(group);
        }
        int even = owners.length / sorted.size();
        int remainder = owners.length % sorted.size();
        // The workers that have the most keep the remainder, which minimizes movement.
        var byHeld = new ArrayList<>(shares.values());
        byHeld.sort(Comparator.comparingInt((Share share) -> -share.groups.size()));
        for (int i = 0; i < byHeld.size(); i++) {
            byHeld.get(i).give(even + (i < remainder ? 1 : 0), free);
        }
        int[] next = owners.clone();
        for (int i = 0; i < byHeld.size(); i++) {
            byHeld.get(i).take(even + (i < remainder ? 1 : 0), free, next);
        }
        return new Assignment(newVersion, sorted, next);
    }

    /** The key groups of one worker during rebalancing. */
    private record Share(int worker, List<Integer> groups) {
        void give(int target, List<Integer> free) {
            while (groups.size() > target) {
                free.add(groups.removeLast());
            }
        }

        void take(int target, List<Integer> free, int[] owners) {
            for (int missing = target - groups.size(); missing > 0; missing--) {
                owners[free.removeLast()] = worker;
            }
        }
    }

    /** Returns the version, which increases with every generation and rescale of a job. */
    public long version() {
        return version;
    }

    /** Returns the workers in ascending order. */
    public List<Integer> workers() {
        return workers;
    }

    /** Returns the number of key groups. */
    public int groups() {
        return owners.length;
    }

    /** Returns the worker that owns a key group. */
    public int owner(int group) {
        return owners[group];
    }

    /** Returns the key group of a key whose {@link KeyHash} is {@code hash}. */
    public int group(int hash) {
        return hash >>> shift;
    }

    /** Returns the unsigned right shift that turns a hash into its key group, given the number of groups. */
    public static int shiftOf(int groups) {
        return 32 - Integer.numberOfTrailingZeros(groups);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Assignment that
                && version == that.version
                && workers.equals(that.workers)
                && Arrays.equals(owners, that.owners);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(owners) + Long.hashCode(version);
    }

    @Override
    public String toString() {
        return "version " + version + " on workers " + workers;
    }
}
