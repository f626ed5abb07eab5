package dev.gyre.stream.io;

import java.nio.charset.StandardCharsets;

/**
 * The format of the files of a {@link FileSink}: a header, followed by the bytes of each record. There is no footer,
 * because a file must be complete after any record.
 *
 * <p>One instance is shared by all workers of a process. A file is never continued by another writer, so a job may
 * resume with another format.
 *
 * @param <T> the type of the records
 */
@FunctionalInterface
public interface OutputFormat<T> {
    /** Returns the format that writes {@code String.valueOf(record)} in UTF-8, followed by a line feed. */
    static OutputFormat<Object> lines() {
        return () -> record -> (record + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Returns an encoder for one writer, which uses it on one thread and for all its files. */
    Encoder<T> newEncoder();

    /** Returns the bytes with which each file starts. The default implementation returns none. */
    default byte[] header() {
        return new byte[0];
    }

    /** Returns the end of the file names, such as {@code .csv}. The default implementation returns an empty string. */
    default String suffix() {
        return "";
    }

    /**
     * A function from a record to its bytes.
     *
     * @param <T> the type of the records
     */
    @FunctionalInterface
    interface Encoder<T> {
        /**
         * Returns the bytes of {@code record}, including its terminator. If this method throws, nothing is written, and
         * {@code onError} can skip or divert the record.
         */
        byte[] encode(T record);
    }
}
