package dev.gyre.flink;

import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.hosted.HostedStage;
import dev.gyre.stream.operator.Operator;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.flink.api.common.state.ValueState;
import org.apache.flink.api.common.state.ValueStateDescriptor;
import org.apache.flink.api.common.typeutils.base.LongSerializer;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;
import org.apache.flink.runtime.state.KeyedStateBackend;
import org.apache.flink.runtime.state.VoidNamespace;
import org.apache.flink.runtime.state.VoidNamespaceSerializer;
import org.apache.flink.util.FlinkRuntimeException;

/**
 * The whole sections and the watermark of a stage's key groups in Flink's keyed state. Each key group is one Flink key, chosen by
 * {@link KeyGroupKeys}.
 */
final class KeyGroupState implements HostedStage.GroupStore {
    private final KeyedStateBackend<Integer> backend;
    private final List<Integer> owned;
    private final int[] keys;

    /** The watermark is stored with every key group, because a rescale redistributes them. */
    private final ValueStateDescriptor<Long> watermark = new ValueStateDescriptor<>("time", LongSerializer.INSTANCE);

    private final TreeMap<String, ValueStateDescriptor<byte[]>> sections = new TreeMap<>();

    KeyGroupState(KeyedStateBackend<Integer> backend, Assignment assignment, int worker) {
        this.backend = backend;
        this.owned = IntStream.range(0, assignment.groups())
                .filter(group -> assignment.owner(group) == worker)
                .boxed()
                .toList();
        this.keys = KeyGroupKeys.of(assignment.groups());
    }

    private <T> ValueState<T> select(ValueStateDescriptor<T> descriptor, int group) {
        backend.setCurrentKeyAndKeyGroup(keys[group], group);
        try {
            return backend.getPartitionedState(VoidNamespace.INSTANCE, VoidNamespaceSerializer.INSTANCE, descriptor);
        } catch (Exception e) {
            throw new FlinkRuntimeException("Flink cannot open its keyed state \"" + descriptor.getName() + "\"", e);
        }
    }

    private ValueState<byte[]> state(String operator, int group) {
        var descriptor = sections.computeIfAbsent(
                operator,
                first -> new ValueStateDescriptor<>("state of " + operator, BytePrimitiveArraySerializer.INSTANCE));
        return select(descriptor, group);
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
    long watermark() throws IOException {
        long least = Long.MAX_VALUE;
        for (int group : owned) {
            var known = select(watermark, group).value();
            least = Math.min(least, known == null ? Operator.NO_TIME : known);
        }
        return least;
    }

    void clearWatermark() {
        owned.forEach(group -> select(watermark, group).clear());
    }

    void setWatermark(long now) throws IOException {
        if (now != Operator.NO_TIME) {
            for (int group : owned) {
                select(watermark, group).update(now);
            }
        }
    }
}
