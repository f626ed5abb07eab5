package dev.gyre.bench.client.counter;

import dev.gyre.net.NetSettings;
import dev.gyre.replica.Replica;

/** The machines that a {@link ReplicaNode} can run. */
enum Application {
    COUNTER,
    FREEZABLE_MAP,
    HASH_MAP;

    Replica<?, ?, ? extends Digestible> start(NetSettings settings) {
        return switch (this) {
            case COUNTER -> Replica.start(settings, CounterMachine.SPEC);
            case FREEZABLE_MAP -> Replica.start(settings, Accounts.InFreezableMap.class, Accounts.InFreezableMap::new);
            case HASH_MAP -> Replica.start(settings, Accounts.InHashMap.class, Accounts.InHashMap::new);
        };
    }
}
