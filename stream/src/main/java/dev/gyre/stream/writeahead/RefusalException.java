package dev.gyre.stream.writeahead;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The report that a write has failed because of the content of some of its records, so that repeating it cannot help. An
 * outage, a missing permission or a wrong configuration is not a refusal.
 */
public final class RefusalException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final TreeMap<Integer, Throwable> culprits;

    /** Reports a refusal without saying which record has caused it. The record is found by writing smaller parts. */
    public RefusalException(Throwable cause) {
        super(cause.getMessage(), cause);
        this.culprits = new TreeMap<>();
    }

    /**
     * Reports records that are certain to be refused. The write is repeated without them, and may be refused for others.
     *
     * @param culprits the error for each record, by its index in the list that was being written
     * @throws IllegalArgumentException if {@code culprits} is empty
     */
    public RefusalException(Map<Integer, ? extends Throwable> culprits) {
        super(culprits.size() + " records were refused");
        if (culprits.isEmpty()) {
            throw new IllegalArgumentException("a refusal needs at least one record, or else a cause");
        }
        this.culprits = new TreeMap<>(culprits);
    }

    /** Returns the errors by the indexes of their records, or an empty map if the records are unknown. */
    public SortedMap<Integer, Throwable> culprits() {
        return Collections.unmodifiableSortedMap(culprits);
    }
}
