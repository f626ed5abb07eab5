package dev.gyre.core.codec;

import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Supplier;

/**
 * A snapshot codec for an object that a factory creates and configures. Thread-safe, but an object must not change
 * while it is being encoded.
 *
 * @param <S> the class of the object
 */
public interface ObjectCodec<S> {
    /**
     * Encodes an object, after verifying that its state can be restored. It does not call the factory.
     *
     * @throws IOException if the state cannot be written, cannot be read back, or comes back changed
     */
    byte[] encode(S object) throws IOException;

    /**
     * Writes the snapshot of an object without verifying it or holding it in memory, for example to measure it.
     *
     * @param streams supplies an empty stream; it is called again if a deeply nested object needs a second attempt
     * @return the stream that holds the JSON, closed
     * @throws IllegalArgumentException if the object cannot be written
     */
    <O extends OutputStream> O write(S object, Supplier<O> streams);

    /**
     * Returns a new object with the state of a snapshot and the settings of the factory, which it calls once.
     *
     * @throws IllegalArgumentException if the bytes are not a snapshot of this class, a field seems to have been
     *     renamed, or the factory returns an object that is in use and cannot be replaced
     */
    S decode(byte[] snapshot);
}
