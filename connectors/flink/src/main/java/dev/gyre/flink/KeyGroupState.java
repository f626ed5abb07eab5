package dev.gyre.flink;

import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.hosted.HostedStage;
import dev.gyre.stream.operator.Operator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.flink.api.common.state.KeyedStateStore;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeutils.base.LongSerializer;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;

/**
 * Stores a stage's key groups in Flink's keyed state, and thus in the configured state backend. Each key group is one
 * Flink key, chosen by {@link KeyGroupKeys}, and its value is the group's serialized state.
 */
final class KeyGroupState implements HostedStage.GroupStore {
    private final KeyedStateStore store;
    private final Consumer<Object> selector;
    private final Assignment assignment;
    private final int worker;
    private final int[] keys;
    private final ValueState<Long> watermark;
    private final TreeMap<String, ValueState<byte[]>> states = new TreeMap<>();

    /** Creates a store that calls {@code selector} to set Flink's current key. */
    KeyGroupState(KeyedStateStore store, Consumer<Object> selector, Assignment assignment, int worker) {
        this.store = store;
        this.selector = selector;
        this.assignment = assignment;
        this.worker = worker;
        this.keys = KeyGroupKeys.of(assignment.groups());
        this.watermark = store.getState(watermarkDescriptor());
    }

    /**
     * Returns the descriptor of the watermark. It is stored with every key group, because a rescale redistributes them.
     */
    static ValueStateDescriptor<Long> watermarkDescriptor() {
        return new ValueStateDescriptor<>("time", LongSerializer.INSTANCE);
    }

    static ValueStateDescriptor<byte[]> descriptor(String operator) {
        return new ValueStateDescriptor<>("state of " + operator, BytePrimitiveArraySerializer.INSTANCE);
    }

    private ValueState<byte[]> state(String operator, int group) {
        selector.accept(keys[group]);
        return states.computeIfAbsent(operator, first -> store.getState(descriptor(operator)));
    }

    @Override
    public Optional<byte[]> get(String operator, int group) {
        try {
            return Optional.ofNullable(state(operator, group).value());
        } catch (IOException e) {
            throw new UncheckedIOException("Flink cannot read the state of \"" + operator + "\"", e);
        }
    }

    @Override
    public void put(String operator, int group, byte[] state) {
        try {
            state(operator, group).update(state);
        } catch (IOException e) {
            throw new UncheckedIOException("Flink cannot store the state of \"" + operator + "\"", e);
        }
    }

    @Override
    public void remove(String operator, int group) {
        state(operator, group).clear();
    }

    /**
     * Returns the lowest stored watermark of this subtask's key groups, or {@link Operator#NO_TIME} if one of them has none.
     */
    long watermark() {
        long least = Long.MAX_VALUE;
        for (int group = 0; group < keys.length; group++) {
            if (assignment.owner(group) == worker) {
                selector.accept(keys[group]);
                try {
                    var known = watermark.value();
                    least = Math.min(least, known == null ? Operator.NO_TIME : known);
                } catch (IOException e) {
                    throw new UncheckedIOException("Flink cannot read the stored watermark", e);
                }
            }
        }
        return least;
    }

    void clearWatermark() {
        for (int group = 0; group < keys.length; group++) {
            if (assignment.owner(group) == worker) {
                selector.accept(keys[group]);
                watermark.clear();
            }
        }
    }

    void setWatermark(long now) throws IOException {
        for (int group = 0; group < keys.length && now != Operator.NO_TIME; group++) {
            if (assignment.owner(group) == worker) {
                selector.accept(keys[group]);
                watermark.update(now);
            }
        }
    }
}
