package dev.gyre.stream.transport;

import dev.gyre.stream.codec.BytesIn;
import dev.gyre.stream.codec.BytesOut;
import dev.gyre.stream.codec.Types;
import dev.gyre.stream.codec.ValueReader;
import dev.gyre.stream.codec.ValueWriter;
import dev.gyre.stream.state.GroupState;
import dev.gyre.stream.state.GroupStates;
import dev.gyre.stream.state.KeyGroupOwner;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One operator's state of a key group as bytes, on its way between two processes that keep state on disk.
 *
 * <p>A link encodes and decodes frames whenever it likes, which suits objects on the heap. State on disk has an owner
 * instead: the sender must delete it once it is encoded, and only the receiving worker has a store to decode it into.
 */
public final class EncodedState {
    private final byte[] bytes;

    EncodedState(byte[] bytes) {
        this.bytes = bytes;
    }

    void writeTo(BytesOut out) {
        out.append(bytes, 0, bytes.length);
    }

    /** Returns the frame with its states encoded, and discards the originals. */
    public static Frame.HandOver encodeAll(Frame.HandOver frame, Types types) {
        return withStates(
                frame,
                frame.states().stream()
                        .map(state -> state.<Object>map(own -> encode((GroupState) own, frame.group(), types)))
                        .toList());
    }

    private static EncodedState encode(GroupState state, int group, Types types) {
        var out = new BytesOut();
        state.write(new ValueWriter(types, out, "key group " + group));
        state.discard();
        return new EncodedState(out.toBytes());
    }

    /** Returns the frame with its encoded states read by {@code owners}, the keyed operators of its stage. */
    public static Frame.HandOver decodeAll(Frame.HandOver frame, List<? extends KeyGroupOwner> owners, Types types) {
        var states = new ArrayList<Optional<Object>>();
        for (var state : frame.states()) {
            var owner = owners.get(states.size());
            states.add(state.map(
                    sent -> sent instanceof EncodedState encoded ? encoded.decode(owner, frame.group(), types) : sent));
        }
        return withStates(frame, states);
    }

    private Object decode(KeyGroupOwner owner, int group, Types types) {
        var in = new BytesIn(bytes, "key group " + group + " of \"" + owner.name() + "\"");
        var state = GroupStates.read(owner, new ValueReader(types, in));
        in.end();
        return state;
    }

    private static Frame.HandOver withStates(Frame.HandOver frame, List<Optional<Object>> states) {
        return new Frame.HandOver(frame.generation(), frame.stage(), frame.version(), frame.group(), states);
    }
}
