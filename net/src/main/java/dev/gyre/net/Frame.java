package dev.gyre.net;

import dev.gyre.core.codec.MessageTooLarge;
import dev.gyre.core.codec.PayloadTypes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A message between two nodes as it is on the wire:
 *
 * <pre>
 *     length      4 bytes, of all that follows
 *     kind        1 byte; a kind that the reader does not know is skipped: a later release may have more
 *     flags       1 byte: which of the next two are there
 *     id          8 bytes
 *     in reply to 8 bytes
 *     type        1 byte for its length, then its name in UTF-8
 *     payload     the rest, as {@link SmilePayloads} writes it
 * </pre>
 *
 * A heartbeat is a kind, and nothing more.
 *
 * @param payload a view of an array, between its position and its limit, neither of which is moved
 */
record Frame(OptionalLong msgId, OptionalLong inReplyTo, String type, ByteBuffer payload) {
    /** The longest frame. Messages that other hosts carry fit, as those are longer there: they are text. */
    static final int MAX_BYTES = 8 << 20;

    static final int LENGTH_BYTES = 4;

    private static final int HEARTBEAT = 0;
    private static final int MESSAGE = 1;

    private static final int HAS_ID = 1;
    private static final int HAS_REPLY = 2;
    private static final int MAX_TYPE_BYTES = 255;

    /** A frame is damaged, or none: the connection that it came on has no use any more. */
    static final class Malformed extends Exception {
        private static final long serialVersionUID = 1L;

        Malformed(String message) {
            super(message, null, false, false);
        }
    }

    /** Sends a heartbeat. */
    static ChannelFuture beat(ChannelHandlerContext context) {
        return context.writeAndFlush(
                context.alloc().buffer(LENGTH_BYTES + 1).writeInt(1).writeByte(HEARTBEAT));
    }

    /**
     * Writes a message behind what a buffer holds.
     *
     * @throws IllegalArgumentException when the payload is not of the protocol, cannot be written, or is too large; the buffer is as before then
     */
    static <M> void write(
            ByteBuf out, int protocol, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types) {
        int before = out.writerIndex();
        var type = types.of(payload).name();
        try {
            out.writeInt(0).writeByte(MESSAGE);
            out.writeByte((msgId.isPresent() ? HAS_ID : 0) | (inReplyTo.isPresent() ? HAS_REPLY : 0));
            msgId.ifPresent(out::writeLong);
            inReplyTo.ifPresent(out::writeLong);
            writeType(out, type);
            SmilePayloads.write(payload, protocol, new ByteBufOutputStream(out));
            int length = out.writerIndex() - before - LENGTH_BYTES;
            if (length > MAX_BYTES) {
                throw new MessageTooLarge(type, length, MAX_BYTES);
            }
            out.setInt(before, length);
        } catch (IOException | RuntimeException e) {
            out.writerIndex(before);
            throw e instanceof MessageTooLarge tooLarge
                    ? tooLarge
                    : new IllegalArgumentException(
                            "a \"" + type + "\" message cannot be written: " + e.getMessage(), e);
        }
    }

    private static void writeType(ByteBuf out, String type) {
        var name = type.getBytes(StandardCharsets.UTF_8);
        if (name.length > MAX_TYPE_BYTES) {
            throw new IllegalArgumentException("its type has more than " + MAX_TYPE_BYTES + " bytes");
        }
        out.writeByte(name.length).writeBytes(name);
    }

    /**
     * Reads a frame, without its length. Its payload is the rest of the buffer, not a copy.
     *
     * @return nothing for a heartbeat, and for what a later release may send
     */
    static @Nullable Frame read(ByteBuffer in) throws Malformed {
        try {
            if (in.get() != MESSAGE) {
                return null;
            }
            int flags = in.get();
            var msgId = (flags & HAS_ID) == 0 ? OptionalLong.empty() : OptionalLong.of(in.getLong());
            var inReplyTo = (flags & HAS_REPLY) == 0 ? OptionalLong.empty() : OptionalLong.of(in.getLong());
            var type = new byte[Byte.toUnsignedInt(in.get())];
            in.get(type);
            return new Frame(msgId, inReplyTo, new String(type, StandardCharsets.UTF_8), in);
        } catch (BufferUnderflowException e) {
            throw new Malformed("a frame ends before what it announces");
        }
    }

    /** The same with another payload. */
    Frame with(ByteBuffer other) {
        return new Frame(msgId, inReplyTo, type, other);
    }
}
