package dev.gyre.bench.bugs.twophase;

import dev.gyre.bench.bugs.support.ListOp;
import java.util.List;
import java.util.SortedMap;

/** The messages of the workload {@code txn-list-append}, and those of two-phase commit. */
public sealed interface Msg {
    /** Requests a transaction. */
    record Txn(List<ListOp> txn) implements Msg {}

    /** The operations of a committed transaction, with the results of its reads. */
    record TxnOk(List<ListOp> txn) implements Msg {}

    /** Asks a participant to lock the keys of its operations, and to vote. */
    record Prepare(TxnId id, List<ListOp> ops) implements Msg {}

    /** A vote to commit, with the lists of the locked keys before the transaction. */
    record Prepared(TxnId id, SortedMap<Long, List<Long>> lists) implements Msg {}

    /** A vote to abort, because a key is locked. */
    record Refused(TxnId id) implements Msg {}

    /** The coordinator's decision. */
    record Decision(TxnId id, boolean commits) implements Msg {}

    /** The commit is durable at the sender, which will not ask about it again. */
    record Committed(TxnId id) implements Msg {}

    /** Asks the coordinator whether it has aborted a prepared transaction. */
    record Inquire(TxnId id) implements Msg {}

    /** The name of a transaction. */
    record TxnId(String coordinator, long number) {}
}
