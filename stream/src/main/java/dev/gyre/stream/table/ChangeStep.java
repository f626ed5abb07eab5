package dev.gyre.stream.table;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.operator.Operator;
import dev.gyre.stream.operator.RecordFailure;
import dev.gyre.stream.process.SilentChange;
import java.util.function.Consumer;

/**
 * The operator for a step on the changes of a table that keeps no state, such as a filter. The results of a
 * {@link SilentChange} are wrapped in turn.
 */
public final class ChangeStep extends Operator implements Consumer<Object> {
    private final Step<Object, Object> step;
    private Object key = NO_KEY;
    private int hash;
    private long time;
    private boolean isSilent;
    private long emitted;

    /** A function that emits any number of values for a change. */
    @FunctionalInterface
    public interface Step<K, V> {
        void apply(K key, Change<V> change, Consumer<Object> out);
    }

    public ChangeStep(Step<Object, Object> step, Operator next) {
        super(next);
        this.step = step;
    }

    @Override
    @SuppressWarnings("unchecked") // the records are the changes of a table
    public void record(Object recordKey, int recordHash, Object value, long recordTime) {
        key = recordKey;
        hash = recordHash;
        time = recordTime;
        isSilent = value instanceof SilentChange;
        var change = (Change<Object>) SilentChange.unwrap(value);
        try {
            step.apply(key, change, this);
        } catch (Exception | Error e) {
            throw RecordFailure.of(this, new Keyed<>(key, change), e, false);
        }
    }

    @Override
    public void accept(Object result) {
        emitted++;
        next.record(key, hash, isSilent ? new SilentChange(result) : result, time);
    }

    @Override
    public long recordsOut(long recordsIn) {
        return emitted;
    }
}
