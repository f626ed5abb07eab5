package dev.gyre.net;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import java.util.concurrent.CompletableFuture;

/** A request of a {@link NetClient}, from its first attempt to its outcome. For the client's event loop, but for the answer. */
final class NetClientCall<M> {
    final CompletableFuture<Outcome<M>> answer = new CompletableFuture<>();
    final String type;
    final M request;
    private final boolean isRepeatable;
    /** Why the last attempt has come to nothing. */
    private String last = "no node could be reached";

    private boolean isOpen;

    /** An earlier attempt has an unknown outcome, which no later refusal changes. */
    private boolean mayHaveHappened;

    private boolean hasGoneOn;

    /** @param isRepeatable whether it may happen twice */
    NetClientCall(String type, M request, boolean isRepeatable) {
        this.type = type;
        this.request = request;
        this.isRepeatable = isRepeatable;
    }

    /** It is on its way: from now on it may have happened. */
    void sent() {
        isOpen = true;
    }

    /** An attempt has surely come to nothing. */
    void notDone(String reason) {
        isOpen = false;
        last = reason;
    }

    /** Whether it may follow a node's word without a pause: each other time. */
    boolean mayGoOnAtOnce() {
        hasGoneOn = !hasGoneOn;
        return hasGoneOn;
    }

    boolean isRepeatable() {
        return isRepeatable;
    }

    /** Nobody will tell of the last attempt any more. Says whether the request may be sent again; else this is its outcome. */
    boolean lost(String reason) {
        if (isRepeatable) {
            mayHaveHappened = true;
            last = reason;
            return true;
        }
        answer.complete(new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, reason)));
        return false;
    }

    /** Its time is over. */
    void expire() {
        answer.complete(
                isOpen || mayHaveHappened
                        ? new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, "no reply came in time"))
                        : new Outcome.Failed<>(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, last)));
    }
}
