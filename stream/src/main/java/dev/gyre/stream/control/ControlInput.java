package dev.gyre.stream.control;

import dev.gyre.core.Internal;

/**
 * Internal. An event that the enclosing service passes to {@link Coordinator#step}.
 *
 * @hidden
 */
@Internal
public sealed interface ControlInput {
    /**
     * This node has become the leader of the control group.
     *
     * @hidden
     */
    @Internal
    record Leads() implements ControlInput {}

    /**
     * This node is not, or is no longer, the leader of the control group.
     *
     * @hidden
     */
    @Internal
    record Follows() implements ControlInput {}

    /**
     * An entry has been applied to the state, or the state has been restored from a Raft snapshot. A restore skips
     * decisions, so a local worker that takes part in the restored generation must report that it has failed.
     *
     * @hidden
     */
    @Internal
    record StateChanged() implements ControlInput {}

    /**
     * The coordinator's pending proposal has ended. If it was committed, it has already been applied to the state.
     *
     * @param outcome how the proposal ended
     * @hidden
     */
    @Internal
    record ProposalEnded(ProposalOutcome outcome) implements ControlInput {}

    /**
     * The outcome of a proposal.
     *
     * @hidden
     */
    @Internal
    enum ProposalOutcome {
        /** The entry has been committed, and applied on this node. */
        COMMITTED,
        /** The entry will never be committed. */
        FAILED,
        /** The entry may or may not be committed, now or later. */
        UNKNOWN
    }

    /**
     * The read that {@link ControlOutput#read} asked for is confirmed: the state includes all earlier commits.
     *
     * @hidden
     */
    @Internal
    record ReadDone() implements ControlInput {}

    /**
     * The read that {@link ControlOutput#read} asked for has failed. The coordinator asks again in a later step.
     *
     * @hidden
     */
    @Internal
    record ReadFailed() implements ControlInput {}

    /**
     * A report has arrived from a worker.
     *
     * @param worker the number of the sender
     * @param report the content of the report
     * @hidden
     */
    @Internal
    record Reported(int worker, Report report) implements ControlInput {}

    /**
     * A request has arrived from a user.
     *
     * @param request the request, which is answered through {@link ControlOutput#answers}
     * @hidden
     */
    @Internal
    record Requested(Request request) implements ControlInput {}

    /**
     * Time has passed. The service must send this several times per heartbeat timeout.
     *
     * @hidden
     */
    @Internal
    record Tick() implements ControlInput {}
}
