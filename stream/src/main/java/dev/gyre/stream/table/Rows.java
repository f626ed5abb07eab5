package dev.gyre.stream.table;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.process.BuiltInFunction;
import dev.gyre.stream.process.OperatorContext;
import java.util.Objects;
import java.util.Optional;

/** The current row of each key of a table, and the changes that are emitted when it is replaced. */
final class Rows {
    /** The state that holds the row. Queries of committed state know it by this name. */
    static final StateSpec<State<Object>> ROW = StateSpec.value("row");

    private Rows() {}

    /** Returns the row of the current key. */
    static <V> Optional<V> current(ProcessContext<?, Change<V>> context) {
        return Rows.<V>state(context).get();
    }

    /** Replaces or deletes the row of the current key, and emits the change unless the row stays the same. */
    static <V> void publish(Optional<V> row, ProcessContext<?, Change<V>> context) {
        publish(current(context), row, context);
    }

    /** Like {@link #publish(Optional, ProcessContext)}, for a caller that has read the current row. */
    static <V> void publish(Optional<V> before, Optional<V> row, ProcessContext<?, Change<V>> context) {
        if (!before.equals(row)) {
            store(row, state(context));
            emit(new Change<>(before, row), context);
        }
    }

    /** Emits a consequence of the current record at its {@linkplain #effectiveTime effective time}. */
    static <O> void emit(O value, ProcessContext<?, O> context) {
        if (isLate(context)) {
            context.emit(value, effectiveTime(context));
        } else {
            context.emit(value);
        }
    }

    /** Checks the row that a change is going to put into {@code state}, and admits the change. */
    static boolean admit(Change<?> change, StateSpec<?> state, BuiltInFunction.Entrance entrance) {
        if (change.after().isPresent()) {
            entrance.checkRow(state, change.after().get());
        }
        return true;
    }

    /** Reports a change that replaces a row which the operator does not have, or inserts one that it has. */
    static void expectBefore(Change<?> change, boolean hasRow, ProcessContext<?, ?> context) {
        if (change.isInsert() == hasRow) {
            OperatorContext.of(context).reportUnknownRow();
        }
    }

    /** Sets or clears a state. */
    static <V> void store(Optional<V> row, State<V> state) {
        if (row.isPresent()) {
            state.set(row.get());
        } else {
            state.clear();
        }
    }

    /**
     * Returns the time at which the current record takes effect. For a late record this is just after the watermark.
     * With its own timestamp, its change could be sorted before an earlier change of the same row downstream.
     */
    static long effectiveTime(ProcessContext<?, ?> context) {
        return isLate(context) ? context.watermark() + 1 : context.time();
    }

    /** Returns whether the watermark, or an early release of later records of its key, has passed the current record. */
    static boolean isLate(ProcessContext<?, ?> context) {
        return hasTime(context) && context.time() <= context.watermark();
    }

    static boolean hasTime(ProcessContext<?, ?> context) {
        return context.time() != Long.MIN_VALUE;
    }

    /** Returns {@code row}, which an application's function has computed. */
    static <V> Optional<V> of(V row) {
        return Optional.of(Objects.requireNonNull(row, "a row of a table must not be null"));
    }

    @SuppressWarnings("unchecked") // each function stores rows of one type
    static <V> State<V> state(ProcessContext<?, ?> context) {
        return (State<V>) context.state(ROW);
    }
}
