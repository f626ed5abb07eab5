package dev.gyre.core.disk;

import java.nio.file.Path;

/** The sizes of the disk that holds a folder. Both are {@link Long#MAX_VALUE} if its file system reports none. */
public final class FreeSpace {
    private FreeSpace() {}

    /** Returns the number of bytes that this process can still write. */
    public static long freeBytes(Path folder) {
        long free = folder.toFile().getUsableSpace();
        return free == 0 && totalBytes(folder) == Long.MAX_VALUE ? Long.MAX_VALUE : free;
    }

    /** Returns the size of the disk. */
    public static long totalBytes(Path folder) {
        long total = folder.toFile().getTotalSpace();
        return total == 0 ? Long.MAX_VALUE : total;
    }
}
