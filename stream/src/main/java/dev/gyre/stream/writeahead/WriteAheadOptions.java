package dev.gyre.stream.writeahead;

import java.util.Optional;
import java.util.function.Consumer;

/**
 * The settings of a {@link WriteAheadWriter} or a {@link RefusalHandler}, which a connector offers to its users.
 * Instances are immutable: each {@code with} method returns a modified copy.
 *
 * @param <R> the type of the records for the destination
 */
public final class WriteAheadOptions<R> {
    /** The default buffer is this fraction of the heap: there may be many writers, and a snapshot copies each buffer. */
    private static final int HEAP_SHARE = 32;

    /** The largest default buffer. Larger transactions are no faster, and the snapshots of a cluster have limited room. */
    private static final long MAX_DEFAULT_BYTES = 32L << 20;

    /** The largest buffer, which keeps a batch well below the size limit of a snapshot's section. */
    private static final long MAX_BYTES = 512L << 20;

    private final long bufferBytes;
    private final Optional<Consumer<? super RefusedRecord<R>>> handler;
    private final boolean hasDeadLetters;

    private WriteAheadOptions(
            long bufferBytes, Optional<Consumer<? super RefusedRecord<R>>> handler, boolean hasDeadLetters) {
        this.bufferBytes = bufferBytes;
        this.handler = handler;
        this.hasDeadLetters = hasDeadLetters;
    }

    /**
     * Returns the defaults: a buffer of a thirty-second of the maximum heap but at most 32 MiB, no handler and no dead
     * letters. A refused record then fails the job, unless {@code onError()} precedes the sink.
     */
    public static <R> WriteAheadOptions<R> defaults() {
        long bytes = Math.min(Runtime.getRuntime().maxMemory() / HEAP_SHARE, MAX_DEFAULT_BYTES);
        return new WriteAheadOptions<>(bytes, Optional.empty(), false);
    }

    /**
     * Returns a copy with another limit on the bytes that each writer holds. At half the limit the job takes a
     * snapshot, and at the limit it applies backpressure.
     *
     * @throws IllegalArgumentException if {@code bytes} is less than 1 or more than 512 MiB
     */
    public WriteAheadOptions<R> withBufferBytes(long bytes) {
        if (bytes < 1 || bytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "the buffer of a sink must have from 1 to " + MAX_BYTES + " bytes, but had " + bytes);
        }
        return new WriteAheadOptions<>(bytes, handler, hasDeadLetters);
    }

    /**
     * Returns a copy that passes each refused record to {@code action}, at least once, and then continues. The action
     * returns before the record counts as done; if it throws, the job recovers and reports the record again.
     *
     * @param action called on the background threads of all workers, so it must be thread-safe, and may block
     */
    public WriteAheadOptions<R> withRefusalHandler(Consumer<? super RefusedRecord<R>> action) {
        return new WriteAheadOptions<>(bufferBytes, Optional.of(action), hasDeadLetters);
    }

    /**
     * Returns a copy that has the destination store each refused record as a {@linkplain Transaction#deadLetters dead
     * letter}. A dead letter is part of the transaction that moves the mark past its record, so it is stored exactly
     * once.
     */
    public WriteAheadOptions<R> withDeadLetters() {
        return new WriteAheadOptions<>(bufferBytes, handler, true);
    }

    /** Returns the limit on the bytes that each writer holds. */
    public long bufferBytes() {
        return bufferBytes;
    }

    /** Returns whether the destination stores refused records. */
    public boolean hasDeadLetters() {
        return hasDeadLetters;
    }

    Optional<Consumer<? super RefusedRecord<R>>> handler() {
        return handler;
    }
}
