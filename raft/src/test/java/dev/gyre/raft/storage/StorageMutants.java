package dev.gyre.raft.storage;

import dev.gyre.raft.Mutant;
import dev.gyre.raft.MutantList;
import java.util.List;

/** Bugs to plant in the log's storage, which the simulation of whole services does not reach. */
public final class StorageMutants {
    private static final List<Mutant> ALL = List.of(
            // A service reads a received snapshot at once, which also syncs it. A crash before that is very rare.
            new Mutant(
                    "a snapshot counts before it is synced",
                    "storage/SnapshotFiles",
                    "one -> one.part.file().sync()",
                    "one -> Promise.of(new Outcome.Ok<>(new Storage.Synced()))"));

    public static final MutantList LIST = new MutantList("storage", ALL, 1, RaftLogCrashTest.class, 1_000, List.of());

    private StorageMutants() {}
}
