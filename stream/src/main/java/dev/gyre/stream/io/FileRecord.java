package dev.gyre.stream.io;

/**
 * A record together with the place where it was read, as emitted by {@link TextFiles#withOrigin} and
 * {@link FileSource#withOrigin}.
 *
 * @param value the line, or what a format has made of it
 * @param file the path under which the file was opened. For a log, that is its own path or that of a rotated file,
 *     depending on when the record is read
 * @param line the number of the record's first line in that file, counting from 1
 * @param <T> the type of the value
 */
public record FileRecord<T>(T value, String file, long line) {}
