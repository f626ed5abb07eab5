package dev.gyre.flink;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * A gate that lets a {@link GatedSource} read in steps, so that a test can take a checkpoint or kill a task manager
 * between them. All sources run in the test's JVM, and look up their gate by name.
 *
 * <p>This class is thread-safe.
 */
final class Gate {
    private static final Map<String, Gate> ALL = new TreeMap<>();

    /** The read position of each partition, by name. */
    private final TreeMap<String, Integer> reached = new TreeMap<>();

    /** The futures of {@link #whenOpenTo} that are not complete, by percentage. */
    private final TreeMap<Integer, CompletableFuture<Void>> waiting = new TreeMap<>();

    private int percent = 100;

    static Gate of(String name) {
        synchronized (ALL) {
            return ALL.computeIfAbsent(name, absent -> new Gate());
        }
    }

    /** Replaces a gate by one that no partition has reached. */
    static Gate reset(String name) {
        synchronized (ALL) {
            ALL.remove(name);
            return of(name);
        }
    }

    /** Lets each partition read up to the given percentage of its records, and then wait. */
    synchronized void openTo(int percentOfRecords) {
        percent = percentOfRecords;
        var due = waiting.headMap(percent, true);
        due.values().forEach(future -> future.complete(null));
        due.clear();
    }

    /** Returns a future that completes when the gate is open to at least the given percentage. */
    synchronized CompletableFuture<Void> whenOpenTo(int percentOfRecords) {
        return percentOfRecords <= percent
                ? CompletableFuture.completedFuture(null)
                : waiting.computeIfAbsent(percentOfRecords, first -> new CompletableFuture<>());
    }

    /** Returns how many of a partition's {@code records} may be read now. */
    synchronized int limit(int records) {
        return (int) ((long) records * percent / 100);
    }

    synchronized void read(String partition, int records) {
        reached.put(partition, records);
    }

    /** Returns whether all {@code partitions}, of {@code records} records each, have reached the current limit. */
    synchronized boolean isReached(int partitions, int records) {
        return reached.size() == partitions && reached.values().stream().allMatch(each -> each >= limit(records));
    }
}
