package dev.gyre.operator.simulation;

import dev.gyre.s3.S3Buckets;
import dev.gyre.stream.snapshot.Bucket;
import dev.gyre.stream.snapshot.SnapshotLocation;

/**
 * The provider that the nodes of this module's tests find by themselves. A simulated node uses it when it learns of a bucket that
 * its own program does not have. It then lacks the credentials, and must not reach a real server.
 */
public final class DefaultBuckets implements Bucket.Provider {
    private final S3Buckets real = new S3Buckets();

    @Override
    public Bucket open(SnapshotLocation location) {
        return location.toString().startsWith(MemoryStore.BUCKET)
                ? new MemoryStore().location(location.toString(), false).open()
                : real.open(location);
    }
}
