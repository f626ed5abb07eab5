package dev.gyre.raft;

import dev.gyre.raft.wire.RaftWire;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a node takes on while it is behind. What is proposed is answered when it was applied here: a node that applies more slowly than entries are committed would answer later and later, and at last
 * nothing in time, though all of it is done. So it refuses what it could not answer soon, at once, and nothing was done then. It goes on to follow, to vote and to lead: what others propose is applied
 * and answered there.
 */
final class ApplyLagAdmissionControl {
    private static final Logger log = LoggerFactory.getLogger(ApplyLagAdmissionControl.class);

    /** What waits may take this part of the time that a proposal has: the rest is for its way through the log, and for what is committed meanwhile. */
    private static final int WAITS_A_TIMEOUT = 4;

    /** A backlog that is younger than this part of that may be over at once, as after a pause of the process: how long it takes is not known yet. */
    private static final int LOOKS_A_WAIT = 5;

    private final GroupMultiplexer part;
    private final String group;
    private final ApplyAndEventQueue<?> delivery;
    private final long waitMaxNanos;
    private final long backlogMaxBytes;
    /** Committed by the last word of a leader. */
    private long leaderIndex;

    private long refused;
    private boolean isFull;
    private boolean isBehind;
    private long behindSinceNanos;
    private long refusedBefore;

    ApplyLagAdmissionControl(GroupMultiplexer part, RaftOptions<?> options, ApplyAndEventQueue<?> delivery) {
        this.part = part;
        this.group = options.group();
        this.delivery = delivery;
        this.backlogMaxBytes = options.settings().compaction().snapshotAfterBytes();
        this.waitMaxNanos = options.proposals().timeout().toNanos() / WAITS_A_TIMEOUT;
    }

    /** A message came: it may tell what is committed. */
    void heard(RaftWire.OfGroup message) {
        switch (message) {
            case RaftWire.RaftAppend append -> leaderIndex = Math.max(leaderIndex, append.commit());
            case RaftWire.RaftReadIndexReply reply -> leaderIndex = Math.max(leaderIndex, reply.index());
            default -> {}
        }
    }

    /** Why nothing more may be proposed here now, if that is so. */
    Optional<String> refusal() {
        var full = fullLogs();
        if (full.isPresent()) {
            refused++;
            return full;
        }
        if (delivery.unapplied() == 0) {
            caughtUp();
            return Optional.empty();
        }
        long lag = delivery.lagNanos();
        if (lag < waitMaxNanos / LOOKS_A_WAIT || delivery.expectedNanos() < waitMaxNanos) {
            return Optional.empty();
        }
        refused++;
        var reason = self() + " is behind with applying: " + delivery.unapplied()
                + " committed entries wait, the oldest for " + millis(lag)
                + " ms. Nothing was done: ask another node, or again later";
        if (!isBehind) {
            isBehind = true;
            behindSinceNanos = part.node().nowNanos();
            refusedBefore = refused - 1;
            log.warn(
                    "{}: {}. New proposals are refused as long as it takes more than {} ms to apply what waits",
                    group,
                    reason,
                    millis(waitMaxNanos));
        }
        return Optional.of(reason);
    }

    /** Why nothing may be added to any log of this node, if that is so. */
    Optional<String> fullLogs() {
        var memory = part.logMemory();
        if (!memory.isFull()) {
            isFull = false;
            return Optional.empty();
        }
        var reason = "the logs of " + self() + " fill " + memory.bytes() + " bytes of its memory, and may fill "
                + memory.maxBytes() + ": its groups wait for snapshots. Nothing was done: try again later";
        if (!isFull) {
            isFull = true;
            log.warn("{}: {}. Answer RaftEvent.SnapshotRequested by RaftService.snapshot", group, reason);
        }
        return Optional.of(reason);
    }

    /** Whether a leader sends more than this node has room for until it has applied what it has. */
    boolean isTooMuch(RaftWire.RaftAppend append) {
        return delivery.unapplied() > 0
                && (part.logMemory().isFull() || isFarBehind())
                && !append.entries().isEmpty();
    }

    /**
     * Returns whether more entries would only wait in memory. If the others are a majority, they go on and this node gets a
     * snapshot later. If not, the group slows down to this node's pace.
     */
    private boolean isFarBehind() {
        if (delivery.unappliedBytes() <= backlogMaxBytes) {
            return false;
        }
        long expected = delivery.expectedNanos();
        boolean isRestoring =
                expected == Long.MAX_VALUE; // without the entries behind its snapshot, it would need another
        return !isRestoring && expected > WAITS_A_TIMEOUT * waitMaxNanos;
    }

    /** Looks whether the node has applied all that there is. */
    void caughtUp() {
        if (isBehind && delivery.unapplied() == 0) {
            isBehind = false;
            log.info(
                    "{}: {} has applied all that is committed, {} ms after it fell behind; {} proposals were refused",
                    group,
                    self(),
                    millis(part.node().nowNanos() - behindSinceNanos),
                    refused - refusedBefore);
        }
    }

    /** Why a read was not served in its time. */
    String whyNoRead() {
        long missing = missing();
        return missing == 0
                ? "no leader has confirmed the read in time"
                : self() + " is behind: it has applied up to entry " + delivery.index() + ", and " + missing
                        + " more are committed. Ask another node, or again later";
    }

    private long missing() {
        return Math.max(delivery.unapplied(), leaderIndex - delivery.index());
    }

    RaftLoad load() {
        var memory = part.logMemory();
        return new RaftLoad(
                Duration.ofNanos(delivery.lagNanos()),
                delivery.unapplied(),
                missing(),
                refused,
                memory.bytes(),
                memory.maxBytes());
    }

    private String self() {
        return part.node().nodeId();
    }

    private static long millis(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos);
    }
}
