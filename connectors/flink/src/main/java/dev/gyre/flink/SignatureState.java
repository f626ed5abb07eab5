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

/**
 * The types of a stage's keys and state in Flink's operator state. Each subtask receives what all have stored, because a
 * key of a changed type may arrive at a subtask that has no state of its own to compare it with.
 *
 * <p>Flink declines a checkpoint with union state while only some subtasks have finished. Only stages with keyed state
 * have this state, and their subtasks finish together, since all of them wait for the same senders.
 */
final class SignatureState {
    private final ListState<byte[]> entries;

    SignatureState(OperatorStateStore store) throws Exception {
        this.entries =
                store.getUnionListState(new ListStateDescriptor<>("types", BytePrimitiveArraySerializer.INSTANCE));
    }

    /** Returns the serialized signatures of all subtasks, by operator. */
    Map<String, List<byte[]>> restored() throws Exception {
        var signatures = new TreeMap<String, List<byte[]>>();
        for (var entry : entries.get()) {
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
