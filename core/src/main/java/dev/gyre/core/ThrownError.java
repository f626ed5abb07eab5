package dev.gyre.core;

import dev.gyre.core.Promise.Scope;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An error that a function of {@link Promise#then} or {@link Promise#map} has thrown, as one promise of the chain holds
 * it. Unlike other outcomes, such an error is a request's refusal, and must not be lost. That could happen in three ways.
 *
 * <p><b>The chain ends.</b> If no callback of the request receives the error from this promise, it answers the request
 * after the current event.
 *
 * <p><b>The callbacks ignore it.</b> A callback that never uses its parameter may be the next step after a success, which
 * must not run, or a cleanup, which must. It is a cleanup if the error is dealt with elsewhere. So while the request is
 * unanswered, such callbacks are held. They run as soon as another callback reads the error, or after the current event
 * if the request has been answered by then. Otherwise they are skipped, and the error moves on to the end of the chain.
 *
 * <p><b>A callback overlooks it.</b> If a callback can look at its outcome only through {@link Outcome#orThrow}, running it
 * shows whether it does. Until then the error has no handler, and takes the place of a successful reply.
 */
final class ThrownError {
    private final Origin origin;
    private final boolean needsHandler;
    private boolean isHandled;

    private record Held(Runnable run, Runnable skip) {}

    /** The state that all promises share through which one error passes. */
    private static final class Origin {
        final RpcError error;
        final @Nullable Scope scope = Scope.current();
        final List<Held> held = new ArrayList<>();
        boolean isRead;

        Origin(RpcError error) {
            this.error = error;
        }
    }

    private ThrownError(Origin origin, boolean needsHandler) {
        this.origin = origin;
        this.needsHandler = needsHandler;
    }

    /** Returns an error that has just been thrown in the current scope. */
    static ThrownError of(RpcError error) {
        return new ThrownError(new Origin(error), true);
    }

    /** Returns the error that stands for another exception. It needs no handler, since that exception is reported. */
    static ThrownError ofBug(RpcError crash) {
        return new ThrownError(new Origin(crash), false);
    }

    /** Returns a thrown error if the current scope has read it, and now completes another promise with it. */
    static @Nullable ThrownError ifForwarded(Outcome<?> result) {
        var scope = Scope.current();
        var read = scope == null ? null : scope.lastRead;
        return read != null && result.equals(Outcome.of(read)) ? new ThrownError(new Origin(read), false) : null;
    }

    RpcError error() {
        return origin.error;
    }

    /** Returns this error for a promise to which it is passed on without being read. */
    ThrownError passedOn() {
        return new ThrownError(origin, needsHandler);
    }

    /** Returns this error for a promise whose value contains it, or null unless it is unread in the current scope. */
    @Nullable ThrownError contained() {
        return isUnreadIn(Scope.current()) ? new ThrownError(origin, false) : null;
    }

    /** Returns this error for the promise of a function that it has skipped. */
    ThrownError skipped() {
        return new ThrownError(origin, true);
    }

    /** Returns this error for the promise of a function that has read it and returned it, which is like throwing it. */
    ThrownError returned() {
        return new ThrownError(new Origin(origin.error), needsHandler);
    }

    /** Notes that a callback passes this error on to another promise, which becomes responsible for it. */
    void passedOnIn(@Nullable Scope receiver) {
        isHandled |= belongsTo(receiver);
    }

    /** Notes that code is about to read this error, and first runs the callbacks that are held. */
    void readIn(@Nullable Scope receiver) {
        if (belongsTo(receiver)) {
            isHandled = true;
            release();
            if (receiver != null && receiver.owesReply()) {
                receiver.lastRead = origin.error;
            }
        }
    }

    /** Notes that a callback is about to receive this error, which it reads only if it calls {@link Outcome#orThrow}. */
    void offer() {
        var scope = Objects.requireNonNull(origin.scope);
        scope.offered = Stream.concat(scope.offered.stream().filter(each -> each.isUnreadIn(scope)), Stream.of(this))
                .toList();
    }

    /** Notes that the current scope has called {@link Outcome#orThrow}. Held callbacks run after the current event. */
    static void rethrown(RpcError error) {
        var scope = Scope.current();
        for (var each : scope == null ? List.<ThrownError>of() : scope.offered) {
            if (each.origin.error.equals(error)) {
                each.isHandled = true;
                each.origin.isRead = true;
            }
        }
    }

    private boolean belongsTo(@Nullable Scope receiver) {
        return origin.scope == null || receiver == null || origin.scope.equals(receiver);
    }

    /** Returns whether this error was thrown for the request of a scope, and nothing has dealt with it yet. */
    boolean isUnreadIn(@Nullable Scope receiver) {
        return receiver != null
                && receiver.equals(origin.scope)
                && !origin.isRead
                && (receiver.owesReply() || receiver.hasSkipped);
    }

    /** Holds a callback that ignores this error, which {@linkplain #isUnreadIn is unread}. One of the actions will run. */
    void hold(Runnable run, Runnable skip) {
        var scope = Objects.requireNonNull(origin.scope);
        isHandled = true;
        origin.held.add(new Held(run, skip));
        // A branch of the chain that ends without a callback answers the request in the first of these two rounds.
        scope.afterEvent(() -> scope.afterEvent(() -> settle(scope)));
    }

    private void settle(Scope scope) {
        if (!isUnreadIn(scope)) {
            release();
            return;
        }
        for (var callback : takeHeld()) {
            scope.hasSkipped = true;
            scope.guard(Runnable::run, callback.skip());
        }
    }

    private void release() {
        origin.isRead = true;
        for (var callback : takeHeld()) {
            Objects.requireNonNull(origin.scope).guard(Runnable::run, callback.run());
        }
    }

    private List<Held> takeHeld() {
        var taken = List.copyOf(origin.held);
        origin.held.clear();
        return taken;
    }

    /** Reports this error unless a callback of its scope receives it. */
    void requireHandler() {
        if (!needsHandler || isHandled) {
            return;
        }
        if (origin.scope == null) {
            throw origin.error;
        }
        origin.scope.afterEvent(this::throwIfUnhandled); // the rest of the chain may not be registered yet
    }

    private void throwIfUnhandled() {
        var scope = Objects.requireNonNull(origin.scope);
        boolean isAnsweredByCallback = scope.offered.contains(this) && !scope.owesReply();
        if (!isHandled && !isAnsweredByCallback) {
            throw origin.error;
        }
    }
}
