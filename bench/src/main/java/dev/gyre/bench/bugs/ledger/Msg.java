package dev.gyre.bench.bugs.ledger;

import dev.gyre.bench.bugs.support.ListOp;
import java.util.List;
import java.util.SortedMap;

/** The messages of the workload {@code txn-list-append}, and those of the brokers. */
public sealed interface Msg {
    /** Requests a transaction. */
    record Txn(List<ListOp> txn) implements Msg {}

    /** The operations of the confirmed transaction, with the results of its reads. */
    record TxnOk(List<ListOp> txn) implements Msg {}

    /** Passes a transaction to the writer of a ledger. No other accepts it, so that one can detect all duplicates. */
    record Forward(long ledger, long id, List<ListOp> txn) implements Msg {}

    /** Requests the metadata. */
    record Lookup() implements Msg {}

    /** Replaces the metadata if it has the preceding version. */
    record Replace(Ledger ledger) implements Msg {}

    /** The metadata, which is durable. */
    record Current(Ledger ledger) implements Msg {}

    /** Stores an entry at a bookie. */
    record Add(long ledger, long entry, List<ListOp> txn) implements Msg {}

    /** The entry is durable. */
    record Added() implements Msg {}

    /** Makes a bookie refuse further entries of a ledger and of all earlier ones. */
    record Fence(long ledger) implements Msg {}

    /** The bookie refuses the entries of the ledger. */
    record Fenced() implements Msg {}

    /** Requests a bookie's entries from a number on, and may fence the ledger first. */
    record Scan(long ledger, long firstEntry, boolean fences) implements Msg {}

    /** The entries by number, which may have gaps. */
    record Scanned(SortedMap<Long, List<ListOp>> entries) implements Msg {}
}
