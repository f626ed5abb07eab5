package dev.gyre.net.channel;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing messages for one peer or client.
 *
 * <p>The node's thread appends messages to a batch, and hands the batch to the connection at the end of its turn or
 * when the batch is full. A turn therefore costs one write per receiver, however many messages it sends. The bytes that
 * have been handed over but not yet written to the socket are limited; a batch that would exceed the limit is dropped
 * and counted.
 *
 * <p>Only the node's thread may fill and flush the batch. The counters may be read and updated from any thread.
 */
public abstract class SendQueue {
    /** A batch of this size is flushed without waiting for the end of the turn. */
    private static final int FULL_BATCH_BYTES = 1 << 16;

    private static final int MIN_CAPACITY = 1 << 10;

    /** A batch exceeds {@link #FULL_BATCH_BYTES} by its last message, which may be a large Raft append. */
    private static final int MAX_INITIAL_CAPACITY = 1 << 20;

    private final long maxWaitingBytes;
    private final AtomicLong waitingBytes = new AtomicLong();
    private final AtomicLong droppedMessages = new AtomicLong();
    private @Nullable ByteBuf batch;
    private int batchMessages;

    /** The initial capacity of the next batch, which is likely to be as large. Growing a buffer copies it. */
    private long lastBatchBytes;

    /** Creates a queue in which at most {@code maxWaitingBytes} may wait for the socket. */
    protected SendQueue(long maxWaitingBytes) {
        this.maxWaitingBytes = maxWaitingBytes;
    }

    /** Returns the buffer for the next message. After writing one, the caller must call {@link #countMessage}. */
    protected final ByteBuf batch() {
        var current = batch;
        if (current == null) {
            current = Channels.ALLOCATOR.ioBuffer(Math.clamp(lastBatchBytes, MIN_CAPACITY, MAX_INITIAL_CAPACITY));
            batch = current;
        }
        return current;
    }

    /** Records that a message has been written to the {@link #batch}. */
    protected final void countMessage() {
        batchMessages++;
    }

    /** Returns whether the batch should be flushed before the end of the turn. */
    public final boolean isBatchFull() {
        return batch != null && batch.readableBytes() >= FULL_BATCH_BYTES;
    }

    /** Returns the number of messages that have been appended since the last flush. */
    public final int batchMessages() {
        return batchMessages;
    }

    /** Hands the batch to the connection, or drops it if too much is waiting already. */
    public final void flush() {
        var flushed = batch;
        int messages = batchMessages;
        batch = null;
        batchMessages = 0;
        if (flushed == null) {
            return;
        }
        long size = flushed.readableBytes();
        lastBatchBytes = size;
        if (size == 0 || waitingBytes.get() + size > maxWaitingBytes) {
            flushed.release();
            countDropped(messages);
            if (size > 0) {
                onOverflow();
            }
        } else {
            waitingBytes.addAndGet(size);
            waitingChanged(size);
            send(flushed, messages);
        }
    }

    /**
     * Takes ownership of a flushed batch. The implementation must eventually pass it to {@link #write}, or release it
     * and call {@link #releaseBytes}.
     */
    protected abstract void send(ByteBuf batch, int messages);

    /** Called when a batch has been dropped because too much was waiting. */
    protected void onOverflow() {}

    /** Writes a batch to a channel. If the write fails, its messages are counted as dropped. */
    protected final void write(Channel channel, ByteBuf batch, int messages) {
        int size = batch.readableBytes();
        channel.writeAndFlush(batch).addListener(written -> {
            releaseBytes(size);
            if (!written.isSuccess()) {
                countDropped(messages);
            }
        });
    }

    /** Records that a flushed batch of this size has been written or discarded. */
    protected final void releaseBytes(long bytes) {
        waitingBytes.addAndGet(-bytes);
        waitingChanged(-bytes);
    }

    /** Called on any thread after the {@link #waitingBytes} have changed by this much. */
    protected void waitingChanged(long bytes) {}

    protected final void countDropped(int messages) {
        droppedMessages.addAndGet(messages);
    }

    /** Returns the bytes that have been flushed but not yet written to the socket. */
    public final long waitingBytes() {
        return waitingBytes.get();
    }

    /** Returns the number of messages that were dropped because the queue was full or the receiver was unreachable. */
    public final long droppedMessages() {
        return droppedMessages.get();
    }

    /** Returns the channel to which this queue currently writes, if there is one. */
    public @Nullable Channel channel() {
        return null;
    }

    /** Closes the channel, if there is one, once all flushed batches have been written. */
    public void close() {}
}
