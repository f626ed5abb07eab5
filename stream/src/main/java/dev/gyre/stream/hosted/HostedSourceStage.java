package dev.gyre.stream.hosted;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Problem;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.StageTraits;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.AbstractSourceOutput;
import dev.gyre.stream.operator.AbstractWatermarkGenerator;
import dev.gyre.stream.operator.ArrivalClock;
import dev.gyre.stream.operator.ArrivalStamper;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.PartitionSet;
import dev.gyre.stream.stage.AdaptiveBatchSize;
import dev.gyre.stream.stage.OperatorChain;
import dev.gyre.stream.stage.PartitionReaders;
import dev.gyre.stream.stage.PartitionTimes;
import dev.gyre.stream.stage.RoundMember;
import dev.gyre.stream.stage.SourceSample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * A hosted stage that begins with a source. The host assigns the partitions, stores their positions, and pauses those
 * that run ahead. All positions have the {@linkplain PartitionTimes event time} of their partition attached.
 *
 * <p>The host may stop calling {@link #read} at any time and without notice, for example under backpressure. The watermark
 * does not pass a silent partition meanwhile, because that takes a poll.
 */
public final class HostedSourceStage extends HostedStage {
    /** The position of a partition that appeared after its source was first listed, and has not been opened. */
    public static final Object DISCOVERED = PartitionReaders.UNREAD;

    private final Operator head;
    private final AbstractSourceOutput output;
    private final PartitionReaders partitions;
    /** The generators by which the host aligns partitions: those that limit the drift, or all if none does. */
    private final List<AbstractWatermarkGenerator> aligned;

    private final List<ArrivalStamper> stampers;
    private final ArrivalClock arrivals;
    private final AdaptiveBatchSize batchSize = new AdaptiveBatchSize();
    private final TreeSet<String> paused = new TreeSet<>();
    private final List<String> newlyFinished = new ArrayList<>();
    private final Optional<RoundMember> rounds;
    private boolean hasSentIdle;

    /**
     * Creates the operators of {@code plan}, which is a stage of {@code whole}, and opens its sinks.
     *
     * @param wallClock returns nanoseconds since 1970, for arrival times
     */
    public HostedSourceStage(
            Plan whole, Plan.StagePlan plan, Types types, Site site, Sender sender, LongSupplier wallClock) {
        super(whole, plan, site, sender);
        this.head = chain().heads().getFirst();
        this.output = chain().sourceOutput();
        this.stampers = chain().stampers();
        this.arrivals = new ArrivalClock(wallClock);
        stampers.forEach(stamper -> stamper.setClock(arrivals));
        var limiting = chain().watermarkGenerators().stream()
                .filter(generator -> generator.maxDrift() < Long.MAX_VALUE)
                .toList();
        this.aligned = limiting.isEmpty() ? chain().watermarkGenerators() : limiting;
        this.partitions = new PartitionReaders(
                plan.root().name(),
                source(plan),
                output,
                newlyFinished::add,
                chain(),
                PartitionTimes.of(whole, chain()),
                partition -> paused.contains(partition) && !isIdle(partition));
        partitions.setPartitionSet(PartitionSet.UNKNOWN);
        partitions.setFeedsState(StageTraits.feedsState(plan.root()));
        rounds = timeGroup().map(group -> new RoundMember(group, plan, chain(), Optional.of(partitions)));
    }

    /** Returns the source with which a stage begins. */
    public static Source<?> source(Plan.StagePlan plan) {
        if (plan.root().part() instanceof Vertex.Part.Reads(var source)) {
            return source;
        }
        throw new InvariantViolation(plan.root() + " is not a source");
    }

    /** Returns whether the stage stamps records with the time of their arrival. */
    public boolean hasArrivalTime() {
        return !stampers.isEmpty();
    }

    /** Returns the time of the arrival clock, which the host must store, or {@link Operator#NO_TIME} if it is unused. */
    public long arrivalTime() {
        return arrivals.time();
    }

    /**
     * Makes all later arrival times greater than {@code reached}. After a restart, the host must pass the highest stored
     * {@link #arrivalTime} of all instances before it opens a partition.
     */
    public void raiseArrivalTime(long reached) {
        arrivals.raiseTo(reached);
    }

    @Override
    public Optional<RoundMember> rounds() {
        return rounds;
    }

    /**
     * Opens a partition, for which the watermark then waits.
     *
     * @param position one of {@link #positions}, {@link #DISCOVERED}, or nothing for a partition of the first listing
     */
    public void open(String partition, Optional<Object> position) {
        hasSentIdle = false;
        try {
            partitions.open(partition, position);
        } catch (Exception | Error e) {
            throw failure(e);
        }
    }

    /** Keeps the final position of a partition that was finished in an earlier run. */
    public void keep(String partition, Object position) {
        partitions.keep(partition, position);
    }

    /** Drops the position of a partition, if this instance has it. It is closed when it has nothing more. */
    public void forget(String partition) {
        paused.remove(partition);
        partitions.forget(partition);
    }

    /**
     * Declares that this instance has opened its share of the partitions that the source has listed. The watermark waits for the
     * first call.
     *
     * @param mayGrow whether the source may list more
     */
    public void assigned(boolean mayGrow) {
        partitions.setPartitionSet(mayGrow ? PartitionSet.GROWING : PartitionSet.FIXED);
    }

    /** Pauses or resumes a partition. An idle partition is polled even if it is paused, to notice new records. */
    public void setPaused(String partition, boolean isPaused) {
        if (isPaused) {
            paused.add(partition);
        } else {
            paused.remove(partition);
        }
    }

    /**
     * Polls the next partition that may have records, and processes them. Also emits the watermarks that are due by the
     * clock.
     *
     * @param clock returns the current time, like {@link System#nanoTime}
     * @return whether there was such a partition. If not, call this method again at {@link #wakeAt}
     */
    public boolean read(LongSupplier clock) {
        try {
            long now = clock.getAsLong();
            for (var stamper : stampers) {
                stamper.tick(now);
            }
            if (partitions.isEmpty()) {
                announceNoPartitions();
                return false;
            }

            int asked = batchSize.size();
            if (!partitions.poll(now, asked)) {

                return false;
            }
            batchSize.record(partitions.hadMore() ? asked : 1, clock.getAsLong() - now);
            head.endBatch();
            return true;
        } catch (Exception | Error e) {
            throw failure(e);
        }
    }

    private void announceNoPartitions() {
        if (partitions.partitionSet() == PartitionSet.GROWING && !hasSentIdle) {
            hasSentIdle = true;

            head.idle();
        }
    }

    private RuntimeException failure(Throwable thrown) {
        return chain().sourceFailure(plan().root().name(), thrown);
    }

    /** Returns the partitions that have been read to their end since the previous call. */
    public List<String> takeFinished() {
        var finished = List.copyOf(newlyFinished);
        newlyFinished.clear();
        finished.forEach(paused::remove);
        return finished;
    }

    /** Returns the number of records that the partitions have emitted. */
    public long emitted() {
        return output.emitted();
    }

    /** Returns the positions of all partitions, finished or not, by name. */
    public Map<String, Object> positions() {
        return partitions.positions();
    }

    /** Returns the one of the {@link #positions} at which a partition has been finished. */
    public Optional<Object> finalPosition(String partition) {
        return Optional.ofNullable(partitions.finalPositions().get(partition));
    }

    /** Returns whether a partition has been read to its end. */
    public boolean isFinished(String partition) {
        return partitions.finalPositions().containsKey(partition);
    }

    /** Notifies the open partitions that a snapshot with these {@link #positions} is complete. */
    public void committed(Map<String, Object> positions) {
        partitions.committed(positions);
    }

    /** Returns the lag and the warnings of the partitions. */
    public SourceSample sample() {
        return partitions.sample(false);
    }

    @Override
    List<Problem> sourceFindings() {
        return partitions.findings(false);
    }

    /** Returns whether a partition is silent, so that the others need not stay near it. It is false if the stage assigns no timestamps. */
    public boolean isIdle(String partition) {
        return !aligned.isEmpty() && aligned.stream().allMatch(generator -> generator.isSilent(partition));
    }

    /**
     * Returns the watermark of a single partition, or {@link Operator#NO_TIME} if the stage assigns no timestamps or the
     * partition has had no record.
     */
    public long watermark(String partition) {
        return aligned.stream()
                .mapToLong(generator -> generator.partitionWatermark(partition))
                .min()
                .orElse(Operator.NO_TIME);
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

    /** Returns when {@link #read} has work, which may be in the past, or {@link Long#MAX_VALUE} if never. */
    @Override
    public long wakeAt() {
        long earliest = partitions.wakeAt();
        for (var stamper : stampers) {
            earliest = Math.min(earliest, stamper.wakeAt());
        }
        return earliest;
    }

    /** Ends the input, after the last partition has been finished. */
    public void end() {
        partitions.closeForgotten();
        chain().finalWatermark();
        head.end();
    }

    /** Closes the partitions and the sink writers. */
    @Override
    public void close() {
        partitions.close();
        super.close();
    }
}
