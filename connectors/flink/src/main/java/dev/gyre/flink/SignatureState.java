package dev.gyre.flink;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.api.common.state.OperatorStateStore;
import org.apache.flink.api.common.typeutils.base.array.BytePrimitiveArraySerializer;
import org.jspecify.annotations.Nullable;

/**
 * The types of a stage's keys and state in Flink's operator state. Each subtask receives what all have stored, because a
 * key of a changed type may arrive at a subtask that has no state of its own to compare it with.
 *
 * <p>Flink declines a checkpoint with union state while only some subtasks have finished. The state is therefore
 * created only for stages with keyed state, whose subtasks finish together, since all of them wait for the same senders.
 */
final class SignatureState {
    private static final String NAME = "types";

    /** Null if the stage neither has nor had keyed state. */
    private final @Nullable ListState<byte[]> entries;

    SignatureState(JobStage stage, OperatorStateStore store) throws Exception {
        // Flink would carry entries that nobody replaces into all later checkpoints.
        boolean isNeeded =
                !stage.keyedNames().isEmpty() || store.getRegisteredStateNames().contains(NAME);
        this.entries = isNeeded
                ? store.getUnionListState(new ListStateDescriptor<>(NAME, BytePrimitiveArraySerializer.INSTANCE))
                : null;
    }

    /** Returns the serialized signatures of all subtasks, by operator. */
    Map<String, List<byte[]>> restored() throws Exception {
        var signatures = new TreeMap<String, List<byte[]>>();
        for (var entry : entries == null ? List.<byte[]>of() : entries.get()) {
            var in = new BytesIn(entry, "the types of an operator");
            signatures
                    .computeIfAbsent(in.readString(), first -> new ArrayList<>())
                    .add(in.readBytes());
            in.end();
        }
        return signatures;
    }

    /** Replaces the state by this subtask's serialized signatures, by operator. */
    void update(Map<String, byte[]> signatures) throws Exception {
        if (entries == null) {
            return;
        }
        var all = new ArrayList<byte[]>();
        signatures.forEach((operator, signature) -> {
            var out = new BytesOut();
            out.writeString(operator);
            out.writeBytes(signature);
            all.add(out.toBytes());
        });
        entries.update(all);
    }
}
