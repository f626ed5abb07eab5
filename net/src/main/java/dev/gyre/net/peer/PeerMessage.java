package dev.gyre.net.peer;

import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A message that has arrived in a frame. A request is deserialized as soon as it is read, which saves a copy of its
 * bytes. A reply is kept as bytes, because only the call that waits for it knows its protocol.
 *
 * @param parsed the payload, if it has been deserialized
 * @param failure the reason why deserializing it failed, if it did
 */
record PeerMessage(
        String src,
        String dest,
        Frame frame,
        @Nullable Object parsed,
        @Nullable MalformedPayload failure) implements IncomingMessage {
    private static final ByteBuffer CONSUMED = ByteBuffer.allocate(0);

    /**
     * Returns the message of a frame. It does not refer to the frame's memory, which may be reused afterwards.
     *
     * @param src the peer at the other end of the connection; a frame cannot name another sender
     * @param protocols returns the protocol of a message type, or null if it is unknown
     */
    static PeerMessage of(String src, String dest, Frame frame, Function<String, @Nullable PayloadTypes<?>> protocols) {
        var types = frame.inReplyTo().isPresent() ? null : protocols.apply(frame.type());
        if (types == null) {
            var copy = ByteBuffer.allocate(frame.payload().remaining())
                    .put(frame.payload().duplicate());
            return new PeerMessage(src, dest, frame.withPayload(copy.flip()), null, null);
        }
        try {
            return new PeerMessage(src, dest, frame.withPayload(CONSUMED), read(frame, types), null);
        } catch (MalformedPayload e) {
            return new PeerMessage(src, dest, frame.withPayload(CONSUMED), null, e);
        }
    }

    private static <M> M read(Frame frame, PayloadTypes<M> types) throws MalformedPayload {
        var type = types.named(frame.type());
        if (type == null) {
            throw new MalformedPayload("the type \"" + frame.type() + "\" is not one of "
                    + types.byName().keySet());
        }
        return Payloads.read(type, frame.payload());
    }

    @Override
    public <M> M payload(PayloadTypes<M> types) throws MalformedPayload {
        if (failure != null) {
            throw failure;
        }
        return parsed != null ? types.protocol().cast(parsed) : read(frame, types);
    }

    @Override
    public ErrorBody error() throws MalformedPayload {
        return read(frame, ErrorBody.TYPES);
    }

    @Override
    public String type() {
        return frame.type();
    }

    @Override
    public OptionalLong msgId() {
        return frame.msgId();
    }

    @Override
    public OptionalLong inReplyTo() {
        return frame.inReplyTo();
    }

    @Override
    public String where() {
        return "the connection from " + src;
    }
}
