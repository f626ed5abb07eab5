package dev.gyre.flink;

import dev.gyre.stream.api.OperatorFailure;
import dev.gyre.stream.api.Source;
import java.io.Serial;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.flink.api.connector.source.ReaderInfo;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.api.connector.source.SplitsAssignment;
import org.jspecify.annotations.Nullable;

/**
 * Lists the partitions of a source, and shares them out to readers. A part of Flink's job manager.
 *
 * <p>A reader that begins tells which partitions it had in the checkpoint, and gets them again. So a partition is new only if nobody has told of it; and nothing is given before all readers are there.
 */
final class PartitionEnumerator implements SplitEnumerator<PartitionSplit, PartitionEnumeratorState> {
    private final String name;
    private final Source<?> source;
    private final SplitEnumeratorContext<PartitionSplit> context;
    /** All that a reader has had, has or is to get. */
    private final TreeSet<String> known = new TreeSet<>();
    /** What there is by the latest list. */
    private final TreeSet<String> listed = new TreeSet<>();
    /** What any reader may get, by the names of partitions. */
    private final TreeMap<String, PartitionSplit> free = new TreeMap<>();
    /** What each reader is to get. */
    private final TreeMap<Integer, SortedMap<String, PartitionSplit>> waiting = new TreeMap<>();

    private int turn;

    private final TreeSet<Integer> served = new TreeSet<>();
    private boolean isListed;

    /** Tells a reader that it has all partitions which there are for it now. */
    record Listed() implements SourceEvent {
        @Serial
        private static final long serialVersionUID = 1L;
    }

    /**
     * The partitions of a source.
     *
     * @param name of the source
     * @param before what an earlier life has left
     */
    PartitionEnumerator(
            String name,
            Source<?> source,
            SplitEnumeratorContext<PartitionSplit> context,
            PartitionEnumeratorState before) {
        this.name = name;
        this.source = source;
        this.context = context;
        known.addAll(before.given());
        before.waiting().forEach(split -> {
            known.add(split.name());
            free.put(split.name(), split);
        });
    }

    @Override
    public void start() {
        if (source.listedEvery().isPresent()) {
            long millis = Math.max(1, source.listedEvery().get().toMillis());
            context.callAsync(source::partitions, this::found, 0, millis);
        } else {
            context.callAsync(source::partitions, this::found);
        }
    }

    private void found(@Nullable List<String> partitions, @Nullable Throwable failure) {
        if (partitions == null || failure != null) {
            var thrown = failure == null ? new NullPointerException("partitions() gives null") : failure;
            throw new OperatorFailure(name, Optional.empty(), thrown);
        }
        listed.addAll(partitions);
        isListed = true;
        give();
    }

    private SortedMap<String, PartitionSplit> waiting(int reader) {
        return waiting.computeIfAbsent(reader, first -> new TreeMap<>());
    }

    @Override
    public void addReader(int reader) {
        served.remove(reader);
        ReaderInfo info = context.registeredReaders().get(reader);
        if (info != null) {
            List<PartitionSplit> had = info.getReportedSplitsOnRegistration();
            had.forEach(split -> waiting(reader).put(split.name(), split));
            had.forEach(split -> known.add(split.name()));
        }
        give();
    }

    /** A reader has failed before a checkpoint had what it was given. If an earlier one has it, the reader will tell so itself. */
    @Override
    public void addSplitsBack(List<PartitionSplit> splits, int reader) {
        served.remove(reader);
        splits.forEach(split -> waiting(reader).putIfAbsent(split.name(), split));
    }

    private void give() {
        int readers = context.currentParallelism();
        if (!isListed || context.registeredReaders().size() < readers) {
            return;
        }
        for (var partition : listed) {
            if (known.add(partition)) {
                free.put(partition, new PartitionSplit(partition, Optional.empty(), false));
            }
        }
        free.forEach((partition, split) -> waiting(turn++ % readers).put(partition, split));
        free.clear();
        for (int reader = 0; reader < readers; reader++) {
            var own = waiting.remove(reader);
            if (own != null) {
                context.assignSplits(new SplitsAssignment<>(Map.of(reader, List.copyOf(own.values()))));
            }
            if (served.add(reader)) {
                if (source.listedEvery().isEmpty()) {
                    context.signalNoMoreSplits(reader);
                } else {
                    context.sendEventToSourceReader(reader, new Listed());
                }
            }
        }
    }

    /** What waits is in no reader's part of the checkpoint. */
    @Override
    public PartitionEnumeratorState snapshotState(long checkpoint) {
        var given = new TreeSet<>(known);
        var left = new ArrayList<>(free.values());
        waiting.values().forEach(splits -> left.addAll(splits.values()));
        left.forEach(split -> given.remove(split.name()));
        return new PartitionEnumeratorState(given, left);
    }

    @Override
    public void handleSplitRequest(int reader, @Nullable String host) {}

    @Override
    public void close() {}
}
