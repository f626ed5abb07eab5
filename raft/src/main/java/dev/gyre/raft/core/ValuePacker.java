package dev.gyre.raft.core;

import dev.gyre.core.Internal;
import java.nio.ByteBuffer;

/**
 * Internal: converts the values of a log to bytes and back, so that the core can keep applied entries in compact form.
 *
 * @param <E> the type of the replicated values
 * @hidden
 */
@Internal
public interface ValuePacker<E> {
    /** Returns the number of bytes that {@link #write} writes. */
    int sizeBytes(E value);

    void write(E value, ByteBuffer into);

    /** Returns the value in the remaining bytes of a buffer. The result must not refer to the buffer. */
    E read(ByteBuffer from);

    /** Returns the smallest form of a value that is too large to be packed. The result is equal to the value. */
    default E compact(E value) {
        return value;
    }
}
