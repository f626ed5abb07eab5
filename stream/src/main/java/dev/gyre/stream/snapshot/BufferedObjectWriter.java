package dev.gyre.stream.snapshot;

import dev.gyre.core.Promise;
import dev.gyre.stream.async.Promises;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** Buffers an object and stores it with a single {@code put}, for stores that cannot write incrementally. */
final class BufferedObjectWriter implements SnapshotStore.Writing {
    private final SnapshotStore store;
    private final String name;
    private final List<ByteBuffer> content = new ArrayList<>();

    BufferedObjectWriter(SnapshotStore store, String name) {
        this.store = store;
        this.name = name;
    }

    @Override
    public Promise<Integer> write(ByteBuffer bytes) {
        content.add(bytes);
        return Promises.ok(bytes.remaining());
    }

    @Override
    public Promise<SnapshotStore.Stored> finish() {
        var all = List.copyOf(content);
        content.clear(); // so that the store can release buffers as it writes them
        return store.put(name, all);
    }

    @Override
    public void giveUp() {
        content.clear();
    }
}
