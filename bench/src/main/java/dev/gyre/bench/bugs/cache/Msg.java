package dev.gyre.bench.bugs.cache;

import dev.gyre.bench.bugs.support.KvCommand;
import org.jspecify.annotations.Nullable;

/** The messages of the workload {@code lin-kv}, and those between the gateways and the store. */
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

    /** Extends a session, or asks for a new one if that is over. */
    record Renew(String gateway, long session) implements Msg {}

    /** The gateway's session, which is new if it differs from that of the request. */
    record Renewed(long session) implements Msg {}

    /** Reads a key, and asks the store to track it for a session. */
    record Fetch(long session, long key) implements Msg {}

    /** The value, or null if the key does not exist. It may be cached only if the store tracks it. */
    record Fetched(@Nullable Long value, boolean isTracked) implements Msg {}

    /** Passes a write or a compare-and-set to the store. */
    record Update(KvCommand command) implements Msg {}

    /** The value that the key had before the update. */
    record Updated(@Nullable Long before) implements Msg {}

    /** Tells a gateway to drop a key. */
    record Invalidate(long key) implements Msg {}

    /** The gateway has dropped the key. */
    record Invalidated() implements Msg {}
}
