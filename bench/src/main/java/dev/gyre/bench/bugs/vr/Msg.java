package dev.gyre.bench.bugs.vr;

import dev.gyre.bench.bugs.support.KvCommand;
import java.util.List;

/** The messages of the workload {@code lin-kv}, and those of Viewstamped Replication. */
public sealed interface Msg {
    /** Requests the value of a key. */
    record Read(long key) implements Msg {}

    /** The value of the key. */
    record ReadOk(long value) implements Msg {}

    /** Sets the value of a key. */
    record Write(long key, long value) implements Msg {}

    /** The write is committed. */
    record WriteOk() implements Msg {}

    /** Replaces the value of a key if it is {@code from}. */
    record Cas(long key, long from, long to) implements Msg {}

    /** The replacement is committed. */
    record CasOk() implements Msg {}

    /** A client's request, on its way from a backup to the primary. */
    record Forward(Entry entry) implements Msg {}

    /** A message of the replication protocol. Positions in the log are counts of the entries before them. */
    sealed interface Vr extends Msg {
        /** Returns the sender's view. */
        long view();
    }

    /** Replicates entries. Without any, it is a heartbeat, and also announces the start of the view. */
    record Prepare(long view, Suffix suffix, int committed) implements Vr {}

    /** The first {@code length} entries of the view's log are durable at the sender. */
    record PrepareOk(long view, int length) implements Vr {}

    /** The sender has left all earlier views. */
    record StartViewChange(long view, int committed) implements Vr {}

    /** Offers the new primary the entries that it has not committed, from the log of {@code normalView}. */
    record DoViewChange(long view, long normalView, Suffix suffix) implements Vr {}

    /** Asks the primary for the rest of its log. */
    record GetState(long view, int from) implements Vr {}

    /** The rest of the primary's log. */
    record NewState(long view, Suffix suffix, int committed) implements Vr {}

    /** An operation, with a random id by which its duplicates are recognized. */
    record Entry(long id, KvCommand command) {}

    /** The entries of a log from a position to its end. */
    record Suffix(int from, List<Entry> entries) {
        int end() {
            return from + entries.size();
        }
    }
}
