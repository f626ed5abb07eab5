package dev.gyre.stream.hosted;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.operator.AbstractWatermarkGenerator;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.PartitionEvent;
import dev.gyre.stream.stage.AdaptiveBatchSize;
import dev.gyre.stream.stage.OperatorChain;
import dev.gyre.stream.stage.PartitionTimes;
import java.util.Optional;
import java.util.function.LongSupplier;

/** A hosted stage that begins with a source. The host owns the partitions, and decides which one is read next. */
public final class HostedSourceStage extends HostedStage {
    /**
     * After a read that took this long, the silence of the other partitions does not count as idleness: they were not
     * polled.
     */
    private static final long SLOW_READ_NANOS = 10_000_000;

    private final Operator head;
    private final Output<Object> output;
    private final PartitionTimes times;
    private final AdaptiveBatchSize batchSize = new AdaptiveBatchSize();

    /** Creates the operators of {@code plan}, which is a stage of {@code whole}, and opens its sinks. */
    public HostedSourceStage(Plan whole, Plan.StagePlan plan, Types types, Site site, Sender sender) {
        super(whole, plan, types, site, sender);
        this.head = chain().heads().getFirst();
        this.output = chain().sourceOutput(plan);
        this.times = PartitionTimes.of(whole, chain());
    }

    /**
     * Announces a partition that is or will be read here, so that the watermark waits for it.
     *
     * @param stored a result of {@link #toStored}, or nothing for a new partition
     */
    public void addPartition(String partition, Optional<Object> stored) {
        if (stored.isPresent()) {
            times.add(partition, stored.get());
        } else {
            head.partitionEvent(new PartitionEvent.Added(partition));
        }
    }

    /** Restores the event time of a finished partition from a result of {@link #toStored}. */
    public void keepPartition(Object stored) {
        times.keep(stored);
    }

    /**
     * Returns what the host must store for a partition that has been added and not yet removed: its position together
     * with its event time.
     */
    public Object toStored(String partition, Object position) {
        return times.attach(partition, position);
    }

    /** Returns the position in a result of {@link #toStored}, at which the partition can be opened. */
    public static Object position(Object stored) {
        return PartitionTimes.position(stored);
    }

    /** Announces that a partition has been read to its end. */
    public void removePartition(String partition) {
        head.partitionEvent(new PartitionEvent.Removed(partition));
    }

    /**
     * Polls a partition once, and processes the records that it emits.
     *
     * @param clock returns the current time, like {@link System#nanoTime}
     * @return the result of the poll
     */
    public Polled read(String name, Source.Partition<Object> partition, LongSupplier clock) {
        long before = clock.getAsLong();
        head.partitionEvent(new PartitionEvent.BatchStart(name, before));
        try {
            int asked = batchSize.size();
            var polled = partition.poll(output, asked);
            long nanos = clock.getAsLong() - before;
            batchSize.record(polled instanceof Polled.More ? asked : 1, nanos);
            head.endBatch();
            if (nanos > SLOW_READ_NANOS) {
                head.partitionEvent(new PartitionEvent.Resumed(clock.getAsLong()));
            }
            return polled;
        } catch (Exception | Error e) {
            throw chain().sourceFailure(plan().root().name(), e);
        }
    }

    /** Announces that no partition has records at the moment. Call this again at {@link #wakeAt}. */
    public void quiet(long nowNanos) {
        head.partitionEvent(new PartitionEvent.Quiet(nowNanos));
    }

    /** Declares this worker idle because it has no partition to read, so that it does not hold back the watermark. */
    public void markIdle() {
        head.partitionEvent(new PartitionEvent.Exhausted());
        head.idle();
    }

    /**
     * Returns the event time of a single partition, or {@link Operator#NO_TIME} if the stage assigns no timestamps or
     * the partition has had no record.
     */
    public long partitionTime(String partition) {
        long least = Long.MAX_VALUE;
        for (var generator : chain().watermarkGenerators()) {
            least = Math.min(least, generator.partitionWatermark(partition));
        }
        return chain().watermarkGenerators().isEmpty() ? Operator.NO_TIME : least;
    }

    /**
     * Returns how far a partition may run ahead of the others in nanoseconds of event time, or {@link Long#MAX_VALUE}
     * if there is no limit. Opens no source or sink.
     */
    public static long maxDrift(Plan whole, Plan.StagePlan plan) {
        return OperatorChain.Factory.forInspection(whole).create(plan.root()).watermarkGenerators().stream()
                .mapToLong(AbstractWatermarkGenerator::maxDrift)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Returns when {@link #quiet} should be called even if nothing is read, or {@link Long#MAX_VALUE} if never. */
    @Override
    public long wakeAt() {
        return chain().wakeAt();
    }

    /** Ends the input, after the last partition has been finished. */
    public void end() {
        chain().finalWatermark();
        head.end();
    }
}
