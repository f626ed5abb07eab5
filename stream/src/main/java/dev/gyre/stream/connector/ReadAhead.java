package dev.gyre.stream.connector;

import java.util.ArrayDeque;
import java.util.Optional;

/**
 * A limit on the bytes that a source has fetched and not yet emitted, for all its partitions and all workers of a process
 * together. The source creates one instance, and {@linkplain #newQueue a queue} for each partition that it opens. A
 * background thread asks the queue for its {@linkplain Queue#room room}, fetches about that much and adds it as a batch.
 * The worker takes the batches.
 *
 * <p>Each open queue has an equal share of the limit, which holds two batches: one is emitted while the next is fetched.
 * A partition that is not polled, because it is too far ahead in event time, can therefore not starve the others. For
 * the same reason an empty queue always has a little room, even if queues that were opened before it still hold more
 * than their present share. The limit is exceeded only by that, and by batches that are larger than the room, as a
 * single large record has to be.
 *
 * <p>This class and its queues are thread-safe.
 */
public final class ReadAhead {
    /** The default limit. It covers the latency of a remote system at several hundred megabytes per second. */
    private static final long DEFAULT_BYTES = 64L << 20;

    /** The default limit is at most this part of the heap, since a job may have several sources. */
    private static final int HEAP_PARTS = 16;

    /** The most room that an empty queue has when the limit is reached. */
    private static final long RESERVE_BYTES = 64 << 10;

    private final long limitBytes;
    private final Object lock = new Object();
    private long heldBytes;
    private int queues;

    private ReadAhead(long limitBytes) {
        this.limitBytes = limitBytes;
    }

    /**
     * Returns a new instance with the given limit.
     *
     * @throws IllegalArgumentException if {@code bytes} is not positive
     */
    public static ReadAhead ofBytes(long bytes) {
        if (bytes <= 0) {
            throw new IllegalArgumentException("the read-ahead must be a positive number of bytes, but was " + bytes);
        }
        return new ReadAhead(bytes);
    }

    /** Returns the limit for a source that has none configured: 64 MiB, or a sixteenth of the heap if that is less. */
    public static long defaultBytes() {
        return Math.min(DEFAULT_BYTES, Runtime.getRuntime().maxMemory() / HEAP_PARTS);
    }

    /** Returns the limit in bytes. */
    public long limitBytes() {
        return limitBytes;
    }

    /** Returns the bytes that all open queues hold, including the batches that are being emitted. */
    public long heldBytes() {
        synchronized (lock) {
            return heldBytes;
        }
    }

    /**
     * Opens the queue of a partition, which must be closed with the partition.
     *
     * @param onRoom wakes the fetching thread. It is run by {@link Queue#take} when the queue has room again after
     *     {@link Queue#room} has returned 0, and must not block.
     * @param <B> the type of the batches
     */
    public <B> Queue<B> newQueue(Runnable onRoom) {
        synchronized (lock) {
            queues++;
        }
        return new Queue<>(onRoom);
    }

    private record Sized<B>(B batch, long bytes) {}

    /**
     * The batches of one partition, on their way from a background thread to the worker.
     *
     * @param <B> the type of the batches
     */
    public final class Queue<B> implements AutoCloseable {
        private final Runnable onRoom;
        private final ArrayDeque<Sized<B>> waiting = new ArrayDeque<>();
        private long ownBytes;
        /** The size of the batch that was taken last. */
        private long takenBytes;

        private boolean isRoomAwaited;
        private boolean isClosed;
        private volatile boolean isEmpty = true;

        private Queue(Runnable onRoom) {
            this.onRoom = onRoom;
        }

        /** Returns the size in bytes that the next batch should not exceed, or 0 if nothing should be fetched now. */
        public long room() {
            synchronized (lock) {
                long room = currentRoom();
                isRoomAwaited = room == 0;
                return room;
            }
        }

        private long currentRoom() {
            if (isClosed) {
                return 0;
            }
            long batchBytes = Math.max(1, limitBytes / queues / 2);
            if (ownBytes <= batchBytes && heldBytes + batchBytes <= limitBytes) {
                return batchBytes;
            }
            return ownBytes == 0 ? Math.min(batchBytes, RESERVE_BYTES) : 0;
        }

        /**
         * Appends a batch, whether or not there is room for it. A closed queue drops it.
         *
         * @param bytes an estimate of the heap that the batch occupies, including the overhead of its objects
         * @throws IllegalArgumentException if {@code bytes} is negative
         */
        public void add(B batch, long bytes) {
            if (bytes < 0) {
                throw new IllegalArgumentException("the size of a batch must not be negative, but was " + bytes);
            }
            synchronized (lock) {
                if (!isClosed) {
                    waiting.add(new Sized<>(batch, bytes));
                    isEmpty = false;
                    hold(bytes);
                }
            }
        }

        /**
         * Removes and returns the oldest batch, if there is one. Its bytes count until the next call, so call this only
         * when the previous batch has been emitted completely, and do not keep that batch.
         */
        public Optional<B> take() {
            Sized<B> next;
            boolean hasRoomAgain;
            synchronized (lock) {
                hold(-takenBytes);
                next = waiting.poll();
                takenBytes = next == null ? 0 : next.bytes();
                isEmpty = waiting.isEmpty();
                hasRoomAgain = isRoomAwaited && currentRoom() > 0;
                isRoomAwaited &= !hasRoomAgain;
            }
            if (hasRoomAgain) {
                onRoom.run();
            }
            return next == null ? Optional.empty() : Optional.of(next.batch());
        }

        /** Returns whether {@link #take} would return nothing. This is cheap enough for a partition's {@code isReady}. */
        public boolean isEmpty() {
            return isEmpty;
        }

        private void hold(long bytes) {
            ownBytes += bytes;
            heldBytes += bytes;
        }

        /** Drops all batches, and leaves the queue's share to the others. Closing again has no effect. */
        @Override
        public void close() {
            synchronized (lock) {
                if (!isClosed) {
                    isClosed = true;
                    queues--;
                    waiting.clear();
                    isEmpty = true;
                    takenBytes = 0;
                    hold(-ownBytes);
                }
            }
        }
    }
}
