package dev.gyre.stream.snapshot;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Gives tests of whole jobs access to the replicas of their snapshot store. */
public final class Replicas {
    private final TreeMap<String, ReplicatedSnapshots> stores = new TreeMap<>();

    /** The state machines of all incarnations of all nodes. */
    private final List<ObjectStoreStateMachine> tables = new ArrayList<>();

    /** Returns a factory whose stores this object can inspect. */
    public SnapshotStores of(ReplicatedSnapshots.Settings settings) {
        return home -> {
            var store =
                    (ReplicatedSnapshots) ReplicatedSnapshots.stores(settings).open(home);
            stores.put(home.node().nodeId(), store);
            tables.add(store.table());
            return store;
        };
    }

    /** Returns the object names of each replica, with unfinished uploads last. */
    public List<List<String>> names() {
        return stores.values().stream().map(Replicas::names).toList();
    }

    /**
     * Returns the objects that any replica has, or had when it crashed. Its successor may not have replayed its log yet.
     */
    public List<String> storedAnywhere() {
        return tables.stream()
                .flatMap(table -> table.names().stream())
                .distinct()
                .toList();
    }

    private static List<String> names(ReplicatedSnapshots store) {
        var names = new ArrayList<>(store.table().names());
        store.table().open().forEach(object -> names.add(object.name()));
        return names;
    }
}
