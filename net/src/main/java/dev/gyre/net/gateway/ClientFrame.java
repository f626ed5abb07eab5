package dev.gyre.net.gateway;

import dev.gyre.core.codec.CompactForm;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.DefaultByteBufHolder;
import io.netty.handler.codec.CorruptedFrameException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * A request of a {@code NetClient}, or the reply to one, in its binary wire format:
 *
 * <pre>
 *     length  4 bytes: the size of everything that follows
 *     id      8 bytes: the msg_id of a request, or the in_reply_to of a reply
 *     type    1 byte for its length, then its name in UTF-8
 *     body    the rest: a JSON object or, since version 2, a zero byte and a {@link CompactForm}
 * </pre>
 *
 * <p>The receiver finds the end, the id and the type without scanning for them. A request has the same limits and
 * errors in a frame as in a line. A frame that has been read refers to the input buffer, and must be released.
 *
 * <p>A frame is shorter than 16 MiB, so its first byte is zero, which no line begins with. Frames and lines can
 * therefore alternate on a connection, and neither side has to agree on a point at which to switch.
 */
public final class ClientFrame extends DefaultByteBufHolder {
    /** The version of this format, as a node announces it in the answer to a ping. */
    public static final int VERSION = 2;

    /** The first version in which a body may be a compact form. */
    public static final int COMPACT_SINCE = 2;

    /** The size of the fields that precede the name of the type. */
    public static final int HEADER_BYTES = Integer.BYTES + Long.BYTES + 1;

    /** A name of this length has at most 255 bytes. Messages with longer names are sent as lines. */
    private static final int MAX_TYPE_CHARS = 85;

    private static final byte COMPACT = 0;

    private final long id;
    private final String type;

    /** Creates a frame that takes ownership of a body, which must not be empty. */
    public ClientFrame(long id, String type, ByteBuf body) {
        super(body);
        this.id = id;
        this.type = type;
    }

    public long id() {
        return id;
    }

    public String type() {
        return type;
    }

    /** Returns whether the body is a compact form rather than JSON. */
    public boolean isCompact() {
        return content().getByte(content().readerIndex()) == COMPACT;
    }

    /** Returns a view of the compact form, which is valid until this frame is released. */
    public ByteBuffer compactBody() {
        return content().nioBuffer(content().readerIndex() + 1, content().readableBytes() - 1);
    }

    /** Returns a copy of a body that is JSON. */
    public byte[] jsonBody() {
        return ByteBufUtil.getBytes(content());
    }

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
     * @throws CorruptedFrameException if the frame has no body that begins like a JSON object or a compact form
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
        byte first = in.readBytes(type).getByte(in.readerIndex());
        if (first != '{' && first != COMPACT) {
            throw new CorruptedFrameException("the body of a frame is neither a JSON object nor a compact form");
        }
        return new ClientFrame(id, new String(type, StandardCharsets.UTF_8), in.readRetainedSlice(bodyBytes));
    }

    /** Appends a frame. Its type must be {@linkplain #supports supported}, and its body within the limit of a line. */
    public static void writeJson(ByteBuf out, long id, String type, byte[] json) {
        writeHeader(out, id, type, json.length);
        out.writeBytes(json);
    }

    /**
     * Appends a frame whose body is a compact form, unless that body exceeds the limit of a line. The type must be
     * {@linkplain #supports supported}.
     *
     * @return the size of the body, whether or not the frame was appended
     * @throws IllegalArgumentException if the form cannot write the payload; nothing is appended then
     */
    public static int writeCompact(ByteBuf out, long id, String type, CompactForm<Object> form, Object payload) {
        int start = out.writerIndex();
        writeHeader(out, id, type, 0);
        int bodyStart = out.writerIndex();
        try {
            form.write(payload, new ByteBufOutputStream(out.writeByte(COMPACT)));
        } catch (IOException | RuntimeException e) {
            out.writerIndex(start);
            throw new IllegalArgumentException("a \"" + type + "\" message cannot be serialized: " + e, e);
        }
        int bodyBytes = out.writerIndex() - bodyStart;
        if (bodyBytes > ClientProtocol.MAX_LINE_BYTES) {
            out.writerIndex(start);
        } else {
            out.setInt(start, out.getInt(start) + bodyBytes);
        }
        return bodyBytes;
    }

    private static void writeHeader(ByteBuf out, long id, String type, int bodyBytes) {
        var name = type.getBytes(StandardCharsets.UTF_8);
        out.writeInt(HEADER_BYTES - Integer.BYTES + name.length + bodyBytes)
                .writeLong(id)
                .writeByte(name.length)
                .writeBytes(name);
    }
}
