package dev.gyre.core.link;

import dev.gyre.core.Internal;
import java.nio.ByteBuffer;

/**
 * The binary encoding of the payloads that a link carries, used by {@link FrameCodec}.
 *
 * @param <P> the payload type
 * @hidden
 */
@Internal
public interface PayloadCodec<P> {
    /** Encodes a payload. */
    byte[] encode(P payload);

    /**
     * Decodes a payload.
     *
     * @param bytes exactly the bytes of one payload; the buffer must not be used after this method returns
     * @throws IllegalArgumentException if the bytes are not a valid payload
     */
    P decode(ByteBuffer bytes);
}
