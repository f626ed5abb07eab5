package dev.gyre.replica.state;

import dev.gyre.core.codec.ObjectCodec;
import dev.gyre.core.json.StateCodec;
import dev.gyre.core.json.StateImage;
import dev.gyre.replica.SnapshotCodec;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Supplier;

/** The default snapshot format: JSON that has been verified to restore the machine exactly. */
final class JsonSnapshotCodec<S> implements SnapshotCodec<S> {
    private final ObjectCodec<S> codec;

    /**
     * Creates the codec of a machine.
     *
     * @param initial a machine from the factory, to which no command has been applied
     * @param factory is called once by each {@link #read}, on its thread, and by nothing else
     * @throws IllegalArgumentException if the machine cannot be restored; the message names the field and the remedy
     */
    JsonSnapshotCodec(Class<S> type, S initial, Supplier<S> factory, Class<?> commandType, Class<?> replyType) {
        codec = StateCodec.withFactory(type, initial, factory, commandType, replyType);
    }

    @Override
    public void write(S machine, OutputStream out) throws IOException {
        out.write(codec.encode(machine));
    }

    @Override
    public S read(InputStream in) throws IOException {
        return codec.decode(in.readAllBytes());
    }

    @Override
    public long hash(S machine) {
        return StateImage.digestOf(machine);
    }
}
