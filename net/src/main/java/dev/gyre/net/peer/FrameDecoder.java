package dev.gyre.net.peer;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.function.ObjIntConsumer;

/**
 * Splits the bytes of a connection into {@link Frame}s. All frames are read from one reused array, so their bytes are
 * copied once on the way to the parser and nothing of a frame's size is allocated. The array grows with the bytes that
 * have arrived, not with the length that a header claims. Not thread-safe.
 */
final class FrameDecoder {
    /** Holds the beginning of an incomplete frame, from index 0 up to its position. */
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /**
     * Consumes all of {@code in}, and passes each frame that is then complete to {@code consumer}.
     *
     * @param consumer receives a frame and its length; the payload is valid only until it returns
     */
    void read(ByteBuf in, ObjIntConsumer<Frame> consumer) throws Frame.Malformed {
        append(in);
        var all = buffer.duplicate().flip();
        try {
            while (hasWholeFrame(all)) {
                int length = all.getInt();
                var bytes = all.slice(all.position(), length);
                all.position(all.position() + length);
                var frame = Frame.read(bytes);
                if (frame != null) {
                    consumer.accept(frame, length);
                }
            }
        } finally {
            if (all.position() > 0) {
                buffer = all.compact();
            }
        }
    }

    private void append(ByteBuf in) {
        int size = buffer.position() + in.readableBytes();
        if (size > buffer.capacity()) {
            buffer = ByteBuffer.allocate(Math.max(size, Math.min(2 * size, Frame.MAX_BYTES)))
                    .put(buffer.flip());
        }
        in.readBytes(buffer.array(), buffer.position(), in.readableBytes());
        buffer.position(size);
    }

    private static boolean hasWholeFrame(ByteBuffer bytes) throws Frame.Malformed {
        if (bytes.remaining() < Frame.LENGTH_BYTES) {
            return false;
        }
        long length = Integer.toUnsignedLong(bytes.getInt(bytes.position()));
        if (length > Frame.MAX_BYTES) {
            throw new Frame.Malformed(
                    "a frame claims to have " + length + " bytes, but the limit is " + Frame.MAX_BYTES);
        }
        return bytes.remaining() >= Frame.LENGTH_BYTES + length;
    }

    /** Returns whether the bytes so far end within a frame. */
    boolean isWithinFrame() {
        return buffer.position() > 0;
    }

    /** Releases the array, which large frames may have grown, unless it holds an incomplete frame. */
    void trim() {
        if (buffer.position() == 0) {
            buffer = ByteBuffer.allocate(0);
        }
    }

    /** Returns the size of the array in bytes. */
    int capacity() {
        return buffer.capacity();
    }
}
