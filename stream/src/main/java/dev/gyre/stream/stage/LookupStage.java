package dev.gyre.stream.stage;

import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.operator.AsyncLookup;
import dev.gyre.stream.operator.ExchangeOutlet;
import dev.gyre.stream.operator.PartitionEvent;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The stage of an {@link AsyncLookup}, which has an exchange before it and another after it. The second one leads to the
 * same worker, since the records keep their hashes. It gives the operators that follow one watermark at all workers,
 * although each worker's lookup holds back its own.
 *
 * <p><b>Backpressure.</b> The stage takes every record into the lookup's state at once, so no barrier or marker waits
 * here for an answer. It slows its senders by withholding the credit for the records that exceed the limit of calls.
 *
 * <p><b>Rescales.</b> A key group may bring unanswered records that are older than this worker's watermark. The stage
 * therefore revokes its watermark at a marker, and announces none until all groups have arrived. For the same reason it
 * ends only when the lookups of all workers have run empty: an end cannot be revoked.
 */
public final class LookupStage extends ExchangeStage {
    /** Each sender may have records for this many rounds of calls in flight, so that calls never wait for credit. */
    private static final long ROUNDS_IN_FLIGHT = 2;

    private final AsyncLookup lookup;
    private final StageListener listener;
    private final BufferDebloater window;

    /** The records for which no credit has been granted yet, oldest first. The senders' windows bound them. */
    private final ArrayDeque<Debt> debts = new ArrayDeque<>();

    private int owed;
    private int maxResults = ExchangeOutlet.INITIAL_CREDIT;

    /** Whether a key group has arrived before the marker. Until then, its results would go to its old owner. */
    private boolean awaitsMarker;

    private boolean hasInputEnded;
    private long lastBarrier;
    private long pausingBarrier = Long.MAX_VALUE;

    private record Debt(int sender, int records) {}

    /** Creates the stage of a chain that {@linkplain #isLookup begins with a lookup}. */
    public LookupStage(
            Plan.StagePlan plan,
            int workerId,
            List<Integer> workers,
            OperatorChain chain,
            StageListener listener,
            Runnable wakeUp) {
        super(plan, workerId, workers, chain, listener);
        this.lookup = (AsyncLookup) head;
        this.listener = listener;
        this.window = BufferDebloater.fixed(ROUNDS_IN_FLIGHT * lookup.maxCalls());
        lookup.setWakeUp(wakeUp);
    }

    /** Returns whether {@code chain} needs a stage of this class. */
    public static boolean isLookup(OperatorChain chain) {
        return chain.heads().getFirst() instanceof AsyncLookup;
    }

    /** Returns whether so many records wait that a host, which grants no credit, must hold back further ones. */
    public boolean isBacklogged() {
        return lookup.queued() > ROUNDS_IN_FLIGHT * lookup.maxCalls();
    }

    /** Returns whether the input has ended, and the output has not. */
    public boolean isDraining() {
        return hasInputEnded && !isEnded;
    }

    @Override
    public boolean processNext(LongSupplier clock) {
        boolean hadItem = super.processNext(clock);
        if (isPaused() || isEnded) {
            return hadItem;
        }
        long before = clock.getAsLong();
        try {
            if (!advance(before)) {
                return hadItem;
            }
        } catch (Exception | Error e) {
            throw failure(e);
        }
        busyNanos += clock.getAsLong() - before;
        hasUnflushed = true;
        return true;
    }

    private boolean advance(long nowNanos) {
        boolean madeProgress = lookup.call(nowNanos);
        int results = awaitsMarker ? 0 : lookup.emit(maxResults);
        if (results > 0) {
            maxResults = chain.maxRecordsAfter(results);
        }
        grantCredit(owed - Math.max(0, lookup.queued() - lookup.maxCalls()));
        return (!isMoving() && forwardTime()) || madeProgress || results > 0;
    }

    private boolean forwardTime() {
        if (lookup.forwardTime()) {
            if (intake().frontier() == Long.MAX_VALUE) {
                chain.flush(); // an outlet sends only the latest of its watermarks, and the last regular one is stored
            }
            return true;
        }
        if (hasInputEnded && lookup.queued() == 0 && head.downstreamWatermark() == Long.MAX_VALUE) {
            lookup.forwardEnd();
            isEnded = true;
        }
        return isEnded;
    }

    /** Returns whether the stage has sent a marker, and may still receive key groups that belong to it. */
    private boolean isMoving() {
        return version > intake().version();
    }

    private boolean isPaused() {
        return lastBarrier >= pausingBarrier;
    }

    @Override
    public void pauseAfter(long snapshot) {
        pausingBarrier = snapshot;
    }

    @Override
    public long wakeAt() {
        return chain.isReady() && !isPaused() && !isEnded ? lookup.wakeAt() : Long.MAX_VALUE;
    }

    @Override
    void recordsProcessed(int count) {
        debts.add(new Debt(intake().sender(), count));
        owed += count;
    }

    private void grantCredit(int records) {
        for (int left = records; left > 0; ) {
            var oldest = debts.remove();
            int part = Math.min(left, oldest.records);
            if (part < oldest.records) {
                debts.addFirst(new Debt(oldest.sender, oldest.records - part));
            }
            settle(new Debt(oldest.sender, part));
            left -= part;
        }
    }

    private void settle(Debt debt) {
        owed -= debt.records;
        listener.recordsProcessed(firstEdge(), debt.sender, debt.records, window);
    }

    @Override
    void passBarrier(Item.Barrier barrier) {
        lastBarrier = barrier.snapshot();
        super.passBarrier(barrier);
    }

    @Override
    void passMarker(Item.Marker marker, LongSupplier clock) {
        chain.flush();
        head.partitionEvent(new PartitionEvent.Restart());
        super.passMarker(marker, clock);
        lookup.dropReleased();
        awaitsMarker = false;
        settleWithLeavers(marker.rescale());
    }

    /** Grants the credit that could not be sent any more after the rescale. */
    private void settleWithLeavers(Rescale rescale) {
        var staying = rescale.to().workers();
        for (int left = debts.size(); left > 0; left--) {
            var debt = debts.remove();
            if (staying.contains(workerId) && staying.contains(debt.sender)) {
                debts.add(debt);
            } else {
                settle(debt);
            }
        }
    }

    @Override
    public void adopt(int group, List<Optional<Object>> states) {
        awaitsMarker |= !isMoving();
        super.adopt(group, states);
    }

    @Override
    void endInput() {
        hasInputEnded = true;
    }

    @Override
    public String toString() {
        return super.toString() + " with " + lookup.queued() + " unanswered";
    }
}
