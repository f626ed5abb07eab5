package dev.gyre.stream.io;

import java.nio.file.Path;
import java.util.List;

/**
 * How far a file was read, and what it is known by: its name alone may be another file's tomorrow.
 *
 * @param offset behind what was read
 * @param begin where the last line begins if it was read before its end was written; else {@code offset}
 * @param print a checksum of the first bytes and of the last ones before {@code offset}
 * @param id what the file system calls the file, whatever its name
 * @param breaks how its lines end, see {@link FileLineScanner}
 * @param seen how long the file was when a line without an end was found there, to see whether it is still written; 0: none was
 */
record FilePosition(long offset, long begin, long print, long id, long breaks, long seen) {
    /** Nothing was read. */
    static final FilePosition START = new FilePosition(0, 0, 0, 0, FileLineScanner.UNKNOWN, 0);

    /** The id of a file that follows one that was rotated, and is not there yet. */
    static final long TO_COME = -1;

    /** Release 1 kept the offset alone. */
    static final long NO_PRINT = Long.MIN_VALUE;

    /** Refuses what no mark can be. */
    FilePosition {
        if (offset < 0 || begin < 0 || begin > offset) {
            throw new IllegalArgumentException("a file is not read up to " + offset + " from " + begin);
        }
    }

    /** What a snapshot has for a file. */
    static FilePosition of(Object position, Path file) {
        if (position instanceof Long offset && offset >= 0) {
            return new FilePosition(
                    offset, offset, NO_PRINT, 0, offset == 0 ? FileLineScanner.UNKNOWN : FileLineScanner.LINE_FEEDS, 0);
        }
        if (position instanceof List<?> all && all.size() == 6 && all.stream().allMatch(Long.class::isInstance)) {
            return new FilePosition(at(all, 0), at(all, 1), at(all, 2), at(all, 3), at(all, 4), at(all, 5));
        }
        throw new IllegalArgumentException(position + " is no offset in " + file
                + ": it is the position of another source; rename this one, or begin anew");
    }

    private static long at(List<?> all, int index) {
        return (Long) all.get(index);
    }

    /** As it is kept in snapshots. */
    Object position() {
        return List.of(offset, begin, print, id, breaks, seen);
    }
}
