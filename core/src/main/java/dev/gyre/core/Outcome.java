package dev.gyre.core;

import java.util.concurrent.Callable;
import java.util.function.Function;

/**
 * The result of a request: it succeeded, it definitely did not happen, or it is unknown whether it happened.
 *
 * <pre>{@code
 * String text = switch (outcome) {
 *     case Outcome.Ok(var reply) -> "done: " + reply;
 *     case Outcome.Failed(var error) -> "did not happen: " + error.text();
 *     case Outcome.Unknown(var error) -> "may have happened: " + error.text();
 * };
 * }</pre>
 *
 * <p>Do not treat an unknown outcome as a failure. A request that timed out may have taken effect, or may still do so,
 * so retrying it is safe only if it is idempotent.
 *
 * @param <T> the type of a successful result
 */
public sealed interface Outcome<T> {
    /**
     * A request that succeeded.
     *
     * @param value the result, such as the payload of the reply
     */
    record Ok<T>(T value) implements Outcome<T> {}

    /**
     * A request that had no effect and will have none.
     *
     * @param error the reason, which is {@linkplain RpcError#isDefinite definite}
     */
    record Failed<T>(RpcError error) implements Outcome<T> {}

    /**
     * A request that may or may not have taken effect.
     *
     * @param error a timeout, or another error that is not {@linkplain RpcError#isDefinite definite}
     */
    record Unknown<T>(RpcError error) implements Outcome<T> {}

    /** Returns {@link Failed} if {@code error} is {@linkplain RpcError#isDefinite definite}, and {@link Unknown} otherwise. */
    static <T> Outcome<T> of(RpcError error) {
        return error.isDefinite() ? new Failed<>(error) : new Unknown<>(error);
    }

    /**
     * Runs {@code work} on the calling thread and returns its outcome. An {@link RpcError} is converted with
     * {@link #of}. Any other exception gives {@link Unknown} with {@link ErrorCode#CRASH}, because the work may have
     * been done in part.
     */
    static <T> Outcome<T> attempt(Callable<T> work) {
        try {
            return new Ok<>(work.call());
        } catch (RpcError e) {
            return of(e);
        } catch (Exception | StackOverflowError e) {
            return new Unknown<>(new RpcError(ErrorCode.CRASH, "the task threw an exception: " + e));
        }
    }

    /**
     * Returns the value if this is {@link Ok}, and otherwise throws the error. If the exception propagates out of
     * {@link Service#step} or out of the callback of a call, the current request is answered with the same error.
     *
     * @throws RpcError if this is {@link Failed} or {@link Unknown}
     */
    default T orThrow() {
        return switch (this) {
            case Ok<T>(T value) -> value;
            case Failed<T>(RpcError error) -> throw error.rethrown();
            case Unknown<T>(RpcError error) -> throw error.rethrown();
        };
    }

    /** Returns an outcome with the result of applying {@code mapper} to the value. An error is passed on unchanged. */
    default <U> Outcome<U> map(Function<? super T, ? extends U> mapper) {
        return switch (this) {
            case Ok<T>(T value) -> new Ok<>(mapper.apply(value));
            case Failed<T>(RpcError error) -> new Failed<>(error);
            case Unknown<T>(RpcError error) -> new Unknown<>(error);
        };
    }

    /**
     * Returns the outcome that {@code next} computes from the value. An error is passed on without calling
     * {@code next}.
     */
    default <U> Outcome<U> flatMap(Function<? super T, Outcome<U>> next) {
        return switch (this) {
            case Ok<T>(T value) -> next.apply(value);
            case Failed<T>(RpcError error) -> new Failed<>(error);
            case Unknown<T>(RpcError error) -> new Unknown<>(error);
        };
    }
}
