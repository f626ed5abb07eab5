package dev.gyre.raft.replicated;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.core.json.StateCodec;
import dev.gyre.core.json.UnrestorableStateException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** The service's state at one node, together with its encoding and its quota. */
final class Replica<M, S extends StateMachine<M>> {
    /** A state that is not in use yet, and its size as the quota counts it. */
    record Decoded<S>(S state, long sizeBytes) {}

    /** A state as JSON that is known to be restorable, and its size as the quota counts it. */
    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    record Encoded(byte[] json, long sizeBytes) {}

    /**
     * An encoding of the state that has been prepared.
     *
     * @param task encodes the state, on any thread
     * @param isOfCopy whether the task reads a copy. If not, the caller must keep writes and reads away from the state
     *     until {@link #finish}, and this class does not examine it either
     */
    record Encoding(Callable<Encoded> task, boolean isOfCopy, StateQuota.Mark mark) {}

    private final Class<S> states;
    private final StateCodec<S> codec;
    private final StateQuota quota;
    private S state;

    /** Whether another thread may be reading the state. */
    private boolean isLent;

    /** Why the last attempt to encode the state has failed. */
    private Optional<String> defect = Optional.empty();

    Replica(NodeContext<?, ?> node, String group, Class<M> messages, Class<S> states, S first, long quotaBytes) {
        this.states = states;
        codec = StateCodec.of(states, first, messages);
        state = first;
        quota = new StateQuota(quotaBytes, this::measure, node::nowNanos, node.monitoring(), group);
    }

    S state() {
        return state;
    }

    StateQuota quota() {
        return quota;
    }

    /**
     * Checks a write before it is proposed.
     *
     * @throws RpcError if the quota does not allow it
     */
    void admit(M request) {
        if (!quota.isExceeded()) {
            return;
        }
        if (isLent) {
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    "the state exceeded its quota, and is being measured again: retry");
        }
        quota.admit(request, state.growthOf(request));
    }

    /** Applies a committed request of about {@code bytes} bytes, and returns the reply or throws the refusal. */
    M apply(M request, long bytes) {
        requireNotLent();
        boolean isTrial = quota.isExceeded() && quota.beginTrial(request, state.growthOf(request));
        try {
            return state.serve(request);
        } finally {
            if (isTrial) {
                quota.endTrial(request);
            } else {
                quota.applied(bytes);
            }
        }
    }

    /**
     * Prepares to encode the current state.
     *
     * @param mayCopy whether to use the state's {@linkplain StateMachine#copyForSnapshot copy}, if it offers one
     */
    Encoding prepare(boolean mayCopy) {
        Optional<S> copy = mayCopy ? state.copyForSnapshot().map(states::cast) : Optional.empty();
        isLent = copy.isEmpty();
        var source = copy.orElse(state);
        return new Encoding(() -> encode(source), copy.isPresent(), quota.mark());
    }

    private Encoded encode(S source) {
        try {
            var json = codec.encode(source);
            return new Encoded(json, StateSize.of(json));
        } catch (UnrestorableStateException e) {
            throw new RpcError(ErrorCode.ABORT, String.valueOf(e.getMessage()));
        }
    }

    /** Ends an encoding, given the outcome of its task, and returns the JSON or the reason why there is none. */
    Outcome<byte[]> finish(Encoding encoding, Outcome<Encoded> outcome) {
        isLent = false;
        try {
            var encoded = outcome.orThrow();
            quota.measuredAt(encoding.mark(), encoded.sizeBytes());
            defect = Optional.empty();
            return new Outcome.Ok<>(encoded.json());
        } catch (RpcError e) {
            defect = Optional.of("no snapshot or backup can be taken, so the log keeps growing: " + e.text());
            return Outcome.of(new RpcError(ErrorCode.ABORT, defect.get()));
        }
    }

    /** Returns the size of the state for an operator. */
    long sizeBytes() {
        return isLent ? quota.lastSizeBytes() : quota.sizeBytes();
    }

    /** Returns what needs an operator's attention. */
    List<String> problems() {
        var problems = new ArrayList<String>();
        defect.ifPresent(problems::add);
        if (quota.isExceeded()) {
            problems.add(quota.problem());
        }
        return problems;
    }

    /**
     * Reads a state from JSON, on any thread.
     *
     * @throws IllegalArgumentException if the JSON is not a state of this service
     */
    Decoded<S> decode(byte[] json) {
        return new Decoded<>(codec.decode(json), StateSize.of(json));
    }

    void replace(Decoded<S> other) {
        requireNotLent();
        state = other.state();
        defect = Optional.empty();
        quota.measured(other.sizeBytes());
    }

    private void requireNotLent() {
        if (isLent) {
            throw new InvariantViolation("the state is about to change while another thread is encoding it");
        }
    }

    private long measure() {
        try {
            return codec.write(state, StateSize::new).bytes();
        } catch (IllegalArgumentException e) {
            // This must not stop the node while it applies an entry. The next snapshot reports the same defect.
            defect = Optional.of("the state cannot be measured, so its quota is not enforced: " + e.getMessage());
            return 0;
        }
    }
}
