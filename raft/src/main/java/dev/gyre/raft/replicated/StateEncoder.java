package dev.gyre.raft.replicated;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftService;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the state of a replica on a background thread, so that the node keeps sending heartbeats, voting and
 * replicating in the meantime.
 *
 * <p>The state is not copied. Instead, delivery is {@linkplain RaftService#holdDelivery held}, which keeps writes and
 * reads away from it. The rest of the current round of events still arrives after the hold is taken. The work therefore
 * starts from a signal, which the node handles after that round, and the result includes the round's entries.
 */
final class StateEncoder {
    /** The state as JSON, as it was after the entry at {@code index}. */
    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    record Copy(long index, byte[] json) {}

    private final NodeContext<?, Runnable> node;
    private final RaftService<?> raft;
    private final Replica<?, ?> replica;

    /** The copy that is being made. It is up to date for every caller, because the state cannot change before it ends. */
    private @Nullable Promise<Copy> pending;

    StateEncoder(NodeContext<?, Runnable> node, RaftService<?> raft, Replica<?, ?> replica) {
        this.node = node;
        this.raft = raft;
        this.replica = replica;
    }

    /** Returns a copy that includes every write acknowledged before this call. Callers may share the array. */
    Promise<byte[]> linearizableCopy() {
        return Promises.andThen(raft.read(), index -> copy()).map(Copy::json);
    }

    /**
     * Returns a copy that includes every entry delivered so far, or fails if the state could not be restored from it.
     * The state is unchanged when the callbacks of the promise run.
     */
    Promise<Copy> copy() {
        var copy = pending;
        if (copy == null) {
            copy = new Promise<>();
            pending = copy;
            start(copy);
        }
        return node.guarded(copy);
    }

    private void start(Promise<Copy> copy) {
        var released = new Promise<Boolean>();
        raft.holdDelivery(released);
        node.signals().send(() -> {
            long index = raft.status().appliedIndex();
            var encode = replica.lend();
            node.background(encode).whenDone(outcome -> {
                // If the host has refused or lost the work, it is better done on this thread than not at all.
                var encoding = hasRun(outcome) ? outcome : Outcome.attempt(encode);
                pending = null;
                copy.complete(replica.takeBack(encoding).map(json -> new Copy(index, json)));
                released.complete(new Outcome.Ok<>(true));
            });
        });
    }

    /** Returns whether an outcome comes from the task, which refuses a state with {@link ErrorCode#ABORT}. */
    private static boolean hasRun(Outcome<?> outcome) {
        return outcome instanceof Outcome.Ok
                || (outcome instanceof Outcome.Failed<?>(var error)
                        && error.code().equals(ErrorCode.ABORT));
    }
}
