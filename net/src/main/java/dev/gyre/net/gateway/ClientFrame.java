package dev.gyre.net.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.CorruptedFrameException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A request of a {@code NetClient}, or the reply to one, in its binary wire format:
 *
 * <pre>
 *     length  4 bytes: the size of everything that follows
 *     id      8 bytes: the msg_id of a request, or the in_reply_to of a reply
 *     type    1 byte for its length, then its name in UTF-8
 *     body    the rest: a JSON object
 * </pre>
 *
 * <p>The receiver finds the end, the id and the type without scanning for them. The body stays JSON, so a request has
 * the same limits and errors in a frame as in a line.
 *
 * <p>A frame is shorter than 16 MiB, so its first byte is zero, which no line begins with. Frames and lines can
 * therefore alternate on a connection, and neither side has to agree on a point at which to switch.
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record ClientFrame(long id, String type, byte[] body) {
    /** The version of this format, as a node announces it in the answer to a ping. */
    public static final int VERSION = 1;

    /** The size of the fields that precede the name of the type. */
    public static final int HEADER_BYTES = Integer.BYTES + Long.BYTES + 1;

    /** A name of this length has at most 255 bytes. Messages with longer names are sent as lines. */
    private static final int MAX_TYPE_CHARS = 85;

    /** Returns whether messages of this type can be sent as frames. */
    public static boolean supports(String type) {
        return type.length() <= MAX_TYPE_CHARS;
    }

    /** Returns whether the next bytes are the beginning of a frame rather than of a line. There must be at least one. */
    public static boolean isNext(ByteBuf in) {
        return in.getByte(in.readerIndex()) == 0;
    }

    /** Returns the id of the next frame, whose header has arrived. */
    static long nextId(ByteBuf in) {
        return in.getLong(in.readerIndex() + Integer.BYTES);
    }

    /** Returns the size of the body of the next frame, whose header has arrived. It is negative if that is malformed. */
    public static int nextBodyBytes(ByteBuf in) {
        int at = in.readerIndex();
        return Integer.BYTES + in.getInt(at) - HEADER_BYTES - in.getUnsignedByte(at + HEADER_BYTES - 1);
    }

    /**
     * Reads the next frame, or returns null if it has not arrived completely.
     *
     * @throws CorruptedFrameException if the frame has no body that begins like a JSON object
     */
    public static @Nullable ClientFrame read(ByteBuf in) {
        if (in.readableBytes() < HEADER_BYTES) {
            return null;
        }
        int bodyBytes = nextBodyBytes(in);
        if (bodyBytes <= 0) {
            throw new CorruptedFrameException("a frame ends before its body");
        }
        if (in.readableBytes() < Integer.BYTES + in.getInt(in.readerIndex())) {
            return null;
        }
        long id = in.skipBytes(Integer.BYTES).readLong();
        var type = new byte[in.readUnsignedByte()];
        var body = new byte[bodyBytes];
        in.readBytes(type).readBytes(body);
        if (body[0] != '{') {
            throw new CorruptedFrameException("the body of a frame is not a JSON object");
        }
        return new ClientFrame(id, new String(type, StandardCharsets.UTF_8), body);
    }

    /** Appends this frame. Its type must be {@linkplain #supports supported}, and its body within the limit of a line. */
    public void writeTo(ByteBuf out) {
        var name = type.getBytes(StandardCharsets.UTF_8);
        out.writeInt(HEADER_BYTES - Integer.BYTES + name.length + body.length)
                .writeLong(id)
                .writeByte(name.length)
                .writeBytes(name)
                .writeBytes(body);
    }
}
