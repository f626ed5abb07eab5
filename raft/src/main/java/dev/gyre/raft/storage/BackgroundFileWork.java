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
 * Runs long file operations, such as writing a snapshot, off the node's thread. The promises never fail. As with a
 * failed fsync of the log, an error is thrown on the node's thread instead of completing the promise, and stops the
 * node.
 */
final class BackgroundFileWork {
    /** The result or the exception of the work. */
    private sealed interface Tried<T> {
        record Done<T>(T value) implements Tried<T> {}

        record Broken<T>(Exception why) implements Tried<T> {}
    }

    private BackgroundFileWork() {}

    /**
     * Runs {@code work} on the file in the background.
     *
     * @param what describes the work in error messages
     */
    static <T> Promise<T> on(StorageFile file, String what, FileWork<T> work) {
        var promise = new Promise<T>();
        file.background(inner -> attempt(work, inner))
                .whenDone(outcome -> promise.complete(new Outcome.Ok<>(result(what, outcome))));
        return promise;
    }

    private static <T> T result(String what, Outcome<Tried<T>> outcome) {
        return switch (outcome) {
            case Outcome.Ok<Tried<T>>(Tried.Done<T>(var value)) -> value;
            case Outcome.Ok<Tried<T>>(Tried.Broken<T>(var why)) -> throw failure(what, why);
            case Outcome.Failed<Tried<T>>(var error) -> throw diskFailure(what, error);
            case Outcome.Unknown<Tried<T>>(var error) -> throw diskFailure(what, error);
        };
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

    static StorageException diskFailure(String what, RpcError error) {
        return new StorageException(
                StorageException.Kind.FAILED,
                what + " failed: " + error.text() + ". Check the disk, and restart the node");
    }
}
