package dev.gyre.raft.replicated;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftService;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the state of a replica on a background thread, so that the node keeps sending heartbeats, voting and
 * replicating in the meantime.
 *
 * <p>Delivery is {@linkplain RaftService#holdDelivery held} first, which keeps writes and reads away from the state. The
 * rest of the current round of events still arrives after the hold is taken. The work therefore starts from a signal,
 * which the node handles after that round, and the result includes the round's entries. The hold ends at that signal if
 * the state {@linkplain StateMachine#copyForSnapshot copies itself}, and otherwise when it has been encoded.
 *
 * <p>One encoding runs at a time, so that the heap holds at most one copy.
 */
final class StateEncoder {
    /** The state as JSON, as it was after the entry at {@code index}. */
    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    record Copy(long index, byte[] json) {}

    private final NodeContext<?, Runnable> node;
    private final RaftService<?> raft;
    private final Replica<?, ?> replica;
    private final BooleanSupplier mayCopy;

    /** The result that new callers share. It is up to date for them, because it has not begun or delivery is held. */
    private @Nullable Promise<Copy> pending;

    private boolean isEncoding;

    /** @param mayCopy returns false while a snapshot needs more than the state, which could change without the hold */
    StateEncoder(NodeContext<?, Runnable> node, RaftService<?> raft, Replica<?, ?> replica, BooleanSupplier mayCopy) {
        this.node = node;
        this.raft = raft;
        this.replica = replica;
        this.mayCopy = mayCopy;
    }

    /** Returns a copy that includes every write acknowledged before this call. Callers may share the array. */
    Promise<byte[]> linearizableCopy() {
        return Promises.andThen(raft.read(), index -> copy()).map(Copy::json);
    }

    /** Returns a copy that includes every entry delivered so far, or fails if the state could not be restored from it. */
    Promise<Copy> copy() {
        var copy = pending;
        if (copy == null) {
            copy = new Promise<>();
            pending = copy;
            startPending();
        }
        return node.guarded(copy);
    }

    private void startPending() {
        var copy = pending;
        if (copy != null && !isEncoding) {
            isEncoding = true;
            var released = new Promise<Boolean>();
            raft.holdDelivery(released);
            node.signals().send(() -> encode(copy, () -> released.complete(new Outcome.Ok<>(true))));
        }
    }

    private void encode(Promise<Copy> copy, Runnable releaseHold) {
        long index = raft.status().appliedIndex();
        var encoding = replica.prepare(mayCopy.getAsBoolean());
        if (encoding.isOfCopy()) {
            pending = null;
            releaseHold.run();
        }
        node.background(encoding.task()).whenDone(outcome -> {
            // If the host has refused or lost the work, it is better done on this thread than not at all.
            var encoded = hasRun(outcome) ? outcome : Outcome.attempt(encoding.task());
            isEncoding = false;
            if (!encoding.isOfCopy()) {
                pending = null;
            }
            copy.complete(replica.finish(encoding, encoded).map(json -> new Copy(index, json)));
            if (!encoding.isOfCopy()) {
                releaseHold.run();
            }
            startPending();
        });
    }

    /** Returns whether an outcome comes from the task, which refuses a state with {@link ErrorCode#ABORT}. */
    private static boolean hasRun(Outcome<?> outcome) {
        return outcome instanceof Outcome.Ok
                || (outcome instanceof Outcome.Failed<?>(var error)
                        && error.code().equals(ErrorCode.ABORT));
    }
}
