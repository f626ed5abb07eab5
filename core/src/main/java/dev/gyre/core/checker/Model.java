package dev.gyre.core.checker;

import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.types.ValueWeight;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/**
 * The sequential specification of an object: a state machine that defines which results are legal when operations run
 * one at a time. {@link Linearizability} checks a concurrent history against a model.
 *
 * <p>Gyre provides {@link RegisterModel}, {@link MutexModel}, {@link QueueModel}, {@link SetModel} and
 * {@link LogModel}. Your own model needs only {@link #initial} and {@link #step}, or a call of {@link #of}.
 * It must be deterministic and free of
 * side effects, because the search calls it many times and in many orders.
 *
 * <pre>{@code
 * // Each operation adds its input to a sum and returns the new sum.
 * class Accumulator implements Model<Long, Long, Long> {
 *     @Override
 *     public Long initial() {
 *         return 0L;
 *     }
 *
 *     @Override
 *     public Optional<Long> step(Long sum, Long delta, Outcome<Long> outcome) {
 *         long next = sum + delta;
 *         boolean isWrong = outcome instanceof Outcome.Ok<Long>(Long returned) && returned != next;
 *         return isWrong ? Optional.empty() : Optional.of(next);
 *     }
 * }
 * }</pre>
 *
 * @param <S> the type of the state, which must be immutable and implement {@code equals} and {@code hashCode} by value
 * @param <I> the type of the requests; equal requests must have the same effect
 * @param <O> the type of the results
 */
public interface Model<S, I, O> {
    /**
     * Returns the model of an object whose state and input determine the result of an operation.
     *
     * <pre>{@code
     * static final Model<Long, Request, Long> COUNTER = Model.of(
     *         0L, (sum, request) -> sum + request.delta(), (sum, request) -> sum + request.delta(), Request::isRead);
     * }</pre>
     *
     * @param initial the state before the first operation
     * @param next returns the state after an operation, given the state before it
     * @param result returns the result of an operation, given the state before it. Results are compared with {@code equals}
     * @param readOnly tests whether an input {@linkplain #isReadOnly leaves every state unchanged}
     * @since 0.6.0
     */
    static <S, I, O> Model<S, I, O> of(
            S initial, BiFunction<S, I, S> next, BiFunction<S, I, O> result, Predicate<I> readOnly) {
        return new Model<>() {
            @Override
            public S initial() {
                return initial;
            }

            @Override
            public Optional<S> step(S state, I input, Outcome<O> outcome) {
                boolean isWrong = outcome instanceof Outcome.Ok<O> ok
                        && !result.apply(state, input).equals(ok.value());
                return isWrong ? Optional.empty() : Optional.of(next.apply(state, input));
            }

            @Override
            public boolean isReadOnly(I input) {
                return readOnly.test(input);
            }
        };
    }

    /** Returns the state before the first operation. */
    S initial();

    /**
     * Applies one operation to a state.
     *
     * @param state the state before the operation, which must not be modified
     * @param input the request
     * @param outcome {@link Outcome.Ok} with the observed result, or {@link Outcome.Unknown}, in which case any result
     *     is acceptable. It is {@link Outcome.Failed} only if {@link #isObservation} accepts the error.
     * @return the state after the operation, or empty if the operation cannot have this outcome in this state
     */
    Optional<S> step(S state, I input, Outcome<O> outcome);

    /**
     * Returns whether a request leaves every state unchanged. The search is much faster if reads are declared here: it
     * ignores those with an unknown outcome, and never backtracks over the others. The default is {@code false}.
     */
    default boolean isReadOnly(I input) {
        return false;
    }

    /**
     * Returns whether a definite error reveals something about the state, as "the key does not exist" does. Such a
     * failed operation is linearized like a read: {@link #step} receives it with {@link Outcome.Failed}, and must
     * return the unchanged state if the error is possible in that state, and otherwise empty. All other failed
     * operations are ignored. The default is {@code false}.
     *
     * @since 0.3.0
     */
    default boolean isObservation(I input, RpcError error) {
        return false;
    }

    /**
     * Returns a short description of a state for reports, such as {@code free} or {@code [1, 2]}. The default is the
     * state's {@code toString}.
     */
    default String describe(S state) {
        return String.valueOf(state);
    }

    /**
     * Returns a short description of an operation for reports, such as {@code read answered 3} or {@code write 4}. The
     * default uses the {@code toString} of the input and the result.
     */
    default String describe(I input, Outcome<O> outcome) {
        return outcome instanceof Outcome.Ok<O>(O answer) ? input + " answered " + answer : String.valueOf(input);
    }

    /**
     * Returns an estimate of the heap that a state occupies, in bytes, which counts against the {@link SearchBudget}.
     * The default measures strings, arrays, collections and records, and takes any other object for small. Override it for such an object,
     * or if states share most of their parts.
     */
    default int sizeBytes(S state) {
        return Math.clamp(ValueWeight.roughly(state), 64, Integer.MAX_VALUE);
    }
}
