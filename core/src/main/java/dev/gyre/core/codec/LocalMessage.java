package dev.gyre.core.codec;

import java.util.OptionalLong;

/**
 * A message within one process, between threads or in a simulation. The payload is passed by reference if it belongs to
 * the receiver's protocol, and is otherwise converted through JSON.
 *
 * @param weight the heap bytes charged for it while it is in an inbox, or 0 if memory is not tracked
 */
public record LocalMessage(
        String src, String dest, String type, OptionalLong msgId, OptionalLong inReplyTo, Object payload, int weight)
        implements IncomingMessage {
    /** Creates an error reply to an undeliverable request, on behalf of its intended receiver {@code src}. */
    public static LocalMessage refusal(String src, String dest, OptionalLong inReplyTo, ErrorBody error) {
        return new LocalMessage(src, dest, ErrorBody.TYPE, OptionalLong.empty(), inReplyTo, error, 0);
    }

    /** Returns this message with other ids. */
    public LocalMessage between(String sender, String receiver) {
        return new LocalMessage(sender, receiver, type, msgId, inReplyTo, payload, weight);
    }

    @Override
    public ErrorBody error() throws MalformedPayload {
        return payload(ErrorBody.TYPES);
    }

    @Override
    public <M> M payload(PayloadTypes<M> types) throws MalformedPayload {
        return types.take(type, payload);
    }

    @Override
    public String where() {
        return dest;
    }
}
