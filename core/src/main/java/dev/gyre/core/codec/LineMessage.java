package dev.gyre.core.codec;

import java.io.IOException;
import java.util.Arrays;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** A message that came as a line. Handed from the thread that reads lines to the node's thread, and changed by neither after. */
public final class LineMessage implements IncomingMessage {
    private final IncomingHeader envelope;
    private final boolean isTrusted;
    private @Nullable PayloadTypes<?> boundTypes;
    private @Nullable Object bound;
    private @Nullable MalformedPayload misfit;
    private byte[] body = {};

    /** @param isTrusted whether it comes from another node, so that the limits for clients do not apply */
    LineMessage(IncomingHeader envelope, boolean isTrusted) {
        this.envelope = envelope;
        this.isTrusted = isTrusted;
    }

    private <M> M read(PayloadTypes<M> types, byte[] json, int from) throws MalformedPayload {
        var type = isTrusted ? types.named(type()) : null;
        if (type == null) {
            return types.read(type(), json, from, bodyBytes());
        }
        try {
            return TrustedJson.read(type, json, from, bodyBytes());
        } catch (IOException e) {
            throw new MalformedPayload("a \"" + type() + "\" message does not fit: " + TrustedJson.explain(e));
        }
    }

    /** Takes the payload out of the line now, as a record of a protocol: the line's buffer may be used again after. */
    void bind(byte[] line, PayloadTypes<?> types) {
        boundTypes = types;
        try {
            bound = read(types, line, envelope.bodyFrom());
        } catch (MalformedPayload e) {
            misfit = e;
        }
    }

    /** Keeps a copy of the body, for a payload whose protocol is not known yet: the line's buffer may be used again after. */
    void detach(byte[] line) {
        body = Arrays.copyOfRange(line, envelope.bodyFrom(), envelope.bodyFrom() + envelope.bodyLength());
    }

    /** How long its body was in the line. */
    public int bodyBytes() {
        return envelope.bodyLength();
    }

    @Override
    public <M> M payload(PayloadTypes<M> types) throws MalformedPayload {
        if (misfit != null && types == boundTypes) {
            throw misfit;
        }
        if (bound != null && types == boundTypes) {
            return types.protocol().cast(bound);
        }
        return read(types, body, 0);
    }

    @Override
    public ErrorBody error() throws MalformedPayload {
        try {
            return Json.MAPPER.readValue(body, ErrorBody.class);
        } catch (IOException e) {
            throw new MalformedPayload("an \"error\" message does not fit: it has an integer \"code\" of at least 0");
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
