package dev.gyre.stream.writeahead;

import dev.gyre.core.Problem;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The system to which one {@link WriteAheadWriter} writes. It must be able to store a number, the <em>mark</em>,
 * atomically with a list of records. Each writer has its own mark, which says how far its batches have been written, so
 * whoever finds a batch in a snapshot can write exactly the records that are missing.
 *
 * <p>A mark is not negative, and is 0 before anything is written. When a batch has been written completely, the mark is
 * the batch's number. Within a batch it has other values, which must be stored as they are and not be compared by size.
 *
 * <p>Unless stated otherwise, the methods are called on a background thread of the writer, one at a time, and may block.
 * An exception other than a {@link RefusalException} fails the writer, and the job recovers with a new one.
 *
 * @param <R> the type of the records for the destination, such as rows
 */
public interface Destination<R> {
    /**
     * Returns the name of this writer's mark. No other opening of any sink may have the same name, even in another job,
     * so it should contain a random part. This method is called on any thread, and must not block.
     */
    String writer();

    /**
     * Returns the place that records are written to, as messages name it: "table orders" or "topic clicks". It is
     * stored with each batch. This method is called on any thread, and must not block.
     */
    String target();

    /**
     * Connects and checks that records can be written. The writer accepts no records until this method has returned,
     * so that a wrong configuration fails the job before anything is stored in a snapshot.
     */
    void open();

    /**
     * Decodes one of the pieces of {@code batch}, which an earlier version of the program may have prepared for another
     * target or with another layout.
     */
    List<R> decode(StoredBatch batch, byte[] piece);

    /** Returns a short description that identifies a record for people, such as "the row id = 7, name = 'x'". */
    String describe(R record);

    /**
     * Returns the mark of the writer that prepared {@code batch}, or 0 if there is none. That writer may be running, and
     * must not be disturbed. It may have had another {@linkplain StoredBatch#target target}.
     */
    long mark(StoredBatch batch);

    /**
     * Returns whether a mark stays for as long as the records do, so that a missing one proves a loss. Each snapshot then
     * records the last mark, and each start checks it, even if nothing is left to write. The default is false, for
     * marks that expire or are {@linkplain #retire retired}.
     *
     * @since 0.3.0
     */
    default boolean keepsMarks() {
        return false;
    }

    /**
     * Prepares to write a batch of another writer that {@link #mark} has shown to be incomplete, and returns the mark. A
     * destination that cannot compare the mark in {@link #commit} must fence all other writers of this mark first. The
     * default implementation calls {@link #mark}.
     *
     * @return the mark; or the batch's number, to leave the batch out
     */
    default long takeOver(StoredBatch batch) {
        return mark(batch);
    }

    /**
     * Returns how long to wait for the original job to write a batch from a savepoint, before it is {@linkplain #takeOver
     * taken over}. The default is zero. A longer time spares a running original from being fenced, and leaves its
     * refused records to its own program.
     */
    default Duration patience() {
        return Duration.ZERO;
    }

    /**
     * Returns the time after which the destination aborts a transaction, if there is one. A batch is then written in as many
     * transactions as it takes for each to end well within that time. This method must not block. The default is empty.
     *
     * @since 0.5.0
     */
    default Optional<Duration> transactionTimeout() {
        return Optional.empty();
    }

    /**
     * Writes the records, the dead letters and the mark of a transaction atomically.
     *
     * @return true; or false, without having written anything, if the mark is not
     *     {@link Transaction#expectedMark}. The writer then calls {@link #takeOver}, and continues from there
     * @throws RefusalException if one of {@link Transaction#records} will never be accepted. Nothing must have been
     *     written, and the destination must remain usable. A dead letter that is refused is a different failure
     */
    boolean commit(Transaction<R> transaction);

    /**
     * Converts an element of a committable that an earlier version of the connector has stored in a format of its own.
     * This method is called on the worker's thread. The default implementation returns empty.
     *
     * @return the batch, or empty if the connector does not know the format
     */
    default Optional<StoredBatch> migrate(Object stored) {
        return Optional.empty();
    }

    /**
     * Returns a notice for the job's status, worded to follow the name of the sink. A notice of refused records takes
     * its place. This method is called on any thread, and must not block. The default implementation returns empty.
     *
     * @since 0.4.0
     */
    default Optional<Problem> finding() {
        return Optional.empty();
    }

    /**
     * Called when there is nothing left to write, and then about once a minute until there is. It is the place to
     * return a connection to its pool, or to renew a mark that would expire. The default implementation does nothing.
     */
    default void idle() {}

    /**
     * Called when the job will never ask for another writer's mark again: its batches, which this writer has inherited
     * in a recovery or a rescale, are written and are not in the last committed snapshot. Savepoints may still hold
     * them. This method is not called for batches from a savepoint. The default implementation does nothing.
     */
    default void retire(String writer) {}

    /**
     * Called once, when the job will never ask for the mark of any writer of an earlier generation again, on any worker.
     * That is after the second snapshot that this writer takes part in. Savepoints may still hold their batches. The
     * default implementation does nothing.
     */
    default void retireEarlierGenerations() {}

    /**
     * Called on the worker's thread when the writer has been closed, and its committed batches are still being written
     * a few seconds later. The destination may make the current call fail, since the next writer continues from the
     * mark. The default implementation does nothing, so the batches are finished before the JVM exits.
     */
    default void abandon() {}

    /**
     * Releases all resources. This is the last call, and is made even if {@link #open} has failed.
     *
     * @param isComplete whether all batches that this writer has prepared are written
     */
    void close(boolean isComplete);
}
