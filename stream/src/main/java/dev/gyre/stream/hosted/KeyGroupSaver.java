package dev.gyre.stream.hosted;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.operator.KeyedStateOperator;
import dev.gyre.stream.state.GroupSnapshotOutput;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A writer of key groups to an {@link HostedStage.GroupStore}, which skips the groups that have not changed.
 */
final class KeyGroupSaver {
    /** By operator and key group, the size in bytes of the state in the store. */
    private final TreeMap<String, SortedMap<Integer, Integer>> stored = new TreeMap<>();

    private final Types types;
    private final BytesOut bytes = new BytesOut();
    private final ValueWriter values;

    KeyGroupSaver(Types types) {
        this.types = types;
        this.values = new ValueWriter(types, bytes, "a snapshot");
    }

    private SortedMap<Integer, Integer> stored(String operator) {
        return stored.computeIfAbsent(operator, absent -> new TreeMap<>());
    }

    /** Records that the store already has {@code length} bytes for a key group. */
    void found(String operator, int group, int length) {
        stored(operator).put(group, length);
    }

    /** Marks the operator's {@linkplain #found restored} key groups as unchanged. */
    void markUnchanged(KeyedStateOperator<?> operator) {
        stored(operator.name()).forEach((group, bytes) -> operator.markStored(group, bytes, bytes));
    }

    /**
     * Writes the operators' changed key groups, and removes those that have become empty.
     *
     * @return by operator, the serialized signature of the types that it has stored, if there are any
     */
    Map<String, byte[]> save(List<KeyedStateOperator<?>> operators, HostedStage.GroupStore store) {
        var signatures = new TreeMap<String, byte[]>();
        for (var operator : operators) {
            save(operator, store);
            var signature = operator.types(types);
            if (!signature.isEmpty()) {
                signatures.put(operator.name(), types.toBytes(signature.toMap(), "the types of an operator"));
            }
        }
        return signatures;
    }

    private void save(KeyedStateOperator<?> operator, HostedStage.GroupStore store) {
        var before = stored(operator.name());
        var saving = new Saving(store, before);
        operator.beginSnapshot(saving);
        try {
            boolean hasMore = true;
            while (hasMore) {
                hasMore = operator.writeGroups(1);
            }
        } catch (IllegalArgumentException e) {
            throw new PermanentFailure(
                    operator.name(), "has state that cannot be stored in a snapshot: " + e.getMessage(), e);
        } finally {
            operator.endSnapshot();
        }
        stored.put(operator.name(), saving.after);
        before.keySet().removeAll(saving.after.keySet());
        before.keySet().forEach(empty -> store.remove(operator.name(), empty));
    }

    private final class Saving implements GroupSnapshotOutput {
        private final HostedStage.GroupStore store;
        private final SortedMap<Integer, Integer> before;
        /** The key groups that the store has after this save, with their sizes. */
        private final TreeMap<Integer, Integer> after = new TreeMap<>();

        private String operator = "";
        private int group;

        Saving(HostedStage.GroupStore store, SortedMap<Integer, Integer> before) {
            this.store = store;
            this.before = before;
        }

        @Override
        public boolean reuse(String of, int unchanged) {
            var length = before.get(unchanged);
            if (length != null) {
                after.put(unchanged, length);
            }
            return length != null;
        }

        @Override
        public ValueWriter begin(String of, int changed) {
            operator = of;
            group = changed;
            bytes.clear();
            values.restart(bytes);
            return values;
        }

        @Override
        public int end() {
            store.put(operator, group, bytes.toBytes());
            after.put(group, bytes.size());
            return bytes.size();
        }
    }
}
