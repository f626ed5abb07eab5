package dev.gyre.bench.stateful.engine;

import dev.gyre.bench.Input;
import dev.gyre.bench.nexmark.Event;
import dev.gyre.bench.nexmark.queries.Query;
import dev.gyre.bench.stateful.tables.ShopEvent;
import java.io.Serializable;
import java.nio.file.Path;
import java.time.Duration;

/** An engine that runs the benchmark's jobs to their end, with the results going to the {@link Meter}. */
public interface Engine {
    /**
     * The settings that all engines share.
     *
     * @param workers the parallelism, which is also the number of partitions of the input
     * @param snapshotPause the pause between the end of a snapshot and the start of the next
     * @param nativeBytes the memory that RocksDB may use outside the heap
     * @param cacheBytes the heap that the state may take in Gyre's default storage, or 0 for its default
     */
    record Setup(int workers, Duration snapshotPause, long nativeBytes, long cacheBytes) implements Serializable {}

    /** Where a job keeps its state. */
    enum Storage {
        HEAP,
        ROCKSDB
    }

    /**
     * Runs a query of Nexmark with its state on the heap.
     *
     * @param data an empty folder for snapshots
     * @param files the folder for the output of q10
     */
    void runNexmark(Query query, Input<Event> events, Path data, Path files) throws Exception;

    /**
     * Runs the job of {@link LargeState} with its state in RocksDB.
     *
     * @param data an empty folder for the state and its snapshots
     */
    void runLargeState(Input<Long> keys, Path data) throws Exception;

    /**
     * Runs the job on tables.
     *
     * @param isCombined whether the changes of the totals are combined before their exchange
     * @param data an empty folder for the state and its snapshots
     */
    void runTables(Input<ShopEvent> events, Storage storage, boolean isCombined, Path data) throws Exception;
}
