package dev.gyre.stream.checkpoint;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.snapshot.BucketSnapshots;
import dev.gyre.stream.snapshot.ReplicatedSnapshots;
import dev.gyre.stream.snapshot.SnapshotLocation;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.snapshot.SnapshotStores;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** The stores of a node by URL: the one that it is configured with, and any other that the job's log names. */
final class OpenStores {
    private final NodeContext<?, ?> node;
    private final Optional<SnapshotLocation> location;
    private final String configuredUrl;
    private final SnapshotStore configured;
    private final TreeMap<String, SnapshotStore> byUrl = new TreeMap<>();

    OpenStores(SnapshotStores factory, SnapshotStores.Home home) {
        this.node = home.node();
        this.location = factory.storeLocation();
        this.configuredUrl = location.map(SnapshotLocation::toString).orElse(SnapshotRouter.OWN_STORAGE);
        this.configured = factory.open(home);
        byUrl.put(configuredUrl, configured);
        if (location.isPresent()) {
            factory.openEarlier(home).ifPresent(earlier -> byUrl.put(SnapshotRouter.OWN_STORAGE, earlier));
        }
    }

    Optional<SnapshotLocation> location() {
        return location;
    }

    String configuredUrl() {
        return configuredUrl;
    }

    SnapshotStore configured() {
        return configured;
    }

    /** Returns whether this node writes to {@code url}. Another node may have another path to the shared folder. */
    boolean isConfigured(String url) {
        return url.equals(configuredUrl) || (url.startsWith("file:") && configuredUrl.startsWith("file:"));
    }

    /** Returns the store with a URL, with {@link SnapshotRouter#OWN_STORAGE}, or with the path of a savepoint. */
    SnapshotStore at(String url) {
        return byUrl.computeIfAbsent(url, this::open);
    }

    private SnapshotStore open(String url) {
        return url.equals(SnapshotRouter.OWN_STORAGE)
                ? new Absent()
                : BucketSnapshots.at(url, location, node::background);
    }

    /** Deletes this node's replica of the replicated store, if it has one only because of an earlier run. */
    void dissolveEarlierReplica() {
        if (location.isPresent() && byUrl.get(SnapshotRouter.OWN_STORAGE) instanceof ReplicatedSnapshots replica) {
            byUrl.remove(SnapshotRouter.OWN_STORAGE);
            replica.dissolve();
        }
    }

    /** The replicated store, at a node that has no replica of it. */
    private static final class Absent implements SnapshotStore {
        @Override
        public Promise<Stored> put(String name, List<ByteBuffer> content) {
            return missing();
        }

        @Override
        public Promise<byte[]> read(String name, long offset, int length) {
            return missing();
        }

        @Override
        public Promise<Deleted> delete(String name) {
            return Promises.ok(new Deleted(name));
        }

        @Override
        public Promise<List<String>> list() {
            return missing();
        }

        private static <T> Promise<T> missing() {
            return Promise.of(Outcome.of(
                    new RpcError(ErrorCode.KEY_DOES_NOT_EXIST, "this node has no replicated snapshots on its disk")));
        }
    }
}
