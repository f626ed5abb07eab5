package dev.gyre.stream.checkpoint;

import java.util.stream.Stream;
import dev.gyre.stream.control.ClusterIdentity;
import dev.gyre.core.Storage;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.RpcError;
import java.util.ArrayList;
import java.util.Optional;
import java.util.List;
import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.gyre.core.json.JsonRecords;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.Savepoint;

/**
 * The description of a savepoint, which is written last. Its JSON type and the names of its components are part of the
 * stored format.
 */
@JsonTypeName("manifest")
record SavepointListing(int version, int groups, CommittedSnapshot snapshot) {
    static final String NAME = "savepoint.json";
    private static final int VERSION = 1;
    private static final JsonRecords<SavepointListing> JSON = JsonRecords.of(SavepointListing.class);

    static byte[] encode(int groups, CommittedSnapshot snapshot) {
        return JSON.encode(new SavepointListing(VERSION, groups, snapshot));
    }

    /**
     * Returns the savepoint at {@code place}, which is a path or a URL.
     *
     * @throws IllegalArgumentException if the listing is damaged, or has another version
     */
    static Savepoint decode(byte[] json, String place) {
        SavepointListing listing;
        try {
            listing = JSON.decode(json);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(NAME + " in " + place + " cannot be read: " + e, e);
        }
        if (listing.version != VERSION) {
            throw new IllegalArgumentException("the savepoint in " + place + " has version " + listing.version
                    + ", but this program reads version " + VERSION + ": use the program that wrote it");
        }
        return new Savepoint(place, listing.groups, listing.snapshot);
    }

    /** Returns the savepoint, or throws {@link IllegalArgumentException} if it has another number of key groups. */
    static Savepoint requireGroups(Savepoint savepoint, int groups) {
        if (savepoint.groups() != groups) {
            throw new IllegalArgumentException("the savepoint in " + savepoint.folder() + " has " + savepoint.groups()
                    + " key groups, but the job has " + groups + ": pass the savepoint's number to Job.named");
        }
        return savepoint;
    }

/**
 * Returns those objects of a place that belong to its savepoint, with the listing last.
 *
 * @throws RpcError if the place holds a job, or has no readable listing
 */
static List<String> objectsToDelete(List<String> names, Optional<byte[]> listing, String place) {
try {
var json = listing.filter(present -> !names.contains(Pointer.NAME))
.orElseThrow(() -> new IllegalArgumentException(place + " is not a savepoint, or not a complete one"));
var parts = decode(json, place).snapshot().objects();
return Stream.concat(names.stream().filter(name -> parts.contains(name) || ClusterIdentity.isFile(name)), Stream.of(NAME)).toList();
} catch (IllegalArgumentException e) {
throw new RpcError(ErrorCode.PRECONDITION_FAILED, e.getMessage() + ". Nothing was deleted");
}
}
}
