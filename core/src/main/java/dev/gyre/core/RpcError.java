package dev.gyre.core;

import org.jspecify.annotations.Nullable;

/**
 * An error reply, consisting of a code and an explanation. Throw it from {@link Service#step} to answer the current
 * request:
 *
 * <pre>{@code
 * throw new RpcError(ErrorCode.PRECONDITION_FAILED, "the limit of " + limit + " is reached");
 * }</pre>
 *
 * <p>The caller finds it in the {@link Outcome} of its call. Throwing does not undo changes that the service has
 * already made, so throw a {@linkplain #isDefinite definite} error only if there were none. An error with an
 * application's own code is definite only if it was created by {@link #definite}.
 *
 * <p>This exception has no stack trace, because it is an expected result and not a bug. Only a simulation records
 * one, for the report of a failure.
 */
public final class RpcError extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private static final ThreadLocal<@Nullable Runnable> TRACER = new ThreadLocal<>();

    private final transient ErrorCode code;
    private final String text;
    private final String problemCode;
    private final boolean isDefinite;

    /**
     * Creates an error reply that is definite if its code {@linkplain ErrorCode#definite is}.
     *
     * @param code the kind of error, for programs
     * @param text an explanation for people, which may be empty
     */
    public RpcError(ErrorCode code, String text) {
        this(code, text, Problem.UNCLASSIFIED, code.definite());
    }

    /**
     * Creates an error reply that also names its cause, in the field {@code "problem"}. It is definite if its code
     * {@linkplain ErrorCode#definite is}.
     *
     * @param code the kind of error, which tells the caller whether to retry
     * @param problem the cause, whose text becomes the explanation
     * @since 0.4.0
     */
    public RpcError(ErrorCode code, Problem problem) {
        this(code, problem.text(), problem.code(), code.definite());
    }

    private RpcError(ErrorCode code, String text, String problemCode, boolean isDefinite) {
        super(messageOf(code, new Problem(problemCode, text)), null, false, true);
        this.code = code;
        this.text = text;
        this.problemCode = problemCode;
        this.isDefinite = isDefinite;
    }

    private static String messageOf(ErrorCode code, Problem cause) {
        var explanation = cause.code().equals(Problem.UNCLASSIFIED) ? cause.text() : cause.toString();
        return explanation.isEmpty() ? code.toString() : code + ": " + explanation;
    }

    /**
     * Creates an error reply which guarantees that the request had no effect, even if its code is the application's
     * own. The caller sees {@link Outcome.Failed}. The reply carries the field {@code "definite":true}; a caller that
     * does not know this field sees {@link Outcome.Unknown}, which is always safe.
     *
     * @param code the kind of error, for programs
     * @param text an explanation for people, which may be empty
     * @throws IllegalArgumentException if {@code code} is {@link ErrorCode#TIMEOUT} or {@link ErrorCode#CRASH}
     */
    public static RpcError definite(ErrorCode code, String text) {
        if (code.equals(ErrorCode.TIMEOUT) || code.equals(ErrorCode.CRASH)) {
            throw new IllegalArgumentException("error " + code
                    + " cannot be definite, because it means that the request"
                    + " may have taken effect: use ABORT, or a code from " + ErrorCode.FIRST_CUSTOM + " upwards");
        }
        return new RpcError(code, text, Problem.UNCLASSIFIED, true);
    }

    /**
     * Returns whether this error guarantees that the request had no effect, either because its code is
     * {@linkplain ErrorCode#definite definite} or because it was created by {@link #definite}.
     */
    public boolean isDefinite() {
        return isDefinite;
    }

    /** Returns the error code. */
    public ErrorCode code() {
        return code;
    }

    /** Returns the explanation, which may be empty. Unlike {@link #getMessage}, it includes neither the error code nor that of the {@linkplain #problem problem}. */
    public String text() {
        return text;
    }

    /**
     * Returns the explanation with the code of its cause. That code is {@link Problem#UNCLASSIFIED} if the sender has
     * named no cause beyond the {@linkplain #code error code}.
     *
     * @since 0.4.0
     */
    public Problem problem() {
        return new Problem(problemCode, text);
    }

    /**
     * Runs code in which errors have stack traces.
     *
     * @param tracer runs wherever the code creates an error, or throws one with {@link Outcome#orThrow}
     * @hidden
     */
    @Internal
    public static void trace(Runnable code, Runnable tracer) {
        var outer = TRACER.get();
        TRACER.set(tracer);
        try {
            code.run();
        } finally {
            TRACER.set(outer);
        }
    }

    /**
     * Records the stack only while a simulation needs it for a report.
     *
     * @since 0.4.0
     */
    @Override
    public synchronized Throwable fillInStackTrace() {
        var tracer = TRACER.get();
        if (tracer == null) {
            return this;
        }
        tracer.run();
        return super.fillInStackTrace();
    }

    RpcError rethrown() {
        fillInStackTrace();
        return this;
    }
}
