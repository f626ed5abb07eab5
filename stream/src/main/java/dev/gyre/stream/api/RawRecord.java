package dev.gyre.stream.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Optional;

/**
 * A piece of input that a source could not turn into a record, such as a malformed line of a file. A source passes it to
 * {@link Output#reject}, and the handler of {@link dev.gyre.stream.Job.Flow#onError(java.util.function.Consumer)}
 * receives it in a {@link FailedRecord}.
 *
 * <p>A job cannot serialize this class. Map it to its parts before it is stored in state or sent to another process.
 */
public final class RawRecord {
    private final String origin;
    private final byte[] bytes;
    private final Optional<Object> original;

    private RawRecord(String origin, byte[] bytes, Optional<Object> original) {
        this.origin = origin;
        this.bytes = bytes;
        this.original = original;
    }

    /**
     * Returns a record of binary input.
     *
     * @param origin where a person finds the input, such as {@code "offset 17 of orders-3"}
     * @param bytes the input as it was read; it is copied
     */
    public static RawRecord of(String origin, byte[] bytes) {
        return new RawRecord(origin, bytes.clone(), Optional.empty());
    }

    /**
     * Returns a record of text, whose {@link #bytes} are in UTF-8.
     *
     * @param origin where a person finds the input, such as {@code "line 17 of orders.csv"}
     */
    public static RawRecord of(String origin, String text) {
        return new RawRecord(origin, text.getBytes(UTF_8), Optional.empty());
    }

    /** Returns a copy that also carries the connector's own form of the input, such as a Kafka record with its key. */
    public RawRecord withOriginal(Object original) {
        return new RawRecord(origin, bytes, Optional.of(original));
    }

    /** Returns where the input was read. */
    public String origin() {
        return origin;
    }

    /** Returns a copy of the input. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** Returns the input decoded as UTF-8, with the replacement character for each malformed sequence. */
    public String text() {
        return new String(bytes, UTF_8);
    }

    /** Returns the connector's own form of the input, if there is one of the given type. */
    public <T> Optional<T> original(Class<T> type) {
        return original.filter(type::isInstance).map(type::cast);
    }

    /** Returns the origin, a colon and the text. */
    @Override
    public String toString() {
        return origin + ": " + text();
    }
}
