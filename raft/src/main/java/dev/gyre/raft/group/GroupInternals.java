package dev.gyre.raft.group;

import dev.gyre.raft.proposal.ProposalRouter;
import java.util.Optional;

/** The operations of a group that the engine of replicated state machines needs, and that applications do not. */
public final class GroupInternals {
    private final Group<?> group;

    public GroupInternals(Group<?> group) {
        this.group = group;
    }

    /** Returns the number that distinguishes the running group from others of the same name, or 0 if it has none. */
    public long number() {
        return group.number();
    }

    /** Returns the size of the largest entry, which the host's limit for messages may have lowered. */
    public int maxEntryBytes() {
        return ProposalRouter.maxEntryBytes(group.options());
    }

    /** Returns why this node cannot serve the group however long it waits, for example because it is not a member. */
    public Optional<String> refusal() {
        return group.refusal();
    }

    /** Starts to transfer the leadership to another voter, if this node is the leader and there is one. */
    public void handOverLeadership() {
        group.handOverLeadership();
    }

    /**
     * Delivers the log again to a state machine that has been reset, beginning with the snapshot if that is necessary.
     *
     * @param afterIndex the last entry that the state includes, or 0
     * @param first runs after the events that are already queued, and before those that are repeated
     */
    public void redeliver(long afterIndex, Runnable first) {
        group.redeliver(afterIndex, first);
    }
}
