package dev.gyre.core.disk;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * The limit for one file that a node can do without, such as a snapshot or the copy for a backup. Such a file must not take the
 * last space of the disk, because a log that cannot be written stops the node. One thread at a time may use this class.
 */
public final class Headroom {
    /** A margin of this size lasts for a few samples of the free space at the full rate of a log. */
    private static final long MAX_MARGIN_BYTES = 32L << 20;

    /** A small disk cannot spare that much. */
    private static final int MARGIN_DIVISOR = 64;

    /** The disk is asked again after this part of the remaining room, since other files grow too. */
    private static final int CREDIT_DIVISOR = 8;

    private final LongSupplier freeBytes;
    private final long marginBytes;
    private final long keptBytes;
    private long creditBytes;

    /** @param freeBytes asks the disk, on the thread that writes the file */
    public Headroom(LongSupplier freeBytes, long totalBytes) {
        this.freeBytes = freeBytes;
        marginBytes = marginBytes(totalBytes);
        // A small snapshot is the way out of a disk that is almost full, so it must still fit.
        keptBytes = Math.min(2 * marginBytes, freeBytes.getAsLong() / 2);
    }

    /** Returns the unit in which the space that is kept free on a disk of the given size is measured. */
    public static long marginBytes(long totalBytes) {
        return Math.min(totalBytes / MARGIN_DIVISOR, MAX_MARGIN_BYTES);
    }

    /** Returns whether the file may grow by so many bytes, and counts them if so. */
    public boolean take(long bytes) {
        if (bytes > creditBytes) {
            long roomBytes = freeBytes.getAsLong() - keptBytes - bytes;
            if (roomBytes < 0) {
                return false;
            }
            creditBytes = bytes + Math.min(roomBytes / CREDIT_DIVISOR, marginBytes);
        }
        creditBytes -= bytes;
        return true;
    }

    /** Returns a stream that fails before it has filled the disk of a folder. Without a folder, it has no limit. */
    public static OutputStream limit(OutputStream file, Optional<Path> folder) {
        if (folder.isEmpty()) {
            return file;
        }
        var disk = folder.get();
        var headroom = new Headroom(() -> FreeSpace.freeBytes(disk), FreeSpace.totalBytes(disk));
        return new FilterOutputStream(file) {
            @Override
            public void write(int value) throws IOException {
                require(1);
                out.write(value);
            }

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                require(length);
                out.write(bytes, from, length);
            }

            private void require(int length) throws IOException {
                if (!headroom.take(length)) {
                    throw new IOException("the disk of " + disk
                            + " has no room for a copy of the state. Free some space, or enlarge the disk");
                }
            }
        };
    }
}
