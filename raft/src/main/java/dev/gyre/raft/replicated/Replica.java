package dev.gyre.raft.replicated;

import dev.gyre.core.NodeContext;
import dev.gyre.core.json.JsonRecords;

/** The service's state at one node, together with its encoding and its quota. */
final class Replica<M, S extends StateMachine<M>> {
    /** A state that is not in use yet, and its size as the quota counts it. */
    record Decoded<S>(S state, long sizeBytes) {}

    private final JsonRecords<S> records;
    private final StateQuota quota;
    private S state;

    Replica(NodeContext<?, ?> node, String group, Class<S> states, S first, long quotaBytes) {
        records = JsonRecords.of(states);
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
     * @throws dev.gyre.core.RpcError if the quota does not allow it
     */
    void admit(M request) {
        if (quota.isExceeded()) {
            quota.admit(request, state.growthOf(request));
        }
    }

    /** Applies a committed request of about {@code bytes} bytes, and returns the reply or throws the refusal. */
    M apply(M request, long bytes) {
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

    /** Returns the current state as JSON. */
    byte[] encode() {
        var json = records.encode(state);
        quota.measured(StateSize.of(json));
        return json;
    }

    /**
     * Reads a state from JSON, on any thread.
     *
     * @throws IllegalArgumentException if the JSON is not a state of this service
     */
    Decoded<S> decode(byte[] json) {
        return new Decoded<>(records.decode(json), StateSize.of(json));
    }

    void replace(Decoded<S> other) {
        state = other.state();
        quota.measured(other.sizeBytes());
    }

    private long measure() {
        return StateSize.of(records.encode(state));
    }
}
