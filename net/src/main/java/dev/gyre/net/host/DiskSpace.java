package dev.gyre.net.host;

import dev.gyre.core.NodeProblem;
import dev.gyre.core.health.Finding;
import dev.gyre.core.health.Severity;
import java.io.File;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The free space on the disk of a node's folder. It is low if less than a tenth of the disk is free, and that is less than
 * a gibibyte or than the node's own files, which a snapshot or a restore may have to write once more. A share alone would
 * raise alarms on a large disk that others have filled. One thread checks, and any may read the sizes.
 */
final class DiskSpace {
    private static final long MIN_FREE_BYTES = 1L << 30;
    private static final int MIN_FREE_SHARE = 10;

    /** Measuring the folder visits every file, so it is done about once a minute, and only if the result matters. */
    private static final int CHECKS_PER_MEASUREMENT = 60;

    private final File folder;
    private volatile double freeBytes = Double.NaN;
    private volatile double totalBytes = Double.NaN;
    private long ownBytes;
    private long checks;

    DiskSpace(File folder) {
        this.folder = folder;
    }

    double freeBytes() {
        return freeBytes;
    }

    double totalBytes() {
        return totalBytes;
    }

    /**
     * Returns a warning if the space is low.
     *
     * @param progress runs whenever the disk has answered
     */
    Optional<Finding> check(Runnable progress) {
        long free = folder.getUsableSpace();
        long total = folder.getTotalSpace(); // 0 if the folder is gone, or its file system reports no size
        freeBytes = total == 0 ? Double.NaN : (double) free;
        totalBytes = total == 0 ? Double.NaN : (double) total;
        if (free >= total / MIN_FREE_SHARE || (free >= MIN_FREE_BYTES && free >= ownBytes(progress))) {
            return Optional.empty();
        }
        var text = "only " + (free >> 20) + " of " + (total >> 20) + " MiB are free on the disk of " + folder
                + ", and writes are refused when it is full. Free some space, or enlarge the disk";
        return Optional.of(new Finding("disk space", Severity.WARNING, NodeProblem.DISK_FILLING.problem(text)));
    }

    private long ownBytes(Runnable progress) {
        if (checks++ % CHECKS_PER_MEASUREMENT == 0) {
            ownBytes = sizeOf(folder, progress);
        }
        return ownBytes;
    }

    /** Unlike a walk of paths, this tolerates files that the node deletes meanwhile. */
    private static long sizeOf(File file, Runnable progress) {
        progress.run();
        var children = file.listFiles();
        return children == null
                ? file.length()
                : Stream.of(children)
                        .mapToLong(child -> sizeOf(child, progress))
                        .sum();
    }
}
