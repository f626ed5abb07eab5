package dev.gyre.net;

import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.function.ObjIntConsumer;

/**
 * Cuts what a connection brings into {@link Frame}s. All of them are read in one array, which is used again: bytes are copied once on their way to the parser, and a frame allocates nothing of its size. The
 * array grows by what has come, not by what a length announces. For one thread.
 */
final class FrameDecoder {
    /** From its start to its position: the beginning of a frame. */
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /**
     * Takes all bytes, and hands on the frames that are whole with them.
     *
     * @param taker takes a frame and its length; the payload is valid until it returns
     */
    void read(ByteBuf in, ObjIntConsumer<Frame> taker) throws Frame.Malformed {
        append(in);
        var all = buffer.duplicate().flip();
        try {
            while (hasWholeFrame(all)) {
                int length = all.getInt();
                var bytes = all.slice(all.position(), length);
                all.position(all.position() + length);
                var frame = Frame.read(bytes);
                if (frame != null) {
                    taker.accept(frame, length);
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
            throw new Frame.Malformed("a frame announces " + length + " bytes, and has at most " + Frame.MAX_BYTES);
        }
        return bytes.remaining() >= Frame.LENGTH_BYTES + length;
    }

    /** Gives back the memory that large frames took, unless one is half read. */
    void trim() {
        if (buffer.position() == 0) {
            buffer = ByteBuffer.allocate(0);
        }
    }

    /** How much memory it holds. */
    int capacity() {
        return buffer.capacity();
    }
}
