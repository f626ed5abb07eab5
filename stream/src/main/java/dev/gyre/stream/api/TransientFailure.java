package dev.gyre.stream.api;

/**
 * An outage of another system, which says nothing about the record that was being processed. Throw it from a function, a
 * source or a sink, directly or as the cause of another exception.
 *
 * <p>It is one of three kinds of failure. An ordinary exception blames its record, which {@code onError} may skip or divert. A
 * {@link PermanentFailure} blames the program or the stored data, and stops the job. This one is never skipped: the job
 * restarts from its last snapshot, up to ten times as often as for an ordinary exception.
 *
 * @since 0.3.0
 */
public final class TransientFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Creates a failure whose message says what is unavailable. */
    public TransientFailure(String message, Throwable cause) {
        super(message, cause);
    }

    /** Returns whether {@code failure} or one of its causes is a {@code TransientFailure}. */
    public static boolean isIn(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof TransientFailure) {
                return true;
            }
        }
        return false;
    }
}
