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
 * Lists the partitions of a source and assigns them to readers. It runs in Flink's job manager.
 *
 * <p>A reader that registers reports the partitions that it had in the checkpoint, and gets them back. A partition is
 * new only if no reader has reported it, so nothing is assigned until all readers have registered.
 */
final class PartitionEnumerator implements SplitEnumerator<PartitionSplit, PartitionEnumeratorState> {
    private final String name;
    private final Source<?> source;
    private final SplitEnumeratorContext<PartitionSplit> context;
    /** All partitions that are, were or will be assigned to a reader. */
    private final TreeSet<String> known = new TreeSet<>();
    /** The partitions that the source has listed. */
    private final TreeSet<String> listed = new TreeSet<>();
    /** The partitions that any reader may get, by name. */
    private final TreeMap<String, PartitionSplit> free = new TreeMap<>();
    /** The partitions that are reserved for each reader. */
    private final TreeMap<Integer, SortedMap<String, PartitionSplit>> waiting = new TreeMap<>();

    private int turn;

    private final TreeSet<Integer> served = new TreeSet<>();
    private boolean isListed;

    /** An event that tells a reader that it has received all of its current partitions. */
    record Listed() implements SourceEvent {
        @Serial
        private static final long serialVersionUID = 1L;
    }

    /**
     * Creates an enumerator.
     *
     * @param name the name of the source
     * @param before the state from the checkpoint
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
            var thrown = failure == null ? new NullPointerException("partitions() returned null") : failure;
            throw FlinkFailures.of(new OperatorFailure(name, Optional.empty(), thrown));
        }
        listed.addAll(partitions);
        isListed = true;
        assign();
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
        assign();
    }

    /**
     * Takes back the splits that a failed reader received after the last checkpoint. It reports the earlier ones
     * itself.
     */
    @Override
    public void addSplitsBack(List<PartitionSplit> splits, int reader) {
        served.remove(reader);
        splits.forEach(split -> waiting(reader).putIfAbsent(split.name(), split));
    }

    private void assign() {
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

    /** Returns the state, which includes the unassigned splits because no reader stores those. */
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
