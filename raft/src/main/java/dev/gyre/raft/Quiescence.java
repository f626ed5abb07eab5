package dev.gyre.raft;

import dev.gyre.raft.core.Input;
import dev.gyre.raft.core.Message;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Status;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.wire.RaftWire.Beat;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeatAck;
import java.util.List;
import java.util.TreeSet;

/**
 * Stops the clock of an idle group, so that it sends no heartbeats and expects none. {@link PeerLiveness} watches the other nodes meanwhile, once for all groups.
 *
 * <pre>
 *   AWAKE    → OFFERING   a leader: nothing has happened for an election timeout, and all members have all entries. It marks its heartbeats
 *   AWAKE    → ASLEEP     a follower: it is idle too, and gets a marked heartbeat. It marks its answers
 *   OFFERING → ASLEEP     all members have sent a marked answer since the last tick
 *   any      → AWAKE      any other input, or a watched node falls silent or restarts
 * </pre>
 *
 * <p><b>Safety</b> does not depend on this: to the core, sleep is a process that stands still. <b>Liveness</b> does not depend on any one message: a member that is awake among sleepers times out, and its request
 * for votes wakes them. Nodes of releases without quiescence never mark an answer, so their leaders stay awake.
 */
final class Quiescence {
    private enum State {
        AWAKE,
        OFFERING,
        ASLEEP
    }

    private final Group<?> group;
    private final GroupMultiplexer part;
    private final Timing timing;
    private final TreeSet<String> agreed = new TreeSet<>();
    private State state = State.AWAKE;
    /** Of a leader the other members, of a follower its leader. */
    private List<String> peers = List.of();

    private boolean wasActive = true;
    private long idleSinceNanos;

    Quiescence(Group<?> group, GroupMultiplexer part, Timing timing) {
        this.group = group;
        this.part = part;
        this.timing = timing;
        part.liveness().add(timing);
    }

    /** Whether heartbeats, or answers to them, are to be marked. */
    boolean marksBeats() {
        return state != State.AWAKE;
    }

    boolean isAsleep() {
        return state == State.ASLEEP;
    }

    /** The group's timer has fired. Returns whether the group sleeps, and so leaves it at that. */
    boolean skipsTick() {
        long now = part.node().nowNanos();
        agreed.clear();
        if (wasActive) {
            wasActive = false;
            idleSinceNanos = now;
        } else if (state == State.AWAKE
                && part.hasManyGroups()
                && leads()
                && now - idleSinceNanos >= timing.electionTimeoutMaxNanos()) {
            offer();
        }
        return state == State.ASLEEP;
    }

    private void offer() {
        var status = group.loaded().core.status();
        if (isIdle(status)) {
            peers = status.members().stream()
                    .map(Status.Member::id)
                    .filter(id -> !id.equals(status.id()))
                    .toList();
            state = State.OFFERING;
            if (peers.isEmpty()) {
                sleep();
            }
        }
    }

    /** Takes a heartbeat or an answer, and has the group take it unless it only repeats what a sleeping leader knows. */
    void received(String src, Beat beat, Runnable toGroup) {
        boolean isMarked = beat.quiet() != null
                && part.hasManyGroups()
                && group.isRunning()
                && beat.term() == group.loaded().leadership.term();
        if (state == State.ASLEEP && !isMarked) {
            wake();
        } else if (state == State.ASLEEP && leads()) {
            return;
        }
        toGroup.run();
        if (!isMarked) {
            agreed.remove(src);
        } else if (state == State.OFFERING) {
            agreed.add(src);
            if (agreed.containsAll(peers)) {
                sleep();
            }
        } else if (state == State.AWAKE
                && group.loaded().isLastInputHeartbeatOf(src)
                && isIdle(group.loaded().core.status())) {
            peers = List.of(src);
            sleep();
        }
    }

    private boolean isIdle(Status status) {
        long last = status.last().index();
        return status.commitIndex() == last
                && !status.membership().isJoint()
                && status.members().stream().allMatch(member -> member.matchIndex() == last)
                && group.hasNothingOpen();
    }

    private boolean leads() {
        return group.loaded().leadership.role() == RoleName.LEADER;
    }

    private void sleep() {
        state = State.ASLEEP;
        part.liveness().watch(peers, this);
    }

    /** The core is about to take an input. */
    void beforeStep(Input<?> input) {
        boolean isRoutine = input instanceof Input.Tick
                || (input instanceof Input.Received<?>(var message) && message instanceof Message.HeartbeatAck);
        if (!isRoutine || state == State.ASLEEP) {
            wake();
        }
    }

    /** Something happens in the group. */
    void wake() {
        wasActive = true;
        boolean wasAsleep = state == State.ASLEEP;
        state = State.AWAKE;
        if (wasAsleep) {
            if (!leads()) {
                followAgain(peers.getFirst());
            }
            part.liveness().unwatch(peers, this);
            group.ticks.arm(part.node().nowNanos());
        }
    }

    /** The election timeout counts from the last sign of the leader's node; an answer without a mark wakes the leader. */
    private void followAgain(String leader) {
        group.gate().heardLeader();
        group.loaded().repeatHeartbeat(part.liveness().heardNanos(leader));
        part.send(
                leader,
                new RaftHeartbeatAck(group.name(), group.loaded().leadership.term(), 0));
    }
}
