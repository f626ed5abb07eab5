package dev.gyre.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The way out to one peer or client. The node gathers here what it sends, and hands it over in batches, so that a turn costs one hand-over however much it
 * sends. What was handed over and has not reached the socket yet is bounded; what does not fit is dropped and counted.
 *
 * <p>The first part is for the node's thread, the rest for any.
 */
abstract class SendQueue {
    /** A batch is handed over when it has grown to this, though the turn goes on. */
    static final int BATCH_BYTES = 1 << 16;

    private static final int FIRST_BYTES = 1 << 10;

    /** A batch is larger than {@link #BATCH_BYTES} by its last message, which may be a whole append. */
    private static final int MAX_FIRST_BYTES = 1 << 20;

    private final long maxWaitingBytes;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong dropped = new AtomicLong();
    private @Nullable ByteBuf batch;
    private int messages;
    /** The next batch is likely to be as large, and a buffer grows by copies. */
    private long lastBytes;

    /** @param maxWaitingBytes so much may wait for the socket */
    SendQueue(long maxWaitingBytes) {
        this.maxWaitingBytes = maxWaitingBytes;
    }

    /** Where the next message is to be written; {@link #written} has to follow if it was. */
    final ByteBuf batch() {
        var open = batch;
        if (open == null) {
            open = FireAndForgetChannelOps.BUFFERS.ioBuffer(Math.clamp(lastBytes, FIRST_BYTES, MAX_FIRST_BYTES));
            batch = open;
        }
        return open;
    }

    /** A message is in the batch. Says whether the batch is full. */
    final boolean written() {
        messages++;
        return batch != null && batch.readableBytes() >= BATCH_BYTES;
    }

    /** Whether the batch has its first message. */
    final boolean isFirst() {
        return messages == 1;
    }

    /** Hands the batch over. */
    final void flush() {
        var full = batch;
        int count = messages;
        batch = null;
        messages = 0;
        if (full == null) {
            return;
        }
        long size = full.readableBytes();
        lastBytes = size;
        if (size == 0 || waitingBytes.get() + size > maxWaitingBytes) {
            full.release();
            dropped.addAndGet(count);
            if (size > 0) {
                overflowed();
            }
        } else {
            waitingBytes.addAndGet(size);
            send(full, count);
        }
    }

    /** Takes a batch over; {@link #gone} is to be called when it needs no memory any more. */
    abstract void send(ByteBuf full, int count);

    /** Gives a batch to a socket; its messages count as dropped if they do not leave. */
    final void write(Channel channel, ByteBuf full, int count) {
        int size = full.readableBytes();
        channel.writeAndFlush(full).addListener(written -> {
            gone(size);
            if (!written.isSuccess()) {
                dropped(count);
            }
        });
    }

    /** Returns a protocol version that the receiver is known to read. */
    int protocol() {
        return Hello.OLDEST;
    }

    /** A batch did not fit and was dropped. */
    void overflowed() {}

    /** The connection, if there is one now. */
    @Nullable Channel connection() {
        return null;
    }

    /** Closes the connection when all that was handed over has left. */
    void end() {}

    /** A batch has left, or was dropped. */
    final void gone(long bytes) {
        waitingBytes.addAndGet(-bytes);
    }

    final void dropped(int count) {
        dropped.addAndGet(count);
    }

    /** How much waits for the socket. */
    final long waitingBytes() {
        return waitingBytes.get();
    }

    /** How many messages did not leave, as too much waited, or nobody was there. */
    final long droppedMessages() {
        return dropped.get();
    }
}
