package dev.gyre.core.codec;

import java.util.OptionalLong;

/**
 * A message within one process, between threads or in a simulation. Its payload is passed by reference when it belongs to the receiver's protocol, else by way of the
 * wire's form.
 *
 * @param weight how many bytes of the heap it counts as while it waits in an inbox; 0 where nothing is counted
 */
public record LocalMessage(
        String src, String dest, String type, OptionalLong msgId, OptionalLong inReplyTo, Object payload, int weight)
        implements IncomingMessage {
    /** An error in reply to a request that could not be delivered, as if its receiver had sent it. */
    public static LocalMessage refusal(String src, String dest, OptionalLong inReplyTo, ErrorBody error) {
        return new LocalMessage(src, dest, ErrorBody.TYPE, OptionalLong.empty(), inReplyTo, error, 0);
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
