package dev.gyre.stream.operator;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.State;
import dev.gyre.stream.api.TimedState;
import dev.gyre.stream.codec.Copies;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** What a function makes of the state of a key, and gives on: nothing of it is so before the function has returned. */
class UncommittedStateAndOutput implements State<Object>, Output<Object> {
    private final State<Object> state;
    private final @Nullable Object before;
    private final List<Consumer<Output<Object>>> emitted = new ArrayList<>();
    private @Nullable Object now;

    UncommittedStateAndOutput(State<Object> state) {
        this.state = state;
        this.before = state.get().orElse(null);
        this.now = before == null ? null : Copies.orSame(before);
    }

    /** The function has returned. */
    void succeed(Output<Object> out) {
        keep();
        emitted.forEach(one -> one.accept(out));
    }

    @SuppressWarnings("ReferenceEquality") // the same object needs not be stored again
    void keep() {
        if (now == null && before != null) {
            state.clear();
        } else if (now != null && now != before) {
            state.set(now);
        }
    }

    @Override
    public Optional<Object> get() {
        return Optional.ofNullable(now);
    }

    @Override
    public Object orElse(Object other) {
        return now == null ? Copies.orSame(other) : now;
    }

    @Override
    public void set(Object newState) {
        now = Objects.requireNonNull(newState, "null is no state: clear() forgets the key");
    }

    @Override
    public void clear() {
        now = null;
    }

    @Override
    public void emit(Object value) {
        emitted.add(out -> out.emit(value));
    }

    @Override
    public void emit(Object value, long time) {
        emitted.add(out -> out.emit(value, time));
    }

    /** The same with a timer. */
    static final class Timed extends UncommittedStateAndOutput implements TimedState<Object> {
        private final TimedState<Object> state;
        private OptionalLong timer;

        Timed(TimedState<Object> state) {
            super(state);
            this.state = state;
            this.timer = state.timer();
        }

        @Override
        void keep() {
            super.keep(); // to forget a key is to forget its timer
            if (!timer.equals(state.timer())) {
                timer.ifPresentOrElse(state::timerAt, state::noTimer);
            }
        }

        @Override
        public void clear() {
            super.clear();
            timer = OptionalLong.empty();
        }

        @Override
        public long time() {
            return state.time();
        }

        @Override
        public long frontier() {
            return state.frontier();
        }

        @Override
        public OptionalLong timer() {
            return timer;
        }

        @Override
        public void timerAt(long time) {
            timer = OptionalLong.of(time);
        }

        @Override
        public void noTimer() {
            timer = OptionalLong.empty();
        }
    }
}
