package dev.gyre.stream.async;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Utilities for callers that treat an unknown outcome like a failed one. The error's code still distinguishes them. */
public final class Outcomes {
    private Outcomes() {}

    /** Returns the error of a failed or unknown outcome. */
    public static Optional<RpcError> error(Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Ok<?> ok -> Optional.empty();
            case Outcome.Failed<?>(var error) -> Optional.of(error);
            case Outcome.Unknown<?>(var error) -> Optional.of(error);
        };
    }

    /** Returns the errors of all failed or unknown outcomes, in order. */
    public static List<RpcError> errors(List<? extends Outcome<?>> outcomes) {
        return outcomes.stream().flatMap(outcome -> error(outcome).stream()).toList();
    }

    /** Passes the value of {@code promise} to {@code onValue}, or its error to {@code onError}. */
    public static <T> void whenDone(Promise<T> promise, Consumer<T> onValue, Consumer<RpcError> onError) {
        promise.whenDone(outcome -> error(outcome).ifPresentOrElse(onError, () -> onValue.accept(outcome.orThrow())));
    }

    /** Replies to {@code request} with the error of {@code promise}, or passes its value to {@code onValue}. */
    public static <T> void reply(Network<?> network, Message<?> request, Promise<T> promise, Consumer<T> onValue) {
        whenDone(promise, onValue, error -> network.reply(request, error));
    }

    /** Returns the error for a reply that was sent as a request. */
    public static RpcError notARequest() {
        return new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, and cannot be sent as a request");
    }
}
