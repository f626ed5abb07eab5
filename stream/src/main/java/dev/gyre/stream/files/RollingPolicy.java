package dev.gyre.stream.files;

/**
 * The limits at which a file is finished.
 *
 * @param bytes the size before compression
 * @param ageNanos the time since the file's first record
 * @param openFiles the number of files that one writer has open at a time
 */
public record RollingPolicy(long bytes, long ageNanos, int openFiles) {
    /** Files that are large enough for batch readers, in the daily folders of a decade. Each is listed in every snapshot. */
    public static final RollingPolicy DEFAULT = new RollingPolicy(128L << 20, 60_000_000_000L, 4_096);

    static final RollingPolicy FILE_PER_SNAPSHOT = new RollingPolicy(Long.MAX_VALUE, 0, 1);
}
