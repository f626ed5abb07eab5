package dev.gyre.replica.thread;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.replica.SessionState;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import org.slf4j.Logger;

/** Passes the states of sessions to a listener of the application, one at a time and in order, on virtual threads. */
public final class OrderedListener implements ObjLongConsumer<SessionState> {
    private static final Logger log = SafeLogger.of(OrderedListener.class);

    private final ObjLongConsumer<SessionState> listener;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(true);

    public OrderedListener(ObjLongConsumer<SessionState> listener) {
        this.listener = listener;
    }

    @Override
    public synchronized void accept(SessionState state, long session) {
        last = last.thenRunAsync(() -> listener.accept(state, session), Thread::startVirtualThread)
                .handle((done, failure) -> {
                    if (failure != null) {
                        log.error("a listener has failed for the state {} of session {}", state, session, failure);
                    }
                    return true;
                });
    }
}
