package dev.gyre.stream.stage;

import dev.gyre.core.InvariantViolation;
import dev.gyre.core.types.ValueWeight;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.exchange.Intake;
import dev.gyre.stream.exchange.IntakeKind;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.graph.Broadcasts;
import dev.gyre.stream.graph.EventTimeChecks;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.operator.BatchLoop;
import dev.gyre.stream.operator.BroadcastMode;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.operator.PartitionEvent;
import dev.gyre.stream.operator.SpecialisedClass;
import dev.gyre.stream.state.CollisionWarning;
import dev.gyre.stream.state.NonInlinedCall;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A stage that receives items from other stages. Its {@link Intake} merges the channels of all senders, aligning
 * barriers and watermarks, and feeds the operator chain.
 *
 * <p>The stage takes an item only while every outlet has credit and every sink is ready, which propagates backpressure.
 * In a rescale it hands over the key groups that it loses, and adopts those that it gains.
 *
 * <p>If all sources upstream have an idle timeout and are idle, a {@link SilenceClock} fires the stage's timers.
 */
public sealed class ExchangeStage extends Stage permits LookupStage {
    /** The time after which the processing of a watermark is continued in a later call. */
    private static final long WATERMARK_NANOS = 5_000_000;

    /** The most records to process at a time while each may have a key group written. */
    private static final int RECORDS_WHILE_WRITING = 16;

    private final Intake intake;
    private final BatchLoop[] feeders;
    private final StageListener listener;
    private final SilenceClock silence;
    private final BufferDebloater debloater = new BufferDebloater();

    final KeySampler keySampler = new KeySampler();

    /** The input whose records have no keys to sample, or -1. */
    private final int broadcastInput;
    /** The most records to process at a time, given how many the chain emits for each. */
    private int maxRecords = Batch.CAPACITY;

    /** A partly processed batch, which is finished before any other item is taken. */
    private @Nullable Batch currentBatch;

    private int offset;

    /** A partly processed watermark, which is finished before any other item is taken. */
    private Item.@Nullable Epoch currentWatermark;

    /** A marker that waits until the sinks have written their records, which those of a key's next owner must not overtake. */
    private Item.@Nullable Marker heldMarker;

    /** Whether the chain has been told that the input is idle, and not yet that it is active again. */
    private boolean isIdle;

    private boolean isLeaving;
    private long handOverNanos;
    private long recordsIn;
    private long lastBarrier;

    /**
     * Creates the stage.
     *
     * @param workers the workers that send to it; ignored if it receives only from its own worker
     */
    public ExchangeStage(
            Plan.StagePlan plan, int workerId, List<Integer> workers, OperatorChain chain, StageListener listener) {
        super(plan, workerId, chain);
        var inputs = plan.root().inputs();
        var senders = plan.kind() == IntakeKind.LOCAL ? List.of(workerId) : workers;
        // Credit is granted when records have been processed, not when the intake hands them out.
        this.intake = new Intake(workerId, inputs.size(), senders, plan.kind(), (edge, sender, records) -> {});
        this.listener = listener;
        this.silence = new SilenceClock(EventTimeChecks.hasIdleTimeouts(plan.root()) ? chain.idleTimers() : List.of());
        this.feeders = new BatchLoop[inputs.size()];
        for (int i = 0; i < feeders.length; i++) {
            var port = chain.heads().get(Math.min(i, chain.heads().size() - 1));
            feeders[i] = (BatchLoop) SpecialisedClass.of(BatchLoop.Loop.class).create(Void.class, port);
            if (!EventTimeChecks.isLateStream(inputs.get(i))) {
                intake.goTogether(i);
            }
        }
        this.broadcastInput = Broadcasts.modeOf(plan.root()).isPresent() ? Broadcasts.UPDATES : -1;
        if (Broadcasts.modeOf(plan.root()).equals(Optional.of(BroadcastMode.ON_ARRIVAL))) {
            intake.assumeWatermark(Broadcasts.UPDATES, Long.MAX_VALUE);
        } else if (chain.hasBroadcastGate()) {
            intake.assumeWatermark(Broadcasts.RECORDS, BroadcastMode.OPENING);
        }
    }

    /**
     * Starts from the watermark of a snapshot. It does not open the gate of a broadcast, whose sources may have been
     * reopened since: each generation waits for their end.
     */
    public void restoreWatermark(long time) {
        if (chain.hasBroadcastGate()) {
            intake.restore(Broadcasts.RECORDS, time);
        } else {
            intake.restore(time);
        }
    }

    /** Returns the number in the plan of the edge that leads to this stage's first input. */
    public int firstEdge() {
        return plan.firstEdge();
    }

    /** Takes the size of a record from a batch that has arrived, and returns the largest window for such records. */
    public int weigh(Batch batch) {
        try {
            debloater.weigh(ValueWeight.closely(batch.values[batch.size() - 1]));
        } catch (RuntimeException e) {
            // An accessor or a collection of the application has thrown. If that matters, the operator that uses it
            // reports it.
        }
        return debloater.maxWindowBySize();
    }

    public Intake intake() {
        return intake;
    }

    /**
     * Returns the stage's watermark. A stage with only local inputs knows nothing of other workers, so it returns that
     * of the next exchange downstream.
     */
    public long reached() {
        return plan.kind() == IntakeKind.LOCAL ? head.downstreamWatermark() : intake.frontier();
    }

    /**
     * Returns the highest watermark of this stage or any behind it, apart from the final one. A local union starts anew in a rescale,
     * because its former watermark says nothing about the partitions that the worker gains.
     */
    public long highestReached() {
        boolean isRunningUnion = plan.kind() == IntakeKind.LOCAL && intake.frontier() < Long.MAX_VALUE;
        long own = isRunningUnion ? intake.frontier() : intake.frontierBeforeEnd();
        return Math.max(own, head.highestDownstream());
    }

    @Override
    long recordsIn() {
        return recordsIn;
    }

    @Override
    long inputWatermark() {
        return intake.frontier();
    }

    /** Returns the records that this stage has received, or 0 once the barrier of a snapshot has passed it. */
    long recordsBeforeBarrier(long snapshot) {
        return lastBarrier < snapshot ? recordsIn : 0;
    }

    /** Prepares the stage of a joining worker. The worker sends the marker itself, before any other item. */
    public void join(Rescale rescale) {
        version = rescale.version();
        intake.join(rescale);
    }

    @Override
    boolean hasRescaled(long toVersion) {
        return version >= toVersion && intake.version() >= toVersion && !intake.isRescaling();
    }

    /** Returns and resets the time spent handing over state. */
    long takeHandOverNanos() {
        long nanos = handOverNanos;
        handOverNanos = 0;
        return nanos;
    }

    /** Processes one item or a part of one, if there is one and the chain has room. Returns whether it did. */
    public boolean step(LongSupplier clock) {
        backpressured.set(!chain.isReady(), clock);
        return !backpressured.holds() && NonInlinedCall.get(() -> processNext(clock));
    }

    @Override
    boolean awaitsSinks() {
        return heldMarker != null;
    }

    /** Trims the caches of state on disk. This visits every key group, so it is not for state on the heap. */
    public void trimCaches() {
        try {
            chain.keyedOperators().forEach(KeyedStateOperator::trimCaches);
        } catch (Exception | Error e) {
            throw failure(e);
        }
    }

    /** Processes one item or a part of one, whether or not the chain has room. Returns false if there is none. */
    public boolean processNext(LongSupplier clock) {
        var item = currentBatch != null
                ? currentBatch
                : currentWatermark != null ? currentWatermark : heldMarker != null ? heldMarker : intake.poll();
        if (item instanceof Item.Marker marker) {
            heldMarker = chain.areSinksDrained() ? null : marker;
            if (heldMarker != null) {
                return false;
            }
        }
        // An outage ends a silence without a record or a higher watermark, and later stages have to know as well.
        boolean wakes = isIdle && (intake.isActive() || item instanceof Batch || item instanceof Item.Epoch);
        if (item == null && !wakes && !areTimersDue(clock)) {
            debloater.idle();
            return false;
        }
        long before = clock.getAsLong();
        try {
            if (wakes) {
                isIdle = false;
                NonInlinedCall.run(() -> head.partitionEvent(new PartitionEvent.Active()));
            } else if (item == null) {
                NonInlinedCall.run(() -> fireTimers(before));
            }
            if (item instanceof Batch records) {
                process(records, before, clock);
            } else if (item != null) {
                NonInlinedCall.run(() -> process(item, clock));
            }
        } catch (Exception | Error e) {
            throw failure(e);
        }
        busyNanos += clock.getAsLong() - before;
        hasUnflushed = true;
        return true;
    }

    /** Returns when the stage needs a step even if nothing arrives, or {@link Long#MAX_VALUE} if it does not. */
    public long wakeAt() {
        return timersDueAt();
    }

    /** Attributes a failure to an operator of this stage, unless it is a broken invariant. */
    final RuntimeException failure(Throwable thrown) {
        return thrown instanceof InvariantViolation violation ? violation : chain.failure(name(), thrown);
    }

    private long timersDueAt() {
        long due = silence.dueNanos();
        boolean isSilent = due < Long.MAX_VALUE && intake.isIdle() && !intake.isRescaling() && !isEnded && !isLeaving;
        return isSilent && chain.isReady() ? due : Long.MAX_VALUE;
    }

    private boolean areTimersDue(LongSupplier clock) {
        long due = timersDueAt();
        return due < Long.MAX_VALUE && due <= clock.getAsLong();
    }

    private void fireTimers(long nowNanos) {
        silence.fire(nowNanos);
        head.endBatch();
        head.idle(); // the receivers of any output have taken this stage for active
    }

    @Override
    void endStep(boolean flushes) {
        super.endStep(flushes);
        sayGoodbye();
    }

    private void process(Batch records, long before, LongSupplier clock) {
        int left = records.size() - offset;
        boolean isWriting = chain.mayWriteOnChange();
        int limit = isWriting ? Math.min(batchSize.size(), RECORDS_WHILE_WRITING) : batchSize.size();
        int count = Math.min(left, Math.min(maxRecords, limit));
        if (!keyedNames.isEmpty()) {
            CollisionWarning.setOperators(keyedNames);
            if (plan.kind() != IntakeKind.LOCAL && intake.edge() != broadcastInput) {
                keySampler.offer(records, offset, offset + count);
            }
        }
        recordsIn += count;
        NonInlinedCall.run(() -> feeders[intake.edge()].feed(records, offset, offset + count));
        long after = clock.getAsLong();
        if (!isWriting) { // that would say nothing about the records that follow
            batchSize.record(count, after - before);
        }
        debloater.record(count, before, after);
        maxRecords = chain.maxRecordsAfter(count);
        recordsProcessed(count);
        if (count < left) {
            currentBatch = records;
            offset += count;
        } else {
            currentBatch = null;
            offset = 0;
            head.endBatch();
        }
    }

    private void process(Item item, LongSupplier clock) {
        switch (item) {
            case Batch records -> throw new IllegalStateException("a batch of records was handled as a control item");
            case Item.Epoch watermark -> processWatermark(watermark, clock);
            case Item.Idle() -> {
                if (!isIdle) { // the senders follow a frontier one by one, and only the last of them moves the
                    // watermark
                    isIdle = true;
                    silence.start(clock.getAsLong());
                    head.idle();
                }
            }
            case Item.Barrier barrier -> {
                lastBarrier = barrier.snapshot();
                passBarrier(barrier);
            }
            case Item.Marker marker -> {
                if (marker.rescale().version() > version) {
                    passMarker(marker, clock);
                }
            }
            case Item.Suspend suspend -> broadcast(suspend);
            case Item.End() -> endInput();
            case Item.Goodbye() -> throw new IllegalStateException("a goodbye must not leave the intake");
        }
    }

    /** Grants credit for records of the current batch. */
    void recordsProcessed(int count) {
        listener.recordsProcessed(plan.firstEdge() + intake.edge(), intake.sender(), count, debloater);
    }

    void passBarrier(Item.Barrier barrier) {
        listener.barrierAligned(barrier.snapshot(), intake.frontierBeforeEnd(), chain);
        broadcast(barrier);
    }

    void passMarker(Item.Marker marker, LongSupplier clock) {
        if (plan.kind() == IntakeKind.LOCAL) {
            chain.flush();
            head.partitionEvent(new PartitionEvent.Restart());
        }
        broadcast(marker);
        long before = clock.getAsLong();
        handOver(marker.rescale());
        handOverNanos += clock.getAsLong() - before;
    }

    void endInput() {
        head.end();
        isEnded = true;
    }

    /**
     * Stops the output that needs no input once the barrier of {@code snapshot} has passed, because that snapshot suspends
     * the job. {@link Long#MAX_VALUE} resumes it.
     */
    public void pauseAfter(long snapshot) {}

    /**
     * Processes a watermark or a part of it. A window may fire for millions of keys, and the node must not miss its
     * heartbeats meanwhile.
     */
    private void processWatermark(Item.Epoch watermark, LongSupplier clock) {
        long time = watermark.time();
        if (currentWatermark == null && time == Long.MAX_VALUE) {
            chain.lastRegularWatermark();
        }
        currentWatermark = watermark;
        long begin = clock.getAsLong();
        while (head.approachWatermark(time)) {
            if (clock.getAsLong() - begin > WATERMARK_NANOS) {
                return;
            }
        }
        currentWatermark = null;
        head.watermark(time);
    }

    private void handOver(Rescale rescale) {
        version = rescale.version();
        isLeaving = !rescale.to().workers().contains(workerId);
        if (plan.kind() == IntakeKind.LOCAL || !rescale.from().workers().contains(workerId)) {
            return;
        }
        var joiners = new TreeSet<>(rescale.to().workers());
        rescale.from().workers().forEach(joiners::remove);
        for (int group = 0; group < rescale.to().groups(); group++) {
            if (rescale.moves(group) && rescale.from().owner(group) == workerId) {
                release(group, rescale, joiners.remove(rescale.to().owner(group)));
            }
        }
        for (int worker : rescale.to().workers()) {
            if (worker != workerId) {
                listener.handOverFinished(worker, plan.index(), version, intake.frontier());
            }
        }
    }

    private void release(int group, Rescale rescale, boolean isFirstForJoiner) {
        var states = new ArrayList<Optional<Object>>();
        chain.keyedOperators().forEach(operator -> states.add(operator.handOver(group, isFirstForJoiner)));
        if (states.stream().anyMatch(Optional::isPresent)) {
            listener.keyGroupReleased(rescale.to().owner(group), plan.index(), version, group, states);
        }
    }

    /** Takes over a key group from its previous owner, with the state of each keyed operator in order. */
    public void adopt(int group, List<Optional<Object>> states) {
        for (int i = 0; i < chain.keyedOperators().size(); i++) {
            adopt(chain.keyedOperators().get(i), group, states.get(i));
        }
        chain.movedIn(group);
        intake.arrived(group);
        silence.timersChanged();
    }

    private static void adopt(KeyedStateOperator<?> operator, int group, Optional<Object> state) {
        if (state.isPresent()) {
            operator.adopt(group, state.get());
        } else {
            operator.open(group);
        }
    }

    /** Records that {@code worker} has handed over all its key groups. Those for which no state arrived start empty. */
    public void handedOver(int worker, long rescaleVersion, long watermark) {
        for (int group : intake.handedOver(worker, rescaleVersion, watermark)) {
            chain.keyedOperators().forEach(operator -> operator.open(group));
            chain.movedIn(group);
        }
    }

    /** Sends a goodbye after the last item, once a leaving worker's stage has no more input. */
    private void sayGoodbye() {
        boolean hasNoInput = plan.kind() == IntakeKind.LOCAL ? intake.isDeserted() : isLeaving;
        if (hasNoInput && !hasLeft) {
            hasLeft = true;
            broadcast(new Item.Goodbye());
        }
    }

    @Override
    public String toString() {
        return super.toString() + " takes " + intake;
    }
}
