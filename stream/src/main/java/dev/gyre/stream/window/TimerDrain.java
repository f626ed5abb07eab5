package dev.gyre.stream.window;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.Types;
import java.util.ArrayList;
import java.util.List;

/**
 * Fires a timer that was set again at the end of the input, for as long as its function keeps setting it.
 *
 * <p>Two kinds of function do that. One works through deadlines in its state, and needs all the calls. The other is
 * periodic and would never stop, and any further output would be for times that the input has not reached. They differ
 * only in whether they stop, so the calls are made on trial. Their output is held back until the function leaves the
 * timer unset. If it does not, the output is discarded and the state is put back.
 *
 * <p>A trial goes on beyond {@link #FREE_CALLS} calls only while the serialized state shrinks, so it always ends. The
 * size is measured whenever the number of calls has doubled, which keeps long lists of deadlines cheap.
 */
final class TimerDrain implements Output<Object> {
    /** The calls that need no proof of progress. Each key with a periodic timer costs this many. */
    static final int FREE_CALLS = 100;

    private final String operator;
    private final Types types;
    private final List<Held> held = new ArrayList<>();
    private long outputTime;

    private record Held(Object value, long time) {}

    /** The operator that calls the user's function. */
    interface Caller extends Output<Object> {
        /** Calls the function for the current key's timer, which was set for {@code time}. */
        void ring(long time, Output<Object> out);
    }

    TimerDrain(String operator, Types types) {
        this.operator = operator;
        this.types = types;
    }

    /**
     * Drains the timer of the caller's current key, and emits the output through the caller.
     *
     * @return false if the timer does not stop, and nothing was emitted or changed
     */
    boolean drain(TimerState group, TimerState.Entry entry, Caller caller) {
        held.clear();
        var before = serialized(entry);
        int size = before.length;
        long nextCheck = FREE_CALLS;
        for (long calls = 0; entry.hasTimer(); calls++) {
            if (calls == nextCheck) {
                int newSize = serialized(entry).length;
                if (newSize >= size) {
                    entry.state = types.fromBytes(before, where());
                    entry.noTimer();
                    held.clear();
                    return false;
                }
                size = newSize;
                nextCheck *= 2;
            }
            outputTime = group.outputTime(entry);
            entry.noTimer();
            caller.ring(entry.timer(), this);
        }
        held.forEach(one -> caller.emit(one.value, one.time));
        held.clear();
        return true;
    }

    private byte[] serialized(TimerState.Entry entry) {
        try {
            return types.toBytes(entry.state, where());
        } catch (IllegalArgumentException e) {
            throw new PermanentFailure(operator, "has state that cannot be stored in a snapshot: " + e.getMessage(), e);
        }
    }

    private String where() {
        return "state of \"" + operator + "\"";
    }

    @Override
    public void emit(Object value) {
        emit(value, outputTime);
    }

    @Override
    public void emit(Object value, long time) {
        held.add(new Held(value, time));
    }
}
