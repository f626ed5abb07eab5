package dev.gyre.net;

import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A message that came in a frame. Made by the thread that reads, which also parses its payload if it can.
 *
 * @param parsed the payload, if it was parsed and fits
 * @param misfit why it does not, if it was parsed
 */
record InboundPeerMessage(
        String src,
        String dest,
        Frame frame,
        @Nullable Object parsed,
        @Nullable MalformedPayload misfit) implements IncomingMessage {
    private static final ByteBuffer PARSED = ByteBuffer.allocate(0);

    /**
     * Parses the payload, or copies its bytes if it is a reply or of no known protocol. The frame's memory may be used again afterwards.
     *
     * @param src the node whose connection it came on: whatever a frame says, it speaks for no other
     * @param routes tells the protocol of a type, which is the one that the node will ask for
     */
    static InboundPeerMessage of(
            String src, String dest, Frame frame, Function<String, @Nullable PayloadTypes<?>> routes) {
        var types = frame.inReplyTo().isPresent() ? null : routes.apply(frame.type());
        if (types == null) {
            var copy = ByteBuffer.allocate(frame.payload().remaining())
                    .put(frame.payload().duplicate());
            return new InboundPeerMessage(src, dest, frame.with(copy.flip()), null, null);
        }
        try {
            return new InboundPeerMessage(src, dest, frame.with(PARSED), read(frame, types), null);
        } catch (MalformedPayload e) {
            return new InboundPeerMessage(src, dest, frame.with(PARSED), null, e);
        }
    }

    private static <M> M read(Frame frame, PayloadTypes<M> types) throws MalformedPayload {
        var type = types.named(frame.type());
        if (type == null) {
            throw new MalformedPayload(
                    "\"" + frame.type() + "\" is none of " + types.byName().keySet());
        }
        return SmilePayloads.read(type, frame.payload());
    }

    @Override
    public <M> M payload(PayloadTypes<M> types) throws MalformedPayload {
        if (misfit != null) {
            throw misfit;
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
        return "the connection of " + src;
    }
}
