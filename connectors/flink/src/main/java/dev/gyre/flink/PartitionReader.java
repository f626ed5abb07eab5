package dev.gyre.flink;

import dev.gyre.stream.api.OperatorFailure;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.hosted.HostedSourceStage;
import dev.gyre.stream.operator.Operator;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.SourceEvent;
import org.apache.flink.api.connector.source.SourceOutput;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.core.io.InputStatus;
import org.jspecify.annotations.Nullable;

/** Reads the partitions of one subtask in turn, a batch at a time. Confined to the task's thread. */
final class PartitionReader implements SourceReader<StageMessage, PartitionSplit> {
    private static final long NANOS_A_MILLI = 1_000_000;

    private final String name;
    private final Source<Object> source;
    private final ArrayList<Open> open = new ArrayList<>();
    /** The final positions of finished partitions, with their event times. */
    private final TreeMap<String, Object> finished = new TreeMap<>();
    /** The positions at each checkpoint that is not yet known to be complete. */
    private final TreeMap<Long, Map<String, Object>> positions = new TreeMap<>();
    /** The partition events that have not yet been passed to the stage. */
    private final ArrayDeque<StageMessage.FromSource> events = new ArrayDeque<>();

    private CompletableFuture<Void> woken = new CompletableFuture<>();
    private int turn;
    private boolean hasAll;
    private boolean hasReportedQuiet;

    /** A partition that is being read. */
    private static final class Open {
        final String name;
        final Source.Partition<Object> partition;
        /** Adds the partition's event time to a position. Until the stage knows the partition, nothing has changed. */
        UnaryOperator<Object> toStored;

        long wakeAt = Long.MIN_VALUE;
        boolean isPaused;

        @Nullable SourceOutput<StageMessage> output;

        Open(String name, Source.Partition<Object> partition, Optional<Object> stored) {
            this.toStored = stored::orElse;
            this.name = name;
            this.partition = partition;
        }

        boolean mayHave(long now) {
            return !isPaused && (wakeAt - now <= 0 || wakeAt == Long.MIN_VALUE || partition.isReady());
        }
    }

    /** Creates a reader of the source with the given name. */
    PartitionReader(String name, Source<Object> source) {
        this.name = name;
        this.source = source;
    }

    private <T> T named(Supplier<T> call) {
        try {
            return call.get();
        } catch (OperatorFailure e) {
            throw FlinkFailures.of(e);
        } catch (Exception | Error e) {
            throw FlinkFailures.of(new OperatorFailure(name, Optional.empty(), e));
        }
    }

    @Override
    public void addSplits(List<PartitionSplit> splits) {
        for (var split : splits) {
            if (split.isFinished()) {
                split.position().ifPresent(stored -> {
                    finished.put(split.name(), stored);
                    events.add(new StageMessage.PartitionKept(stored));
                });
            } else {
                var position = split.position().map(HostedSourceStage::position);
                var one = new Open(split.name(), named(() -> source.open(split.name(), position)), split.position());
                open.add(one);
                events.add(
                        new StageMessage.PartitionAdded(one.name, split.position(), attach -> one.toStored = attach));
            }
        }
        woken.complete(null);
    }

    @Override
    public void notifyNoMoreSplits() {
        hasAll = true;
        woken.complete(null);
    }

    @Override
    public void handleSourceEvents(SourceEvent event) {
        if (event instanceof PartitionEnumerator.Listed && open.isEmpty()) {
            events.add(new StageMessage.NoPartitions());
            woken.complete(null);
        }
    }

    @Override
    public void pauseOrResumeSplits(Collection<String> paused, Collection<String> resumed) {
        for (var one : open) {
            one.isPaused = (one.isPaused || paused.contains(one.name)) && !resumed.contains(one.name);
        }
        woken.complete(null);
    }

    @Override
    public InputStatus pollNext(ReaderOutput<StageMessage> out) {
        for (var event = events.poll(); event != null; event = events.poll()) {
            out.collect(event);
        }
        if (open.isEmpty()) {
            return hasAll ? InputStatus.END_OF_INPUT : InputStatus.NOTHING_AVAILABLE;
        }
        long now = System.nanoTime();
        for (int i = 0; i < open.size(); i++) {
            turn = turn + 1 < open.size() ? turn + 1 : 0;
            var next = open.get(turn);
            if (next.mayHave(now)) {
                poll(next, now, out);
                return InputStatus.MORE_AVAILABLE;
            }
        }
        if (!hasReportedQuiet) {
            hasReportedQuiet = true;
            out.collect(new StageMessage.Quiet());
        }
        return InputStatus.NOTHING_AVAILABLE;
    }

    private void poll(Open next, long now, ReaderOutput<StageMessage> out) {
        hasReportedQuiet = false;
        var to = next.output;
        if (to == null) {
            to = out.createOutputForSplit(next.name);
            next.output = to;
        }
        var asked = new StageMessage.Poll(next.name, next.partition);
        to.collect(asked);
        if (asked.watermark != Operator.NO_TIME) { // for Flink's watermark alignment
            to.emitWatermark(new Watermark(Math.floorDiv(asked.watermark, NANOS_A_MILLI)));
        }
        switch (asked.polled) {
            case Polled.More more -> next.wakeAt = Long.MIN_VALUE;
            case Polled.Later(var wait) -> next.wakeAt = now + Math.max(1, wait);
            case Polled.Finished over -> {
                open.remove(next);
                finished.put(next.name, next.toStored.apply(position(next)));
                next.partition.close();
                out.releaseOutputForSplit(next.name);
                out.collect(new StageMessage.PartitionFinished(next.name));
                if (open.isEmpty() && source.listedEvery().isPresent()) {
                    out.collect(new StageMessage.NoPartitions());
                }
            }
        }
    }

    private Object position(Open one) {
        return named(() -> Objects.requireNonNull(
                one.partition.position(),
                () -> "partition \"" + one.name + "\" returned a null position, and would be read from its"
                        + " beginning again"));
    }

    @Override
    public CompletableFuture<Void> isAvailable() {
        long now = System.nanoTime();
        long wait = Long.MAX_VALUE;
        for (var one : open) {
            if (one.mayHave(now)) {
                return CompletableFuture.completedFuture(null);
            }
            wait = one.isPaused ? wait : Math.min(wait, one.wakeAt - now);
        }
        if (!events.isEmpty() || (hasAll && open.isEmpty())) {
            return CompletableFuture.completedFuture(null);
        }
        if (woken.isDone()) {
            woken = new CompletableFuture<>();
        }
        if (wait < Long.MAX_VALUE) {
            woken.completeOnTimeout(null, wait, TimeUnit.NANOSECONDS);
        }
        return woken;
    }

    @Override
    public List<PartitionSplit> snapshotState(long checkpoint) {
        var splits = new ArrayList<PartitionSplit>();
        finished.forEach((partition, end) -> splits.add(new PartitionSplit(partition, Optional.of(end), true)));
        var now = new TreeMap<String, Object>();
        for (var one : open) {
            var position = position(one);
            now.put(one.name, position);
            splits.add(new PartitionSplit(one.name, Optional.of(one.toStored.apply(position)), false));
        }
        positions.put(checkpoint, now);
        return splits;
    }

    @Override
    public void notifyCheckpointComplete(long checkpoint) {
        var read = positions.getOrDefault(checkpoint, Map.of());
        positions.headMap(checkpoint, true).clear();
        for (var one : open) {
            var position = read.get(one.name);
            if (position != null) {
                one.partition.committed(position);
            }
        }
    }

    @Override
    public void start() {}

    @Override
    public void close() {
        open.forEach(one -> one.partition.close());
        open.clear();
    }
}
