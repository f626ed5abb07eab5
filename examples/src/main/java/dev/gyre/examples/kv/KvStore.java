package dev.gyre.examples.kv;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.core.collect.FreezableSortedMap;
import dev.gyre.raft.replicated.Growth;
import dev.gyre.raft.replicated.StateMachine;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replicated state machine of the store. Every replica applies the same writes in the same order, so {@link #serve}
 * must be deterministic.
 *
 * @param values the value of each key. With a {@link FreezableSortedMap}, snapshots and the quota delay no request
 */
public record KvStore(SortedMap<String, String> values) implements StateMachine<KvMsg> {
    @Override
    public boolean isRead(KvMsg request) {
        return request instanceof KvMsg.Get;
    }

    @Override
    public Growth growthOf(KvMsg request) {
        return request instanceof KvMsg.Delete ? Growth.NONE : Growth.POSSIBLE;
    }

    /** Freezes the map. A state of your own needs no such method, because a node does the same by default. */
    @Override
    public Optional<KvStore> copyForSnapshot() {
        return Optional.of(new KvStore(
                values instanceof FreezableSortedMap<String, String> map ? map.freeze() : new TreeMap<>(values)));
    }

    @Override
    public KvMsg serve(KvMsg request) {
        switch (request) {
            case KvMsg.Get(var key) -> {
                return new KvMsg.Value(Optional.ofNullable(values.get(key))
                        .orElseThrow(() -> new RpcError(ErrorCode.KEY_DOES_NOT_EXIST, "there is no key " + key)));
            }
            case KvMsg.Put(var key, var value) -> values.put(key, value);
            case KvMsg.Cas(var key, var expected, var value) -> {
                var current = Optional.ofNullable(values.get(key));
                if (!current.equals(expected)) {
                    throw new RpcError(ErrorCode.PRECONDITION_FAILED, key + " is " + current.orElse("not there"));
                }
                values.put(key, value);
            }
            case KvMsg.Delete(var key) -> values.remove(key);
            case KvMsg.Value value -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "Value is a reply, not a request");
            case KvMsg.Done done -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "Done is a reply, not a request");
        }
        return new KvMsg.Done();
    }
}
