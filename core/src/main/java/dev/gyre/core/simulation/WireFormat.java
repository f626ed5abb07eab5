package dev.gyre.core.simulation;

import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.LineDecoder;
import dev.gyre.core.codec.LineEncoder;
import dev.gyre.core.codec.LineWriteBuffer;
import dev.gyre.core.codec.MalformedLine;
import dev.gyre.core.codec.MalformedPayload;
import dev.gyre.core.codec.MessageTooLarge;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.StdioHost;

/**
 * Passes a node's messages through the codec that a process uses, so that a receiver gets what it would get from a network.
 * A {@code Long} in a {@code List<Object>}, for example, arrives as an {@code Integer}. Not thread-safe.
 */
final class WireFormat {
    static final int MAX_BYTES = StdioHost.MAX_LINE_BYTES;

    private final LineWriteBuffer buffer = new LineWriteBuffer();
    private final LineEncoder encoder = new LineEncoder(buffer);
    private final LineDecoder decoder = new LineDecoder();

    WireFormat() {
        decoder.trustNodes();
    }

    /**
     * Returns the message as it arrives. If it cannot be decoded, its payload is the JSON, which the receiver then rejects
     * just as a process would. A message to a client is only checked, because clients have decoders of their own.
     *
     * @throws IllegalArgumentException if the payload cannot be encoded, or is too large
     */
    <P> Letter transmit(Letter letter, P payload, PayloadTypes<P> types) {
        if (payload instanceof ErrorBody) {
            return letter;
        }
        encoder.encode(letter.src(), letter.dest(), letter.msgId(), letter.inReplyTo(), payload, types);
        var line = buffer.drain();
        if (line.length - 1 > MAX_BYTES) {
            throw new MessageTooLarge(letter.type(), line.length - 1, MAX_BYTES);
        }
        if (SimulatedNetwork.isClient(letter.dest())) {
            return letter;
        }
        try {
            var decoded = decoder.decode(line, 0, line.length - 1, 1).payload(types);
            return new Letter(letter.src(), letter.dest(), letter.type(), letter.msgId(), letter.inReplyTo(), decoded);
        } catch (MalformedLine | MalformedPayload rejected) {
            return Letter.ofBody(letter.src(), letter.dest(), letter.toBody());
        }
    }
}
