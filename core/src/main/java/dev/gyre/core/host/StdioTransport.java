package dev.gyre.core.host;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.codec.ErrorBody;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.core.codec.LineEncoder;
import dev.gyre.core.codec.LineMessage;
import dev.gyre.core.codec.LineWriteBuffer;
import dev.gyre.core.codec.MessageTooLarge;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.host.realtime.Transport;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lines in, and the one writer of the output stream. For the node's thread. */
final class StdioTransport implements Transport {
    /** Output beyond this is written although more input waits: it bounds memory. */
    private static final int FLUSH_BYTES = 1 << 16;

    /** Output is written at least so often although more input waits: who is busy for long must not seem dead. */
    private static final long FLUSH_NANOS = 1_000_000;

    private static final Logger log = LoggerFactory.getLogger(StdioTransport.class);

    private final OutputStream out;
    private final StdioInbox inbox;
    private final LineWriteBuffer buffer = new LineWriteBuffer();
    private final LineEncoder encoder = new LineEncoder(buffer);
    private List<LineMessage> batch = List.of();
    private int next;
    private String nodeId = "";
    private long flushedNanos = System.nanoTime();
    private boolean isLeaving;
    private boolean isStarting;
    private @Nullable IOException failure;

    StdioTransport(OutputStream out, StdioInbox inbox) {
        this.out = out;
        this.inbox = inbox;
    }

    void useNodeId(String id) {
        nodeId = id;
    }

    /** The next message, whatever it is. */
    @Nullable LineMessage pollAny() {
        while (next == batch.size()) {
            var more = inbox.poll();
            if (more == null) {
                return null;
            }
            batch = more;
            next = 0;
        }
        return batch.get(next++);
    }

    /** Puts messages before those that have come since. */
    void takeFirst(List<LineMessage> earlier) {
        var all = new ArrayList<>(earlier);
        all.addAll(batch.subList(next, batch.size()));
        batch = all;
        next = 0;
    }

    @Override
    public @Nullable IncomingMessage poll() {
        for (var message = pollAny(); message != null; message = pollAny()) {
            if (isLeaving) {
                log.debug("{}: dropped: the node ends", message.where());
            } else if (message.type().equals(InitHandshakeMessage.INIT)) {
                refuse(message, ErrorCode.PRECONDITION_FAILED, "this node has its id already");
            } else {
                return message;
            }
        }
        return null;
    }

    /** Answers a message with an error, and logs it. */
    void refuse(LineMessage message, ErrorCode code, String text) {
        log.warn("{}: {}", message.where(), text);
        send(message.src(), OptionalLong.empty(), message.msgId(), new ErrorBody(code.value(), text), ErrorBody.TYPES);
    }

    @Override
    public <M> void send(String dest, OptionalLong msgId, OptionalLong inReplyTo, M payload, PayloadTypes<M> types) {
        int before = buffer.size();
        encoder.encode(nodeId, dest, msgId, inReplyTo, payload, types);
        int bytes = buffer.size() - before - 1;
        boolean isOfCall = msgId.isPresent() || inReplyTo.isPresent();
        // The receiver would skip the line, and the caller would wait in vain. Clients have no such limit.
        if (bytes > StdioHost.MAX_LINE_BYTES && isOfCall && !IncomingMessage.isClientId(dest)) {
            buffer.truncate(before);
            throw new MessageTooLarge(types.of(payload).name(), bytes, StdioHost.MAX_LINE_BYTES);
        }
        if (isStarting && buffer.size() > StdioInbox.MAX_BYTES) {
            log.warn("dropped a message to {}: {} bytes wait for the node to be made", dest, before);
            buffer.truncate(before);
        } else if (buffer.size() >= FLUSH_BYTES && !isStarting) {
            write(); // a step may send more than fits into memory
        }
    }

    @Override
    public int maxMessageBytes() {
        return StdioHost.MAX_LINE_BYTES;
    }

    /** Keeps all that is sent until {@link #sendFirst}. */
    void begin(String id) {
        flush();
        nodeId = id;
        isStarting = true;
    }

    /** Puts what this action sends before all that waits to be written. */
    void sendFirst(Runnable action) {
        var waiting = buffer.drain();
        action.run();
        buffer.write(waiting, 0, waiting.length);
        isStarting = false;
    }

    private void write() {
        try {
            buffer.drainTo(out);
        } catch (IOException e) {
            failure = e;
            buffer.truncate(0);
        }
        flushedNanos = System.nanoTime();
    }

    @Override
    public void flushIfDue() {
        if (buffer.size() > 0 && System.nanoTime() - flushedNanos >= FLUSH_NANOS) {
            flush();
        }
    }

    @Override
    public void flush() {
        if (buffer.size() > 0) {
            write();
        }
        if (failure != null) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public void disconnect() {
        isLeaving = true;
    }
}
