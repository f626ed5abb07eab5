package dev.gyre.stream.table;

import dev.gyre.stream.api.Change;
import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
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
        State<V> state = state(context);
        Change.between(state.get(), row).ifPresent(change -> {
            store(row, state);
            emit(change, context);
        });
    }

    /** Emits a consequence of the current record at its {@linkplain #effectiveTime effective time}. */
    static <O> void emit(O value, ProcessContext<?, O> context) {
        if (isLate(context)) {
            context.emit(value, effectiveTime(context));
        } else {
            context.emit(value);
        }
    }

    /** Sets or clears a state. */
    static <V> void store(Optional<V> row, State<V> state) {
        row.ifPresentOrElse(state::set, state::clear);
    }

    /**
     * Returns the time at which the current record takes effect. For a late record this is just after the watermark.
     * With its own timestamp, its change could be sorted before an earlier change of the same row downstream.
     */
    static long effectiveTime(ProcessContext<?, ?> context) {
        return isLate(context) ? context.watermark() + 1 : context.time();
    }

    /** Returns whether the current record has a timestamp that the watermark has reached. */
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
