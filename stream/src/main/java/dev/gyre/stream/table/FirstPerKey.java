package dev.gyre.stream.table;

import dev.gyre.stream.api.ProcessContext;
import dev.gyre.stream.api.ProcessFunction;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.StateSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Passes on the first record of each key, and drops the others for as long as it remembers the key.
 *
 * @param seen the state that marks a key, with or without a time to live
 */
public record FirstPerKey<K, T>(StateSpec<State<Boolean>> seen) implements ProcessFunction<K, T, T> {
    /** Returns a function that remembers a key for {@code timeToLive}, or forever if that is empty. */
    public static <K, T> FirstPerKey<K, T> of(Optional<Duration> timeToLive) {
        var seen = StateSpec.<Boolean>value("seen");
        return new FirstPerKey<>(timeToLive.map(seen::withTimeToLive).orElse(seen));
    }

    @Override
    public List<StateSpec<?>> states() {
        return List.of(seen);
    }

    @Override
    public void onRecord(T record, ProcessContext<K, T> context) {
        var isSeen = context.state(seen);
        if (!isSeen.orElse(false)) {
            isSeen.set(true);
            context.emit(record);
        }
    }
}
