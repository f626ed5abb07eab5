package dev.gyre.stream.stage;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.StageTraits;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.AbstractSourceOutput;
import dev.gyre.stream.operator.AbstractWatermarkGenerator;
import dev.gyre.stream.operator.ArrivalStamper;
import dev.gyre.stream.operator.ExchangeOutlet;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.PartitionEvent;
import dev.gyre.stream.operator.PartitionSet;
import dev.gyre.stream.state.CollisionWarning;
import dev.gyre.stream.state.NonInlinedCall;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * A stage that reads the partitions of a source. Barriers, rescale markers and the end of the input enter the graph
 * here, between two batches, when the worker applies the corresponding decision.
 */
public final class SourceStage extends Stage {
    private final PartitionReaders partitions;
    private final AbstractSourceOutput output;
    private final StageListener listener;
    private final PartitionTimes times;
    private final List<ArrivalStamper> stampers;
    /** The most records to read at a time, given how many the chain emits for each. */
    private int maxRecords = ExchangeOutlet.INITIAL_CREDIT;

    /** The positions of partitions received in a rescale, which are opened when it is committed. */
    private final TreeMap<String, Object> received = new TreeMap<>();

    /** The partitions that this worker gains in a rescale and has not received yet. */
    private final TreeSet<String> awaited = new TreeSet<>();

    private final SourceBrake brake = new SourceBrake();
    private boolean isBraked;
    private boolean isPaused;
    /** Whether the final watermark has been sent. A rescale revokes it, because it may bring new partitions. */
    private boolean sentFinalWatermark;

    /** Whether partitions are moving in a rescale that has not been committed. */
    private boolean isMoving;
    /** Whether reading waits for the sinks in a rescale, because a partition's next reader must not overtake their records. */
    private boolean isDraining;

    private boolean sentIdle;

    /** Creates the stage of {@code source}, without any partitions. */
    public SourceStage(
            Plan.StagePlan plan,
            int workerId,
            OperatorChain chain,
            Source<?> source,
            PartitionTimes times,
            StageListener listener) {
        super(plan, workerId, chain);
        var name = plan.root().name();
        this.listener = listener;
        this.times = times;
        this.stampers = chain.stampers();
        this.output = chain.sourceOutput();
        Consumer<String> onFinished = partition -> listener.partitionFinished(name, partition);
        this.partitions = new PartitionReaders(name, source, output, onFinished, chain, times, chain::isPaused);
        partitions.setFeedsState(StageTraits.feedsState(plan.root()));
    }

    public PartitionReaders partitions() {
        return partitions;
    }

    /** Returns the number of records that the partitions have emitted. */
    public long emitted() {
        return output.emitted();
    }

    @Override
    long recordsIn() {
        return emitted();
    }

    @Override
    long inputWatermark() {
        return Operator.NO_TIME;
    }

    /** Drops a partition that the job has forgotten. Do not call this before a rescale has been committed. */
    public void forget(String partition) {
        partitions.forget(partition);
        if (isEnded) {
            partitions.closeForgotten();
        }
    }

    public void open(String name, Optional<Object> position) {
        sentIdle = false;
        try {
            partitions.open(name, position);
        } catch (Exception | Error e) {
            throw chain.sourceFailure(name(), e);
        }
    }

    /**
     * Reads one batch, and returns whether another may follow immediately. If not, {@link #wakeAt} says when to try
     * again.
     */
    public boolean step(long nowNanos, LongSupplier clock) {
        try {
            boolean hasMore = read(nowNanos, clock);
            if (isClockRunning()) {
                for (var stamper : stampers) {
                    hasUnflushed |= stamper.tick(nowNanos);
                }
            }
            return hasMore;
        } catch (Exception | Error e) {
            throw chain.sourceFailure(name(), e);
        }
    }

    /** Applies or releases the {@link SourceBrake}, given whether many records wait for the watermark at this worker. */
    void brakeIfAhead(boolean isCrowded, long nowNanos) {
        isBraked = brake.holds(isCrowded && isAhead(), nowNanos);
    }

    private boolean isAhead() {
        var generators = chain.watermarkGenerators();
        return chain.outlets().stream().allMatch(ExchangeOutlet::isAhead)
                || (!generators.isEmpty()
                        && generators.stream().allMatch(AbstractWatermarkGenerator::isAheadOfFrontier));
    }

    /** Returns whether the stage emits watermarks by the clock, which it does with or without partitions. */
    private boolean isClockRunning() {
        return !stampers.isEmpty() && !isPaused && !sentFinalWatermark && !isEnded && !hasLeft && chain.isReady();
    }

    private boolean read(long nowNanos, LongSupplier clock) {
        if (partitions.isEmpty()) {
            backpressured.set(false, clock);
            announceNoPartitions();
            return false;
        }

        if (!keyedNames.isEmpty()) {
            CollisionWarning.setOperators(keyedNames);
        }
        long before = clock.getAsLong();
        int asked = Math.min(maxRecords, batchSize.size());
        boolean hasRead = !isPaused && !isDraining && !isBraked && chain.isReady() && partitions.poll(nowNanos, asked);
        if (hasRead) {
            backpressured.set(false, () -> before);
            batchSize.record(partitions.hadMore() ? asked : 1, clock.getAsLong() - before);
            NonInlinedCall.run(head::endBatch);
            busyNanos += clock.getAsLong() - before;
            maxRecords = chain.maxRecordsAfter(partitions.hadMore() ? asked : 0);
        }
        backpressured.set(isBraked || !chain.isReady(), clock);
        boolean isQuiet =
                !backpressured.holds() && (!hasRead || (!partitions.isEmpty() && partitions.isNoneDue(nowNanos)));

        hasUnflushed |= hasRead || !chain.watermarkGenerators().isEmpty();
        return hasRead && !isQuiet;
    }

    /**
     * Updates whether more partitions may be assigned.
     *
     * @param areAllAssigned whether all partitions that the source will ever have are assigned
     * @param mayGrow whether all known partitions are assigned, and more may appear at any time
     */
    public void assigned(boolean areAllAssigned, boolean mayGrow) {
        partitions.setPartitionSet(
                areAllAssigned ? PartitionSet.FIXED : mayGrow ? PartitionSet.GROWING : PartitionSet.UNKNOWN);
    }

    /**
     * Announces that this worker has no partitions left. If none can be added, it sends the final watermark. Otherwise it
     * signals silence, for timestamps that are assigned behind a union or an exchange.
     */
    private void announceNoPartitions() {
        boolean isPartitionComing = !awaited.isEmpty() || !received.isEmpty(); // the watermark must wait for it
        if (partitions.partitionSet() == PartitionSet.GROWING
                && !sentIdle
                && !isEnded
                && !hasLeft
                && !isPartitionComing) {
            sentIdle = true;

            head.idle();
            chain.flush();
        }
        if (partitions.partitionSet() == PartitionSet.FIXED
                && !sentFinalWatermark
                && !isEnded
                && !hasLeft
                && !isPartitionComing) {
            sentFinalWatermark = true;
            chain.finalWatermark();
            chain.flush();
        }
    }

    /**
     * Returns when the stage needs a step even if nothing arrives, or {@link Long#MAX_VALUE} while it is paused or has
     * no room.
     */
    public long wakeAt() {
        long earliest = !chain.isReady() || isPaused || isDraining ? Long.MAX_VALUE : brake.wakeAt(partitions.wakeAt());
        if (isClockRunning()) {
            for (var stamper : stampers) {
                earliest = Math.min(earliest, stamper.wakeAt());
            }
        }
        return earliest;
    }

    /** Pauses or resumes reading. Sources pause after the barrier of a snapshot that suspends the job. */
    public void setPaused(boolean paused) {
        isPaused = paused;
    }

    public boolean isPaused() {
        return isPaused;
    }

    /** Returns whether partitions are moving between the workers, so that some may be at none of them. */
    public boolean isMoving() {
        return isMoving;
    }

    /** Returns the highest timestamp that any of the stored positions has at a generator of this stage. */
    public OptionalLong latest(Vertex generator, Collection<Object> positions) {
        return times.latest(generator, positions);
    }

    /** Prepares the stage of a joining worker, and sends its marker. */
    public void join(Rescale rescale) {
        version = rescale.version();
        chain.sendMarker(rescale);
    }

    /** Switches to the assignment of a portion other than the last. Partitions stay where they are. */
    public void migrate(Rescale portion) {
        version = portion.version();
        broadcast(new Item.Marker(portion));
    }

    /**
     * Switches to the assignment of the last portion, and gives up the partitions that move to other workers.
     *
     * @param owners by partition, the worker that reads it once the rescale is committed
     */
    public void rescale(Rescale rescale, Map<String, Integer> owners) {
        version = rescale.version();
        isMoving = true;
        partitions.closeForgotten(); // they have no position at which another worker could resume
        chain.flush();
        isDraining = !chain.areSinksDrained();
        head.partitionEvent(new PartitionEvent.Restart());
        sentFinalWatermark = false;
        sentIdle = false;
        broadcast(new Item.Marker(rescale));
        await(owners); // before releasing any: a partition that arrives may be behind those that stay
        owners.forEach((name, owner) -> {
            if (owner != workerId) {
                partitions
                        .release(name)
                        .ifPresent(
                                position -> listener.partitionReleased(owner, plan.index(), version, name, position));
            }
        });
        if (!rescale.to().workers().contains(workerId)) {
            broadcast(new Item.Goodbye());
            hasLeft = true;
        }
    }

    /** Holds back the watermark for the partitions that this worker gains in a rescale. */
    public void await(Map<String, Integer> owners) {
        owners.forEach((name, owner) -> {
            if (owner == workerId && !partitions.has(name)) {
                head.partitionEvent(new PartitionEvent.Added(name));
                if (!received.containsKey(name)) {
                    awaited.add(name);
                }
            }
        });
    }

    /**
     * Accepts a partition from its previous reader. It is opened when the rescale is {@linkplain #committed committed}.
     */
    public void receive(String partition, long rescaleVersion, Object position) {
        if (rescaleVersion < version) {
            throw new InvariantViolation("worker " + workerId + " received partition \"" + partition + "\" of version "
                    + rescaleVersion + " after version " + version + " began");
        }
        awaited.remove(partition);
        received.put(partition, position);
    }

    @Override
    boolean hasRescaled(long toVersion) {
        return version >= toVersion && awaited.isEmpty() && !isDraining;
    }

    @Override
    boolean awaitsSinks() {
        isDraining = isDraining && !chain.areSinksDrained();
        return isDraining;
    }

    /** Returns whether partitions have arrived in the current rescale. */
    public boolean hasReceivedPartitions() {
        return !received.isEmpty();
    }

    /**
     * Opens the partitions that arrived in a rescale, which has been committed.
     *
     * @param isFinished returns whether a partition has been finished in the meantime
     */
    public void committed(Predicate<String> isFinished) {
        received.forEach((name, position) -> {
            if (isFinished.test(name)) {
                partitions.keep(name, position);
                head.partitionEvent(new PartitionEvent.Removed(name));
            } else {
                open(name, Optional.of(position));
                if (partitions.isDeselected(name)) {
                    head.partitionEvent(new PartitionEvent.Removed(name));
                }
            }
        });
        received.clear();
        isMoving = false;
    }

    /** Ends the input, because all partitions of the source are finished at all workers. */
    public void end() {
        if (!isEnded && !hasLeft) {
            partitions.closeForgotten();
            isEnded = true;
            if (!sentFinalWatermark) {
                chain.finalWatermark();
            }
            head.end();
        }
    }

    @Override
    public String toString() {
        return super.toString() + (received.isEmpty() ? "" : " awaits " + received.keySet());
    }
}
