package dev.gyre.replica.state;

import dev.gyre.core.json.StateCodec;
import dev.gyre.core.json.StateImage;
import dev.gyre.core.json.UnrestorableStateException;
import dev.gyre.replica.SnapshotCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;

/** The default snapshot format: JSON that has been verified to restore the machine exactly. */
final class JsonSnapshotCodec<S> implements SnapshotCodec<S> {
    /** Lets the machine be any class, whereas the root of a {@link StateCodec} must be a record. */
    record State(Object machine) {}

    /** Stands for the machine's class in a snapshot, so that a later program may rename that class. */
    private static final String MACHINE = "@machine";

    private final Class<S> type;
    private final StateCodec<State> codec;

    JsonSnapshotCodec(Class<S> type, S initial, Codecs<?, ?> codecs) {
        this.type = type;
        codec = StateCodec.withAliases(
                State.class,
                new State(initial),
                Map.of(initial.getClass(), MACHINE),
                type,
                codecs.commandType(),
                codecs.replyType());
    }

    @Override
    public void write(S machine, OutputStream out) throws IOException {
        try {
            out.write(codec.encode(new State(machine)));
        } catch (UnrestorableStateException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public S read(InputStream in) throws IOException {
        return type.cast(codec.decode(in.readAllBytes()).machine());
    }

    @Override
    public long hash(S machine) {
        return StateImage.digestOf(machine);
    }
}
