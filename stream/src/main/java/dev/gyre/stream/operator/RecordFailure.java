package dev.gyre.stream.operator;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An exception from user code together with the record that caused it. It travels up the chain to a
 * {@link FailedRecordSkipper}, or to the stage, which fails the generation. It is created where the exception is
 * caught, so records that do not fail need no bookkeeping.
 */
public final class RecordFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient @Nullable Operator operator;
    private final transient Object record;
    private final boolean isFromGuardedFunction;
    private final boolean isSkippable;
    private @Nullable String origin;

    private RecordFailure(
            @Nullable Operator operator,
            Object record,
            boolean isFromGuardedFunction,
            boolean isSkippable,
            Throwable cause) {
        super("at a record", cause, false, false);
        this.operator = operator;
        this.record = record;
        this.isFromGuardedFunction = isFromGuardedFunction;
        this.isSkippable = isSkippable;
    }

    /**
     * Wraps an exception from an operator's function. A {@code RecordFailure} is returned as it is, since it comes from
     * a downstream operator that the function emitted to.
     */
    public static RecordFailure of(Operator operator, Object record, Throwable thrown) {
        return of(operator, record, thrown, true);
    }

    /**
     * Wraps an exception like {@link #of(Operator, Object, Throwable)}.
     *
     * @param operator the operator whose function threw, or null if that is not certain
     * @param isSkippable whether the application could skip the record with {@code onError}
     */
    public static RecordFailure of(@Nullable Operator operator, Object record, Throwable thrown, boolean isSkippable) {
        return thrown instanceof RecordFailure known
                ? known
                : new RecordFailure(operator, record, false, isSkippable, thrown);
    }

    /**
     * Wraps an exception from a {@linkplain GuardedFunctions guarded function}, whose operator directly follows a
     * {@link FailedRecordSkipper}.
     */
    public static RecordFailure ofGuardedFunction(Object record, Throwable thrown) {
        return new RecordFailure(null, record, true, true, thrown);
    }

    /**
     * Returns the same failure attributed to {@code operator}, so that no guard further upstream mistakes it for its
     * own.
     */
    static RecordFailure attributedTo(Operator operator, RecordFailure failure) {
        return new RecordFailure(operator, failure.record, false, true, failure.thrown());
    }

    /**
     * Returns the operator whose function threw. It is empty for stateful operators, which do not catch exceptions
     * themselves.
     */
    public Optional<Operator> operator() {
        return Optional.ofNullable(operator);
    }

    /** Returns whether the failure is meant for the nearest {@link FailedRecordSkipper} upstream. */
    boolean isFromGuardedFunction() {
        return isFromGuardedFunction;
    }

    /** Returns whether the application could skip the record with {@code onError}. */
    public boolean isSkippable() {
        return isSkippable;
    }

    /** Notes where the source has read the record, and returns this failure. */
    public RecordFailure from(String origin) {
        this.origin = origin;
        return this;
    }

    /** Returns where the source has read the record. That is not known after an exchange. */
    public Optional<String> origin() {
        return Optional.ofNullable(origin);
    }

    /** Returns the record that was being processed. */
    public Object record() {
        return record;
    }

    /** Returns the original exception. */
    public Throwable thrown() {
        var cause = getCause();
        return cause == null ? this : cause;
    }
}
