package dev.gyre.stream.operator;

import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.exchange.Batch;
import dev.gyre.stream.operator.WaitingInputs.Input;
import dev.gyre.stream.state.KeyMove;

/**
 * The operator that keeps the keyed records in its state until a broadcast is complete, and lets later ones pass.
 *
 * <p>Completion arrives as the stage's first watermark. The broadcast sends only the final one, and the keyed input counts
 * as having sent {@link #OPENING}, even if it has no timestamps. The stage finishes a watermark before it takes a barrier or
 * a marker, so at those the gates of all workers are either closed, or open and empty.
 */
public final class BroadcastGate extends KeyedStateOperator<WaitingInputs> {
    /** The earliest watermark. It says nothing about the records, and is not passed on. */
    public static final long OPENING = NO_TIME + 1;

    private boolean isOpen;

    /** The key groups below this one have been emptied. */
    private int emptiedGroups;

    private long released;
    private long held;

    public BroadcastGate(String name, int groups, Operator next) {
        super(name, groups, next);
    }

    /** Returns the operator that gets the records. */
    public Operator guarded() {
        return next;
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        if (!isOpen) {
            held++;
            writableState(key, hash).inputs.add(new Input(key, hash, value, time));
            return;
        }
        if (awaitsKeyCheck()) {
            var unused = writableState(key, hash);
        }
        next.record(key, hash, value, time);
    }

    @Override
    public void prefetch(Batch batch, int from, int to) {
        if (isOpen) {
            next.prefetch(batch, from, to);
        }
    }

    @Override
    public boolean approachWatermark(long time) {
        return releaseSome() || (time > OPENING && next.approachWatermark(time));
    }

    @Override
    public void watermark(long time) {
        while (releaseSome()) {
            // The stage has usually done this in portions.
        }
        if (time > OPENING) {
            next.watermark(time);
        }
    }

    /** Passes on a batch of the waiting records, and returns whether there were any. */
    private boolean releaseSome() {
        for (; emptiedGroups < groupCount(); emptiedGroups++) {
            var group = owned(emptiedGroups);
            if (group != null && !group.isEmpty()) {
                var first = group.inputs.getFirst();
                var inputs = writableState(first.key(), first.hash()).inputs;
                for (int i = 0; i < Batch.CAPACITY && !inputs.isEmpty(); i++) {
                    release(inputs.remove());
                }
                next.endBatch();
                return true;
            }
        }
        isOpen = true;
        return false;
    }

    private void release(Input input) {
        released++;
        try {
            next.record(input.key(), input.hash(), input.value(), input.time());
        } catch (RuntimeException e) {
            throw RecordFailure.of(next, input.value(), e);
        }
    }

    @Override
    public boolean usesEventTime() {
        return true;
    }

    @Override
    protected WaitingInputs create() {
        return new WaitingInputs();
    }

    @Override
    public WaitingInputs read(ValueReader in) {
        return WaitingInputs.read(in);
    }

    @Override
    protected void moveKeys(WaitingInputs from, KeyMove<WaitingInputs> move) {
        for (var input : from.inputs) {
            var destination = move.destination(input.hash());
            if (destination != null) {
                destination.inputs.add(input);
            }
        }
    }

    @Override
    public long recordsOut(long recordsIn) {
        return recordsIn - held + released;
    }
}
