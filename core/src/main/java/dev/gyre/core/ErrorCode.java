package dev.gyre.core;

import java.util.Map;

/**
 * The numeric code of an error reply. Codes below 1000 are reserved for the Maelstrom protocol and for Gyre.
 * Applications define their own codes from {@link #FIRST_CUSTOM} upwards.
 *
 * <p>A code is either {@linkplain #definite definite}, which guarantees that the request had no effect, or indefinite.
 * All constants of this class are definite except {@link #TIMEOUT} and {@link #CRASH}. A custom code guarantees
 * nothing by itself, so a caller sees it as {@link Outcome.Unknown} unless the service has created the error with
 * {@link RpcError#definite}.
 *
 * @param value the number that is sent on the wire; not negative
 */
public record ErrorCode(int value) {
    /** Code 0: no reply arrived in time. The request may or may not have taken effect. */
    public static final ErrorCode TIMEOUT = new ErrorCode(0);
    /** Code 1: the request was addressed to a node that does not exist. */
    public static final ErrorCode NODE_NOT_FOUND = new ErrorCode(1);
    /** Code 10: the node does not support requests of this type. */
    public static final ErrorCode NOT_SUPPORTED = new ErrorCode(10);
    /** Code 11: the node cannot serve the request at the moment. The request had no effect and may be retried. */
    public static final ErrorCode TEMPORARILY_UNAVAILABLE = new ErrorCode(11);
    /** Code 12: the request is invalid, for example because a field is missing or has the wrong type. */
    public static final ErrorCode MALFORMED_REQUEST = new ErrorCode(12);
    /** Code 13: the node failed while handling the request, which may or may not have taken effect. */
    public static final ErrorCode CRASH = new ErrorCode(13);
    /** Code 14: the request was aborted and had no effect. */
    public static final ErrorCode ABORT = new ErrorCode(14);
    /** Code 20: the request refers to a key that does not exist. */
    public static final ErrorCode KEY_DOES_NOT_EXIST = new ErrorCode(20);
    /** Code 21: the request would create a key that already exists. */
    public static final ErrorCode KEY_ALREADY_EXISTS = new ErrorCode(21);
    /** Code 22: a condition of the request does not hold, such as the expected value of a compare-and-set. */
    public static final ErrorCode PRECONDITION_FAILED = new ErrorCode(22);
    /** Code 30: the transaction was aborted because it conflicts with another. */
    public static final ErrorCode TXN_CONFLICT = new ErrorCode(30);
    /** Code 401: the client's credentials are missing or invalid. Maelstrom does not define this code. */
    public static final ErrorCode UNAUTHENTICATED = new ErrorCode(401);
    /** Code 403: the sender is not allowed to send this request. Maelstrom does not define this code. */
    public static final ErrorCode PERMISSION_DENIED = new ErrorCode(403);

    /** The lowest code that applications may define. */
    public static final int FIRST_CUSTOM = 1000;

    private static final Map<Integer, String> NAMES = Map.ofEntries(
            Map.entry(0, "timeout"),
            Map.entry(1, "node-not-found"),
            Map.entry(10, "not-supported"),
            Map.entry(11, "temporarily-unavailable"),
            Map.entry(12, "malformed-request"),
            Map.entry(13, "crash"),
            Map.entry(14, "abort"),
            Map.entry(20, "key-does-not-exist"),
            Map.entry(21, "key-already-exists"),
            Map.entry(22, "precondition-failed"),
            Map.entry(30, "txn-conflict"),
            Map.entry(401, "unauthenticated"),
            Map.entry(403, "permission-denied"));

    /**
     * Creates an error code.
     *
     * @throws IllegalArgumentException if {@code value} is negative
     */
    public ErrorCode {
        if (value < 0) {
            throw new IllegalArgumentException("an error code must not be negative, but was " + value);
        }
    }

    /**
     * Returns whether this code guarantees that the request had no effect. The result is false for {@link #TIMEOUT},
     * for {@link #CRASH} and for every code that has no constant in this class. To judge an error that was
     * received, use {@link RpcError#isDefinite}, which also covers custom codes.
     */
    public boolean definite() {
        return value != TIMEOUT.value && value != CRASH.value && NAMES.containsKey(value);
    }

    /**
     * Returns the name of this code, such as {@code key-does-not-exist}, or {@code custom-1234} for a code that has no
     * constant.
     */
    public String label() {
        return NAMES.getOrDefault(value, "custom-" + value);
    }

    @Override
    public String toString() {
        return value + " " + label();
    }
}
