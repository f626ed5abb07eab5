package dev.gyre.stream.writeahead;

import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Determines when the marks of other writers may be deleted. A mark is needed for as long as the job could recover from
 * a snapshot that holds a batch of its writer, even if that batch has been written.
 */
final class MarkRetirement {
    /** The writers whose batches this one has inherited, and that have not been retired. */
    private final TreeSet<String> inherited = new TreeSet<>();
    /** By snapshot, the inherited writers of which it holds no batch. */
    private final TreeMap<Long, TreeSet<String>> absent = new TreeMap<>();

    private boolean hasCommitted;
    private boolean areGenerationsRetired;
    /**
     * The first snapshot that began after another had been committed. All workers had written their restored batches
     * by then, so neither it nor a later one holds any.
     */
    private long firstWithoutRestored = Long.MAX_VALUE;

    void inherited(String writer) {
        inherited.add(writer);
    }

    void prepared(long snapshot, List<StoredBatch> batches) {
        var writers = new TreeSet<>(inherited);
        batches.forEach(batch -> writers.remove(batch.writer()));
        if (!writers.isEmpty()) {
            absent.put(snapshot, writers);
        }
        if (hasCommitted) {
            firstWithoutRestored = Math.min(firstWithoutRestored, snapshot);
        }
    }

    /** Passes on what can be retired because {@code snapshot} has been committed. */
    void committed(long snapshot, Consumer<String> retireWriter, Runnable retireGenerations) {
        hasCommitted = true;
        for (var writer : absent.getOrDefault(snapshot, new TreeSet<>())) {
            if (inherited.remove(writer)) {
                retireWriter.accept(writer);
            }
        }
        absent.headMap(snapshot, true).clear();
        if (snapshot >= firstWithoutRestored && !areGenerationsRetired) {
            areGenerationsRetired = true;
            retireGenerations.run();
        }
    }
}
