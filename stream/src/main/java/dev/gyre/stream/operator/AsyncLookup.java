package dev.gyre.stream.operator;

import dev.gyre.stream.api.AsyncOptions;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.operator.OutstandingCalls.Call;
import dev.gyre.stream.operator.WaitingInputs.Input;
import dev.gyre.stream.state.KeyMove;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The operator of {@code mapAsync}, which calls a function for each record and emits the answers, in the order of the records unless its options say otherwise. It is alone in its stage, which drives it: records and events only enter a queue, and the methods of this class
 * make the calls and pass the results on.
 *
 * <p><b>State.</b> A record is keyed state until its result has been emitted. Snapshots and rescales thus need not wait for
 * answers, and whichever worker gets the key group makes the call again. Such records go to the front of the queue,
 * because they precede all others of their key group.
 *
 * <p><b>Watermarks.</b> The output's watermark is the one that preceded the first record of the queue. It is unknown for a
 * record from a snapshot or another worker, so the watermark stands still until all those have been answered.
 */
public final class AsyncLookup extends KeyedStateOperator<WaitingInputs> {
    private final Settings settings;
    private final OutstandingCalls calls;

    /** The calls whose results have not been emitted. The stage bounds their number by withholding credit. */
    private final LinkedHashSet<Call> queue = new LinkedHashSet<>();

    /** The last watermark of the input other than the final one. */
    private long inputWatermark = NO_TIME;

    private boolean hasFinalWatermark;
    private boolean isInputIdle;
    private long forwarded = NO_TIME;
    private boolean isIdleSent;
    private long emitted;

    /**
     * The settings of a lookup.
     *
     * @param skipsFailures whether failed records are passed to a {@link FailedRecordSkipper.JoinFilter} instead of
     *     failing the job
     */
    public record Settings(String name, AsyncOptions options, boolean skipsFailures) {}

    public AsyncLookup(Settings settings, int groups, Function<Object, CompletionStage<?>> function, Operator next) {
        super(settings.name, groups, next);
        this.settings = settings;
        this.calls = new OutstandingCalls(function, settings);
    }

    public int maxCalls() {
        return settings.options.maxCalls();
    }

    /** Sets the trigger that is run, on any thread, when an answer has come. */
    public void setWakeUp(Runnable trigger) {
        calls.setWakeUp(trigger);
    }

    /** Returns the number of records whose results have not been emitted. */
    public int queued() {
        return queue.size();
    }

    @Override
    public void record(Object key, int hash, Object value, long time) {
        var input = new Input(key, hash, Objects.requireNonNull(value, "a record must not be null"), time);
        writableState(key, hash).inputs.add(input);
        enqueue(new Call(input, inputWatermark));
        endIdleness();
    }

    private void endIdleness() {
        isInputIdle = false;
        if (isIdleSent) {
            isIdleSent = false;
            next.partitionEvent(new PartitionEvent.Active());
        }
    }

    private void enqueue(Call call) {
        queue.addLast(call);
        calls.addLast(call);
    }

    /** Collects answers, times calls out and starts new ones. Returns whether there were any. */
    public boolean call(long nowNanos) {
        return calls.advance(nowNanos);
    }

    /** Returns when {@link #call} is due even without an answer, or {@link Long#MAX_VALUE} for never. */
    public long wakeAt() {
        return calls.wakeAt();
    }

    /** Emits up to {@code max} results that are next in order, and returns their number. */
    public int emit(int max) {
        int count = 0;
        for (var call = nextResult(); call != null; call = ++count < max ? nextResult() : null) {
            var input = call.input;
            var output = outputOf(call);
            queue.remove(call);
            writableState(input.key(), input.hash()).remove(input);
            next.record(input.key(), input.hash(), output, input.time());
        }
        if (count > 0) {
            emitted += count;
            next.endBatch();
        }
        return count;
    }

    /** Returns the call whose result may be emitted next, or null if there is none. */
    private @Nullable Call nextResult() {
        if (settings.options.isOrdered()) {
            return !queue.isEmpty() && queue.getFirst().hasOutcome() ? queue.getFirst() : null;
        }
        var call = calls.pollFinished();
        while (call != null && !queue.contains(call)) { // its key group has been released
            call = calls.pollFinished();
        }
        return call;
    }

    private Object outputOf(Call call) {
        if (call.failure == null) {
            return Objects.requireNonNull(call.result);
        }
        if (!settings.skipsFailures || FailedRecordSkipper.isFatal(call.failure)) {
            throw RecordFailure.of(this, call.input.value(), call.failure);
        }
        return FailedRecordSkipper.failed(call.input.value(), call.failure);
    }

    /**
     * Forwards the next watermark or the idle signal, if no queued record precedes it, and returns whether it did. The
     * final watermark takes a call of its own, so that the stage can first send the last regular one.
     */
    public boolean forwardTime() {
        long regular = queue.isEmpty() ? inputWatermark : queue.getFirst().watermarkBefore;
        long time = regular <= forwarded && queue.isEmpty() && hasFinalWatermark ? Long.MAX_VALUE : regular;
        if (time > forwarded) {
            forwarded = time;
            isIdleSent = false;
            next.watermark(time);
            return true;
        }
        if (isInputIdle && queue.isEmpty() && !isIdleSent) {
            isIdleSent = true;
            next.idle();
            return true;
        }
        return false;
    }

    /** Passes on the end of the input. */
    public void forwardEnd() {
        next.end();
    }

    @Override
    public void watermark(long time) {
        isInputIdle = false;
        hasFinalWatermark |= time == Long.MAX_VALUE;
        inputWatermark = time == Long.MAX_VALUE ? inputWatermark : time;
    }

    @Override
    public boolean approachWatermark(long time) {
        return false;
    }

    @Override
    public void idle() {
        isInputIdle = true;
    }

    @Override
    public void partitionEvent(PartitionEvent event) {
        if (event instanceof PartitionEvent.Restart) {
            forwarded = NO_TIME;
            isIdleSent = false;
            next.partitionEvent(event);
        } else if (event instanceof PartitionEvent.Active) {
            endIdleness();
        }
    }

    @Override
    public void endBatch() {}

    @Override
    public void end() {}

    @Override
    protected WaitingInputs create() {
        return new WaitingInputs();
    }

    @Override
    public WaitingInputs read(ValueReader in) {
        return WaitingInputs.read(in);
    }

    @Override
    protected void opened(int group, WaitingInputs state) {
        for (var input : state.inputs.reversed()) {
            var call = new Call(input, NO_TIME);
            queue.addFirst(call);
            calls.addFirst(call);
        }
    }

    @Override
    protected void moveKeys(WaitingInputs from, KeyMove<WaitingInputs> move) {
        for (var input : from.inputs) {
            var destination = move.destination(input.hash());
            if (destination != null) {
                destination.inputs.add(input);
                enqueue(new Call(input, NO_TIME));
            }
        }
    }

    /** Forgets the records of the key groups that have been released. */
    public void dropReleased() {
        Predicate<Call> isReleased = call -> !owns(call.input.hash());
        queue.removeIf(isReleased);
        calls.dropIf(isReleased);
    }

    @Override
    public long recordsOut(long recordsIn) {
        return emitted;
    }

    @Override
    public long currentWatermark(long watermarkOfInput) {
        return forwarded;
    }
}
