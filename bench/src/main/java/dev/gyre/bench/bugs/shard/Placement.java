package dev.gyre.bench.bugs.shard;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** One node's belief about which shard has each slot. Every node starts with the same. */
final class Placement {
    static final int SLOTS = 4;

    private static final List<String> SHARDS = List.of("shard0", "shard1");

    private final Map<Integer, String> moved = new HashMap<>();

    static int slotOf(long key) {
        return Math.floorMod(key, SLOTS);
    }

    static String otherThan(String shard) {
        return SHARDS.get(1 - SHARDS.indexOf(shard));
    }

    String ownerOf(int slot) {
        return moved.getOrDefault(slot, SHARDS.get(slot % SHARDS.size()));
    }

    void assign(int slot, String shard) {
        moved.put(slot, shard);
    }
}
