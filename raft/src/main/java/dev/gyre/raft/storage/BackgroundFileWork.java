package dev.gyre.raft.storage;

import dev.gyre.core.FileWork;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import java.io.IOException;

/**
 * Works on the contents of snapshots, beside the node's thread. Their promises never fail: as with syncs of the log, what goes wrong is thrown where they
 * would be completed, on the node's thread, and ends the node.
 */
final class BackgroundFileWork {
    /** How a work went. */
    private sealed interface Tried<T> {
        record Done<T>(T value) implements Tried<T> {}

        record Broken<T>(Exception why) implements Tried<T> {}
    }

    private BackgroundFileWork() {}

    /** @param what is done, for messages */
    static <T> Promise<T> on(StorageFile file, String what, FileWork<T> work) {
        var promise = new Promise<T>();
        file.background(inner -> attempt(work, inner))
                .whenDone(outcome -> promise.complete(
                        switch (outcome) {
                            case Outcome.Ok<Tried<T>>(Tried.Done<T>(var value)) -> new Outcome.Ok<>(value);
                            case Outcome.Ok<Tried<T>>(Tried.Broken<T>(var why)) -> throw failure(what, why);
                            case Outcome.Failed<Tried<T>>(var error) -> throw diskFailure(what, error);
                            case Outcome.Unknown<Tried<T>>(var error) -> throw diskFailure(what, error);
                        }));
        return promise;
    }

    private static <T> Tried<T> attempt(FileWork<T> work, StorageFile file) {
        try {
            return new Tried.Done<>(work.run(file));
        } catch (IOException | RuntimeException e) {
            return new Tried.Broken<>(e);
        }
    }

    private static RuntimeException failure(String what, Exception why) {
        return why instanceof StorageException disk ? disk : new InvariantViolation(what + " failed: " + why, why);
    }

    private static StorageException diskFailure(String what, RpcError error) {
        return new StorageException(
                StorageException.Kind.FAILED,
                what + " failed: " + error.text() + ". Look after the disk, and start the node anew");
    }
}
