package dev.gyre.net;

import dev.gyre.core.Principal;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.LineMessage;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.PayloadTypes;
import java.util.OptionalLong;

/**
 * A message of a client, whose answer finds its connection.
 *
 * @param src a {@link QualifiedClientId}
 * @param principal the client, as its connection has authenticated it
 */
record InboundClientMessage(String src, Principal principal, LineMessage line) implements IncomingMessage {
    @Override
    public String dest() {
        return line.dest();
    }

    @Override
    public String type() {
        return line.type();
    }

    @Override
    public OptionalLong msgId() {
        return line.msgId();
    }

    @Override
    public OptionalLong inReplyTo() {
        return line.inReplyTo();
    }

    @Override
    public ErrorBody error() throws MalformedPayload {
        return line.error();
    }

    @Override
    public <M> M payload(PayloadTypes<M> types) throws MalformedPayload {
        return line.payload(types);
    }

    @Override
    public String where() {
        return line.where() + " of " + src;
    }
}
