package dev.gyre.raft;

import dev.gyre.core.Promise;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Status;
import java.util.Comparator;
import java.util.Optional;

/** One group's part in a {@link NodeShutdownHandover}. */
final class GroupShutdownHandover {
    private final Group<?> group;
    private final PendingReads reads;
    private Optional<Promise<String>> handOver = Optional.empty();

    GroupShutdownHandover(Group<?> group, PendingReads reads) {
        this.group = group;
        this.reads = reads;
    }

    /** A leader spares the others the wait for its silence (thesis §3.10). What is proposed meanwhile waits for the next one. */
    void handOver() {
        if (group.isRunning() && group.loaded().leadership.role() == RoleName.LEADER && handOver.isEmpty()) {
            group.endTurn();
            handOver = successor(group.loaded().core.status()).map(group::transferLeadership);
        }
    }

    /** The voter that has most of the log. */
    private static Optional<String> successor(Status status) {
        return status.members().stream()
                .filter(member -> !member.id().equals(status.id())
                        && status.membership().voters().contains(member.id()))
                .max(Comparator.comparingLong(Status.Member::matchIndex))
                .map(Status.Member::id);
    }

    boolean isHandingOver() {
        return handOver.isPresent() && !handOver.get().isDone();
    }

    /** Whether nothing that was proposed here is open; nothing more is taken once another node leads. */
    boolean hasLeft() {
        return !group.isRunning()
                || (!isHandingOver() && group.loaded().proposals.hasClosed() && reads.count() == 0);
    }

    /** Nothing more will be known here. */
    void giveUpAll() {
        if (group.isRunning()) {
            group.loaded().proposals.giveUpAll();
        }
        reads.giveUpAll();
        group.delivery.pump();
    }
}
