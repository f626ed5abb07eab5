package dev.gyre.bench.bugs.paxos;

import org.jspecify.annotations.Nullable;

/** The messages of the workload {@code lin-kv}, and those of CASPaxos. */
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

    /** A message between a proposer and an acceptor. */
    sealed interface Paxos extends Msg {}

    /** Asks an acceptor to reject all lower ballots. */
    record Prepare(long key, long ballot) implements Paxos {}

    /** Grants a {@link Prepare}, and reports the last accepted value with its ballot. */
    record Prepared(
            long key, long ballot, long accepted, @Nullable Long value) implements Paxos {}

    /** Proposes a value. Null means that the key does not exist. */
    record Accept(long key, long ballot, @Nullable Long value) implements Paxos {}

    /** The proposed value is durable at the sender. */
    record Accepted(long key, long ballot) implements Paxos {}

    /** The round of a ballot has succeeded. Only a bug sends this. */
    record Prune(long key, long ballot) implements Paxos {}

    /** The sender has promised a higher ballot. */
    record Rejected(long key, long ballot, long promised) implements Paxos {}
}
