package dev.gyre.stream.table;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.EventTime;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.Retention;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.process.BuiltInFunction;
import dev.gyre.stream.process.OperatorContext;
import dev.gyre.stream.process.SilentChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Gives another function's state a time to live. When a key has had no record for that long, all its state is removed,
 * and its row is deleted if it has one.
 *
 * <p>Each key has one timer, which is not moved for each record. When it fires, it either expires the key or is set again.
 * It waits for the watermark, whereas a record may be released ahead of that. Such a record first expires its own key if
 * that is due, so the changes of a key are the same in either case.
 */
public record Retained<K, T, O>(ProcessFunction<K, T, O> function, Retention retention)
        implements ProcessFunction<K, T, O>, BuiltInFunction {
    private static final StateSpec<State<Long>> LAST_RECORD = StateSpec.value("last record");
    private static final StateSpec<State<Long>> TIMER = StateSpec.value("next check");

    /** The states that a function discards if it has lost its retention. */
    static final List<StateSpec<?>> DROPPED =
            List.of(StateSpec.dropped(LAST_RECORD.name()), StateSpec.dropped(TIMER.name()));

    /** Returns the states of a function that can have a retention, followed by {@link #DROPPED}. */
    static List<StateSpec<?>> orDropped(StateSpec<?>... states) {
        var all = new ArrayList<>(List.of(states));
        all.addAll(DROPPED);
        return all;
    }

    /** Returns a deletion in the form in which an operator emits it on expiry. */
    static Object expiry(Object row, Retention retention) {
        return retention.isSilent() ? new SilentChange(Change.delete(row)) : Change.delete(row);
    }

    private List<StateSpec<?>> ownStates() {
        return function.states().stream()
                .filter(spec -> spec.kind() != StateSpec.Kind.DROPPED)
                .toList();
    }

    @Override
    public List<StateSpec<?>> states() {
        var all = new ArrayList<>(ownStates());
        all.addAll(List.of(LAST_RECORD, TIMER));
        return all;
    }

    private long expiryAfter(long time) {
        return EventTime.plus(time, EventTime.nanos(retention.timeToLive()));
    }

    @Override
    public void onRecord(T record, ProcessContext<K, O> context) {
        onRecords(List.of(record), context);
    }

    @Override
    public void onRecords(List<T> records, ProcessContext<K, O> context) {
        var operator = OperatorContext.of(context);
        var lastRecord = context.state(LAST_RECORD);
        long time = context.time();
        var last = lastRecord.get();
        if (last.isPresent() && expiryAfter(last.get()) < time) {
            expire(Math.max(expiryAfter(last.get()), operator.earliestOutputTime()), context);
            last = Optional.empty();
        }
        if (last.isEmpty() && expiryAfter(time) <= operator.inputWatermark()) {
            records.forEach(record -> operator.late(0, record));
            return;
        }
        function.onRecords(records, context);
        last = last.filter(
                previous -> previous <= time || operator.isPlausible(previous)); // or the key would never expire
        if (last.isEmpty()) {
            checkBy(expiryAfter(time), context);
        }
        lastRecord.set(Math.max(time, last.orElse(time)));
    }

    /** Makes the key's timer fire at {@code time} or before. */
    private static void checkBy(long time, ProcessContext<?, ?> context) {
        var timer = context.state(TIMER);
        var old = timer.get();
        if (old.isEmpty() || time < old.get()) {
            old.ifPresent(context::cancelTimer);
            context.setTimer(time);
            timer.set(time);
        }
    }

    @Override
    public void onTimer(long time, ProcessContext<K, O> context) {
        var operator = OperatorContext.of(context);
        var timer = context.state(TIMER);
        if (!timer.get().equals(Optional.of(time))) {
            return; // it was set before the function had a retention, or has been replaced while it was postponed
        }
        if (operator.isAheadOfWatermark()) {
            operator.postponeTimer();
            return;
        }
        timer.clear();
        context.state(LAST_RECORD).get().map(this::expiryAfter).ifPresent(expiry -> {
            if (expiry <= time) {
                expire(Math.max(time, operator.earliestOutputTime()), context);
            } else {
                checkBy(expiry, context);
            }
        });
    }

    private void expire(long time, ProcessContext<K, O> context) {
        if (function instanceof TableFunction) {
            Rows.state(context)
                    .get()
                    .ifPresent(row -> OperatorContext.of(context).emitIndependent(expiry(row, retention), time));
        }
        context.state(LAST_RECORD).clear();
        for (var spec : ownStates()) {
            var state = context.state(spec);
            if (state instanceof MapState<?, ?> map) {
                map.clear();
            } else {
                ((State<?>) state).clear();
            }
        }
    }

    @Override
    public Optional<Duration> retentionOfKeys() {
        return Optional.of(retention.timeToLive());
    }

    /** Starts the time to live of a key that was stored without one, and applies a time that has become shorter. */
    @Override
    public void onRestored(ProcessContext<?, ?> context) {
        var lastRecord = context.state(LAST_RECORD);
        long last = lastRecord.get().orElseGet(() -> {
            lastRecord.set(context.time());
            return context.time();
        });
        checkBy(expiryAfter(last), context);
    }

    @Override
    public boolean admit(int side, Object record, Entrance entrance) {
        return !(function instanceof BuiltInFunction own) || own.admit(side, record, entrance);
    }

    @Override
    public List<StateSpec<?>> rowStates() {
        return function instanceof BuiltInFunction own ? own.rowStates() : List.of();
    }

    @Override
    public boolean firesTimersAtEnd() {
        return false;
    }
}
