package dev.gyre.stream.snapshot;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

/** What goes wrong with a folder of snapshots, for who has to mend it. */
final class FolderErrors {
    private FolderErrors() {}

    /**
     * Something that did not happen.
     *
     * @param what could not be done with the file, as "cannot be written"
     */
    static <T> Outcome<T> failed(Path folder, Path file, String what, IOException e) {
        // The JDK has no types for full and read-only disks; these are the texts of ENOSPC, EDQUOT and EROFS.
        var text = String.valueOf(e.getMessage());
        if (text.contains("No space left") || text.contains("quota exceeded")) {
            return StoreOutcomeFactory.failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    file + " " + what + ": " + text
                            + ". Make room, or retire snapshots sooner; the next one is tried as usual");
        }
        if (!Files.isDirectory(folder)) {
            return StoreOutcomeFactory.failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    file + " " + what + ": the folder " + missing(folder)
                            + " is not there. Make it again, or mount the disk that it is on");
        }
        if (e instanceof AccessDeniedException || text.contains("Read-only file system")) {
            return StoreOutcomeFactory.failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    file + " " + what + ": " + e + ". Let the user of this process write to " + folder
                            + ", or keep snapshots in another folder");
        }
        return StoreOutcomeFactory.failed(ErrorCode.ABORT, file + " " + what + ": " + e);
    }

    /** What has to be made, or mounted: the topmost that is missing. */
    private static Path missing(Path folder) {
        var missing = folder.toAbsolutePath();
        for (var above = missing.getParent(); above != null && !Files.isDirectory(above); above = above.getParent()) {
            missing = above;
        }
        return missing;
    }

    /** Something of which nobody knows whether it happened. */
    static <T> Outcome<T> unknown(String text) {
        return new Outcome.Unknown<>(new RpcError(ErrorCode.CRASH, text));
    }
}
