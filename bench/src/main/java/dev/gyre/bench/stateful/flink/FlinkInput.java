package dev.gyre.bench.stateful.flink;

import dev.gyre.bench.Input;
import java.io.Serializable;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.apache.flink.api.common.eventtime.Watermark;
import org.apache.flink.api.connector.source.Boundedness;
import org.apache.flink.api.connector.source.ReaderOutput;
import org.apache.flink.api.connector.source.Source;
import org.apache.flink.api.connector.source.SourceReader;
import org.apache.flink.api.connector.source.SourceReaderContext;
import org.apache.flink.api.connector.source.SplitEnumerator;
import org.apache.flink.api.connector.source.SplitEnumeratorContext;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource;
import org.apache.flink.api.connector.source.lib.NumberSequenceSource.NumberSequenceSplit;
import org.apache.flink.core.io.InputStatus;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import org.jspecify.annotations.Nullable;

/**
 * An {@link Input} as a Flink source with one partition per reader. Like Gyre's sources, it emits a batch of records per
 * call, followed by a watermark.
 *
 * @param <T> the record type
 * @param time the event time, or null for records without timestamps
 */
record FlinkInput<T>(Input<T> input, @Nullable Time<T> time)
        implements Source<T, NumberSequenceSplit, Collection<NumberSequenceSplit>> {
    private static final int BATCH = 1_024;
    private static final long IDLE_MILLIS = 5;

    /** A function that returns a record's timestamp. */
    interface Millis<T> extends ToLongFunction<T>, Serializable {}

    /** The timestamps of records, and how far they may be out of order. */
    record Time<T>(Millis<T> millis, Duration outOfOrderness) implements Serializable {}

    /** Returns the source whose enumerator and serializers this one borrows. Readers know their partition without it. */
    private static NumberSequenceSource numbers() {
        return new NumberSequenceSource(0, 0);
    }

    @Override
    public Boundedness getBoundedness() {
        return Boundedness.CONTINUOUS_UNBOUNDED;
    }

    @Override
    public SourceReader<T, NumberSequenceSplit> createReader(SourceReaderContext context) {
        return new Reader(context.getIndexOfSubtask(), context.currentParallelism());
    }

    @Override
    public SplitEnumerator<NumberSequenceSplit, Collection<NumberSequenceSplit>> createEnumerator(
            SplitEnumeratorContext<NumberSequenceSplit> context) {
        return numbers().createEnumerator(context);
    }

    @Override
    public SplitEnumerator<NumberSequenceSplit, Collection<NumberSequenceSplit>> restoreEnumerator(
            SplitEnumeratorContext<NumberSequenceSplit> context, Collection<NumberSequenceSplit> checkpoint) {
        throw new UnsupportedOperationException("the jobs of this benchmark are not restarted");
    }

    @Override
    public SimpleVersionedSerializer<NumberSequenceSplit> getSplitSerializer() {
        return numbers().getSplitSerializer();
    }

    @Override
    public SimpleVersionedSerializer<Collection<NumberSequenceSplit>> getEnumeratorCheckpointSerializer() {
        return numbers().getEnumeratorCheckpointSerializer();
    }

    private final class Reader implements SourceReader<T, NumberSequenceSplit> {
        private final int partition;
        private final int partitions;
        private long position;
        private long highestMillis;

        Reader(int partition, int partitions) {
            this.partition = partition;
            this.partitions = partitions;
            position = partition;
        }

        @Override
        public InputStatus pollNext(ReaderOutput<T> out) {
            long from = position;
            position = time == null ? input.readBatch(from, partitions, BATCH, out::collect) : readTimed(time, out);
            if (position >= input.length()) {
                return InputStatus.END_OF_INPUT;
            }
            return position > from ? InputStatus.MORE_AVAILABLE : InputStatus.NOTHING_AVAILABLE;
        }

        private long readTimed(Time<T> time, ReaderOutput<T> out) {
            long next = input.readBatch(position, partitions, BATCH, record -> {
                long millis = time.millis().applyAsLong(record);
                highestMillis = Math.max(highestMillis, millis);
                out.collect(record, millis);
            });
            out.emitWatermark(
                    new Watermark(highestMillis - time.outOfOrderness().toMillis() - 1));
            return next;
        }

        @Override
        public CompletableFuture<Void> isAvailable() {
            return CompletableFuture.runAsync(
                    () -> {}, CompletableFuture.delayedExecutor(IDLE_MILLIS, TimeUnit.MILLISECONDS));
        }

        @Override
        public List<NumberSequenceSplit> snapshotState(long checkpoint) {
            return List.of(new NumberSequenceSplit(Integer.toString(partition), position, Long.MAX_VALUE));
        }

        @Override
        public void addSplits(List<NumberSequenceSplit> splits) {
            throw new UnsupportedOperationException("the reader has not asked for splits");
        }

        @Override
        public void start() {}

        @Override
        public void notifyNoMoreSplits() {}

        @Override
        public void close() {}
    }
}
