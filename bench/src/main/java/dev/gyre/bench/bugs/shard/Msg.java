package dev.gyre.bench.bugs.shard;

import dev.gyre.bench.bugs.support.KvCommand;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The messages of the workload {@code lin-kv}, and the requests to the shards. Moves are numbered from 1. */
public sealed interface Msg {
    /** Requests the value of a key. */
    record Read(long key) implements Msg {}

    /** The value of the key. */
    record ReadOk(long value) implements Msg {}

    /** Sets the value of a key. */
    record Write(long key, long value) implements Msg {}

    /** The write is durable. */
    record WriteOk() implements Msg {}

    /** Replaces the value of a key if it is {@code from}. */
    record Cas(long key, long from, long to) implements Msg {}

    /** The replacement is durable. */
    record CasOk() implements Msg {}

    /** Passes an operation to a shard, with a random id that its retries share. */
    record Execute(long id, KvCommand command) implements Msg {}

    /** The value that the key had before the operation, or null if it did not exist. */
    record Executed(@Nullable Long before) implements Msg {}

    /** The shard does not serve the slot, and has ignored the request. */
    record Refused() implements Msg {}

    /** Freezes a slot at the source of a move, and requests its contents. */
    record Export(long move, int slot) implements Msg {}

    /** The contents of the frozen slot. */
    record Exported(Contents contents) implements Msg {}

    /** Makes the target of a move serve a slot. */
    record Import(long move, int slot, Contents contents) implements Msg {}

    /** Deletes a slot at the source of a move. */
    record Drop(long move, int slot) implements Msg {}

    /** Makes the source of a move serve a slot again. Only a bug sends this. */
    record Resume(long move, int slot) implements Msg {}

    /** The step of the move is durable. */
    record Done() implements Msg {}

    /** The values of a slot by key, and the results of its updates by id. */
    record Contents(SortedMap<Long, Long> values, SortedMap<Long, Executed> results) {
        static Contents empty() {
            return new Contents(new TreeMap<>(), new TreeMap<>());
        }

        Contents copy() {
            return new Contents(new TreeMap<>(values), new TreeMap<>(results));
        }
    }
}
