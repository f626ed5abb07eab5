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
import dev.gyre.core.log.SafeLogger;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Takes decoded lines from the {@link StdioInbox}, and buffers and writes the output stream. Used on the node's thread
 * only.
 */
final class StdioTransport implements Transport {
    /** The buffer size at which output is written even though more input is waiting. */
    private static final int FLUSH_BYTES = 1 << 16;

    /** The maximum delay of output while more input is waiting, so that a busy node does not appear dead. */
    private static final long FLUSH_NANOS = 1_000_000;

    private static final Logger log = SafeLogger.of(StdioTransport.class);

    private final OutputStream out;
    private final StdioInbox inbox;
    private final LineWriteBuffer buffer = new LineWriteBuffer();
    private final LineEncoder encoder = new LineEncoder(buffer);
    private List<LineMessage> batch = List.of();
    private int next;
    private String nodeId = "";
    private long flushedNanos = System.nanoTime();
    private boolean isShuttingDown;
    private boolean isStarting;
    private @Nullable IOException failure;

    StdioTransport(OutputStream out, StdioInbox inbox) {
        this.out = out;
        this.inbox = inbox;
    }

    void useNodeId(String id) {
        nodeId = id;
    }

    /** Returns the next message, including {@code init} messages, or null if there is none. */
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

    /** Puts {@code earlier} in front of the messages that have not been polled yet. */
    void takeFirst(List<LineMessage> earlier) {
        var all = new ArrayList<>(earlier);
        all.addAll(batch.subList(next, batch.size()));
        batch = all;
        next = 0;
    }

    @Override
    public @Nullable IncomingMessage poll() {
        for (var message = pollAny(); message != null; message = pollAny()) {
            if (isShuttingDown) {
                log.debug("{}: dropped: the node is shutting down", message.where());
            } else if (message.type().equals(InitHandshakeMessage.INIT)) {
                refuse(message, ErrorCode.PRECONDITION_FAILED, "this node is already initialized");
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
            log.warn(
                    "dropped a message to {}: {} bytes of output are already waiting for the service's factory to return",
                    dest,
                    before);
            buffer.truncate(before);
        } else if (buffer.size() >= FLUSH_BYTES && !isStarting) {
            write(); // a step may send more than fits into memory
        }
    }

    @Override
    public int maxMessageBytes() {
        return StdioHost.MAX_LINE_BYTES;
    }

    /** Sets the node's id, and holds back all output until {@link #sendFirst}. */
    void begin(String id) {
        flush();
        nodeId = id;
        isStarting = true;
    }

    /** Runs {@code action}, and puts the messages that it sends in front of the output that was held back. */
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
        isShuttingDown = true;
    }
}
