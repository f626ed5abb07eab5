package dev.gyre.raft;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Timer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;

/**
 * How a node that ends in good order takes leave of its groups: those that it leads are handed over, what was proposed here is waited for, and who has proposed the rest is told that nobody knows. All of
 * that takes a few messages; a group that cannot decide anything is not waited for longer than an election takes.
 */
final class NodeShutdownHandover {
    /** Between two looks at how far it is: little beside what a sync of a disk takes. */
    private static final Duration LOOK_EVERY = Duration.ofMillis(5);

    /** Several elections long, and a fraction of what whoever stops a node has patience for. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    private final GroupMultiplexer part;
    private final Collection<Group<?>> groups;
    private final Promise<Boolean> isDone = new Promise<>();
    private final Timer timer;
    private long lateNanos;
    private boolean isTold;

    private NodeShutdownHandover(GroupMultiplexer part, Collection<Group<?>> groups) {
        this.part = part;
        this.groups = List.copyOf(groups);
        this.timer = part.stoppedTimer(this::look);
    }

    /** Takes leave; the promise is done when the service around was told all that there is to tell. */
    static Promise<?> of(GroupMultiplexer part, Collection<Group<?>> groups, boolean isHearing) {
        var leave = new NodeShutdownHandover(part, groups);
        leave.lateNanos = part.node().nowNanos() + (isHearing ? PATIENCE.toNanos() : 0);
        if (isHearing) {
            leave.groups.forEach(group -> group.departure.handOver());
        }
        leave.look();
        return leave.isDone;
    }

    private void look() {
        long late = part.node().nowNanos() - lateNanos;
        // What is committed and was not taken yet is not unknown.
        boolean isTaken = groups.stream().allMatch(group -> group.delivery.isEmpty()) || late >= PATIENCE.toNanos();
        boolean isDecided = groups.stream().allMatch(group -> group.departure.hasLeft());
        if (isTaken && isTold) {
            isDone.complete(new Outcome.Ok<>(true));
            return;
        }
        if (isTaken && (isDecided || late >= 0)) {
            isTold = true;
            groups.forEach(group -> group.departure.giveUpAll());
        }
        timer.reset(LOOK_EVERY);
    }
}
