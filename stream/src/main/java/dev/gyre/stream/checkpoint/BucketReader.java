package dev.gyre.stream.checkpoint;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import dev.gyre.stream.control.Savepoint;
import dev.gyre.stream.snapshot.SnapshotLocation;

/**
 * The reads of a bucket that happen before a job starts. Methods block, and throw an {@link RpcError} if the bucket
 * cannot be used.
 */
public record BucketReader(SnapshotLocation location) {
    /** Returns whether the location holds a job to resume, and checks that the server supports conditional writes. */
    public boolean holdsJob() {
        var bucket = location.open();
        var seen = Pointer.read(bucket, location);
        Pointer.requireConditions(bucket, location);
        return seen.pointer().isPresent();
    }

    /**
     * Opens the savepoint at the location, like {@link #savepoint()}.
     *
     * @throws IllegalArgumentException also if it does not have this number of key groups
     */
    public Savepoint savepoint(int groups) {
        return SavepointListing.requireGroups(savepoint(), groups);
    }

    /**
     * Reads the listing of the savepoint at the location, and checks that all objects exist.
     *
     * @throws RpcError also if the location has no objects
     * @throws IllegalArgumentException if it has objects, but they are not a complete savepoint
     */
    public Savepoint savepoint() {
        var bucket = location.open();
        var names = bucket.list();
        if (names.isEmpty()) {
            throw new RpcError(ErrorCode.KEY_DOES_NOT_EXIST, location + " is not a savepoint: it has no objects");
        }
        var listing = bucket.get(SavepointListing.NAME)
                .orElseThrow(() -> new IllegalArgumentException(
                        location + " is not a savepoint, or not a complete one: it has no " + SavepointListing.NAME));
        var savepoint = SavepointListing.decode(listing.bytes(), location.toString());
        for (var object : savepoint.snapshot().objects()) {
            if (!names.contains(object)) {
                throw new IllegalArgumentException(
                        "the savepoint in " + location + " lacks the object " + object + ": copy the whole prefix");
            }
        }
        return savepoint;
    }
}
