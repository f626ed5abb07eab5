package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.disk.DiskError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Translates I/O errors in a snapshot folder into outcomes whose messages tell an operator what to do. */
final class FolderErrors {
    private FolderErrors() {}

    /**
     * Returns the outcome of an operation that definitely failed.
     *
     * @param what the failure, such as "cannot be written"
     */
    static <T> Outcome<T> failed(Path folder, Path file, String what, IOException e) {
        var error = DiskError.of(e);
        if (error == DiskError.FULL) {
            return StoreOutcomeFactory.failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    file + " " + what + ": " + e.getMessage()
                            + ". Free some disk space; the next snapshot is attempted as usual");
        }
        if (!Files.isDirectory(folder)) {
            return StoreOutcomeFactory.failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    file + " " + what + ": the folder " + missing(folder)
                            + " does not exist. Create it, or mount its disk");
        }
        if (error == DiskError.DENIED) {
            return StoreOutcomeFactory.failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    file + " " + what + ": " + e + ". Give this process write access to " + folder
                            + ", or keep snapshots in another folder");
        }
        return StoreOutcomeFactory.failed(ErrorCode.ABORT, file + " " + what + ": " + e);
    }

    /** Returns the topmost missing ancestor of {@code folder}, which has to be created or mounted. */
    private static Path missing(Path folder) {
        var missing = folder.toAbsolutePath();
        for (var above = missing.getParent(); above != null && !Files.isDirectory(above); above = above.getParent()) {
            missing = above;
        }
        return missing;
    }

    /** Returns the outcome of an operation that may or may not have taken effect. */
    static <T> Outcome<T> unknown(String text) {
        return new Outcome.Unknown<>(new RpcError(ErrorCode.CRASH, text));
    }
}
