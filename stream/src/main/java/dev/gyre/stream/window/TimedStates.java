package dev.gyre.stream.window;

import dev.gyre.stream.state.GroupState;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Access, for queries, to a key group that a {@link TimedStateOperator} has read from a snapshot. */
public final class TimedStates {
    private TimedStates() {}

    /** Returns the state of a key, without its timer. */
    public static Optional<Object> valueOf(GroupState group, Object key, int hash) {
        return Optional.ofNullable(((TimerState) group).byKey.get(key, hash)).map(entry -> entry.state);
    }

    /** Passes each key that has state to {@code action}, with that state. The group can only be discarded afterwards. */
    public static void drain(GroupState group, BiConsumer<Object, Object> action) {
        ((TimerState) group)
                .byKey.drain(
                        entry -> Optional.ofNullable(entry.state).ifPresent(state -> action.accept(entry.key, state)));
    }
}
