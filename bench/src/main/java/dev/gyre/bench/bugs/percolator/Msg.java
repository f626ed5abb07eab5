package dev.gyre.bench.bugs.percolator;

import dev.gyre.bench.bugs.support.ListOp;
import java.util.List;

/** The messages of the workload {@code txn-list-append}, and those of Percolator. */
public sealed interface Msg {
    /** Requests a transaction. */
    record Txn(List<ListOp> txn) implements Msg {}

    /** The operations of a committed transaction, with the results of its reads. */
    record TxnOk(List<ListOp> txn) implements Msg {}

    /** Asks the oracle for a timestamp. */
    record NextTimestamp() implements Msg {}

    /** A timestamp that is higher than all earlier ones. */
    record Timestamp(long value) implements Msg {}

    /** A request to the tablet that stores a key. */
    sealed interface ToTablet extends Msg {
        /** Returns the key. */
        long key();

        /** Returns the start timestamp, which also identifies the transaction. */
        long start();
    }

    /** Reads a key as of the start of a transaction. */
    record Get(long key, long start) implements ToTablet {}

    /** Locks a key and stores its new list. The key {@code primary} decides the fate of the transaction. */
    record Prewrite(long key, long start, long primary, List<Long> list) implements ToTablet {}

    /** Turns a lock into a version. */
    record Commit(long key, long start, long timestamp) implements ToTablet {}

    /** Rolls a transaction back at a key, unless it is committed there. */
    record Rollback(long key, long start) implements ToTablet {}

    /** The answer to {@link Get}. */
    record Value(long key, List<Long> list) implements Msg {}

    /** The transaction holds the lock. */
    record Locked() implements Msg {}

    /** The transaction is committed at the key. */
    record Committed(long timestamp) implements Msg {}

    /** The transaction conflicts with another, or has been rolled back. */
    record Aborted() implements Msg {}
}
