package dev.gyre.stream.checkpoint;

import dev.gyre.stream.codec.Types;
import dev.gyre.stream.manifest.Manifest;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Supplier;

/**
 * The settings with which a worker writes its parts of snapshots.
 *
 * @param types the types that can be serialized
 * @param objectNames returns the object name of the part of a snapshot; unique to this incarnation of the worker
 * @param portionBytes how many bytes of state are written before records are processed again, at least 1
 * @param arePeriodic whether snapshots are taken without being requested
 * @param manifest returns the description of the program with the job's current findings, which every part stores
 */
public record SnapshotSettings(
        Types types,
        LongFunction<String> objectNames,
        int portionBytes,
        boolean arePeriodic,
        Supplier<Optional<Manifest>> manifest) {

    /** Rejects an empty portion, with which no snapshot would ever finish. */
    public SnapshotSettings {
        if (portionBytes < 1) {
            throw new IllegalArgumentException(
                    "a portion of a snapshot must have at least 1 byte, but had " + portionBytes);
        }
    }
}
