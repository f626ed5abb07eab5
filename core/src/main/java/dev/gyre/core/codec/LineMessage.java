package dev.gyre.core.codec;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A message that was read from a JSON line or a client's frame. The reader thread creates it, and it does not change
 * after it is passed to the node's thread.
 */
public final class LineMessage implements IncomingMessage {
    private final IncomingHeader envelope;
    private final boolean isTrusted;
    private @Nullable PayloadTypes<?> boundTypes;
    private @Nullable Object bound;
    private @Nullable MalformedPayload bindFailure;
    private byte[] body = {};
    private boolean isCompact;

    /** @param isTrusted whether it comes from another node, so that the limits for clients do not apply */
    LineMessage(IncomingHeader envelope, boolean isTrusted) {
        this.envelope = envelope;
        this.isTrusted = isTrusted;
    }

    /**
     * Returns a client's request whose header did not come as JSON.
     *
     * @param body a JSON object, which must not be changed afterwards
     * @param number the position of the request on its connection, starting at 1
     * @param types the protocol with which to bind the payload now, or null to bind it on demand
     */
    public static LineMessage ofRequest(
            String src,
            String dest,
            String type,
            long msgId,
            byte[] body,
            long number,
            @Nullable PayloadTypes<?> types) {
        var message = withoutBody(src, dest, type, msgId, body.length, number);
        if (types != null) {
            message.bind(body, types);
        } else {
            message.body = body;
        }
        return message;
    }

    /**
     * Works like {@link #ofRequest} for a request in its {@link CompactForm}.
     *
     * @param body the bytes of the form, to which the message does not refer afterwards
     */
    public static LineMessage ofCompactRequest(
            String src,
            String dest,
            String type,
            long msgId,
            ByteBuffer body,
            long number,
            @Nullable PayloadTypes<?> types) {
        var message = withoutBody(src, dest, type, msgId, body.remaining(), number);
        message.isCompact = true;
        message.boundTypes = types;
        if (types == null) {
            message.body = new byte[body.remaining()];
            body.get(message.body);
            return message;
        }
        try {
            message.bound = types.readClientForm(type, body);
        } catch (MalformedPayload e) {
            message.bindFailure = e;
        }
        return message;
    }

    private static LineMessage withoutBody(
            String src, String dest, String type, long msgId, int bodyBytes, long number) {
        return new LineMessage(
                new IncomingHeader(number, src, dest, type, OptionalLong.of(msgId), OptionalLong.empty(), 0, bodyBytes),
                false);
    }

    private <M> M read(PayloadTypes<M> types, byte[] json, int from) throws MalformedPayload {
        var type = isTrusted ? types.named(type()) : null;
        if (type == null) {
            return types.read(type(), json, from, bodyBytes());
        }
        try {
            return TrustedJson.read(type, json, from, bodyBytes());
        } catch (IOException e) {
            throw new MalformedPayload("invalid \"" + type() + "\": " + TrustedJson.explain(e));
        }
    }

    /**
     * Binds the payload now, so that the line's buffer can be reused. A failure is kept and thrown by {@link #payload}.
     */
    void bind(byte[] line, PayloadTypes<?> types) {
        boundTypes = types;
        try {
            bound = read(types, line, envelope.bodyFrom());
        } catch (MalformedPayload e) {
            bindFailure = e;
        }
    }

    /** Copies the body for binding later, so that the line's buffer can be reused. */
    void detach(byte[] line) {
        body = Arrays.copyOfRange(line, envelope.bodyFrom(), envelope.bodyFrom() + envelope.bodyLength());
    }

    /** Returns the length of the body in bytes. */
    public int bodyBytes() {
        return envelope.bodyLength();
    }

    @Override
    public <M> M payload(PayloadTypes<M> types) throws MalformedPayload {
        if (bindFailure != null && types == boundTypes) {
            throw bindFailure;
        }
        if (bound != null && types == boundTypes) {
            return types.protocol().cast(bound);
        }
        return isCompact ? types.readClientForm(type(), ByteBuffer.wrap(body)) : read(types, body, 0);
    }

    @Override
    public ErrorBody error() throws MalformedPayload {
        try {
            return Json.MAPPER.readValue(body, ErrorBody.class);
        } catch (IOException e) {
            throw new MalformedPayload("invalid \"error\": \"code\" must be a non-negative integer");
        }
    }

    @Override
    public String src() {
        return envelope.src();
    }

    @Override
    public String dest() {
        return envelope.dest();
    }

    @Override
    public String type() {
        return envelope.type();
    }

    @Override
    public OptionalLong msgId() {
        return envelope.msgId();
    }

    @Override
    public OptionalLong inReplyTo() {
        return envelope.inReplyTo();
    }

    @Override
    public String where() {
        return "line " + envelope.lineNumber();
    }
}
