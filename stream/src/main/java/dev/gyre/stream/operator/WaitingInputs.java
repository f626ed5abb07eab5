package dev.gyre.stream.operator;

import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.exchange.KeyHash;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.ObservedTypes;
import java.util.ArrayDeque;
import java.util.Objects;

/**
 * The records of one key group that wait in an {@link AsyncLookup}, in the order of their arrival.
 * They are written as their number, and then for each its key or null, its hash if it has no key, its timestamp and its
 * value.
 */
final class WaitingInputs implements GroupState {
    final ArrayDeque<Input> inputs = new ArrayDeque<>();

    /** A record. It is immutable, because a rescale may pass it to the thread of another worker. */
    record Input(Object key, int hash, Object value, long time) {
        boolean hasKey() {
            return !Operator.NO_KEY.equals(key);
        }
    }

    /** Removes a record, which is usually the first. */
    @SuppressWarnings("ReferenceEquality") // equal records may wait side by side
    void remove(Input input) {
        for (var each = inputs.iterator(); each.hasNext(); ) {
            if (each.next() == input) {
                each.remove();
                return;
            }
        }
    }

    static WaitingInputs read(ValueReader in) {
        var group = new WaitingInputs();
        for (long left = GroupStates.readLong(in); left > 0; left--) {
            var key = in.read();
            int hash = key == null ? (int) GroupStates.readLong(in) : KeyHash.of(key);
            long time = GroupStates.readLong(in);
            var value = Objects.requireNonNull(in.read());
            group.inputs.add(new Input(key == null ? Operator.NO_KEY : key, hash, value, time));
        }
        return group;
    }

    @Override
    public void write(ValueWriter out) {
        out.write((long) inputs.size());
        for (var input : inputs) {
            if (input.hasKey()) {
                out.write(input.key);
            } else {
                out.write(null);
                out.write((long) input.hash);
            }
            out.write(input.time);
            out.write(input.value);
        }
    }

    @Override
    public boolean isEmpty() {
        return inputs.isEmpty();
    }

    @Override
    public long entryCount() {
        return inputs.size();
    }

    @Override
    public void observeTypes(ObservedTypes keys, ObservedTypes states) {
        for (var input : inputs) {
            if (input.hasKey()) {
                keys.observe(input.key);
            }
            states.observe(input.value);
        }
    }
}
