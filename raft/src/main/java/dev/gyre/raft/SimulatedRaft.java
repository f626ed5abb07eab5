package dev.gyre.raft;

import dev.gyre.core.Administration;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.SimulationHooks;
import dev.gyre.raft.core.Compaction;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.RoleName;
import java.util.Optional;
import java.util.OptionalLong;

/** A Raft group as the simulator sees it: it takes snapshots early, and the simulated operator can change its members. */
record SimulatedRaft(RaftService<?> raft) implements Administration {
    /** A lower threshold was chosen for a test, and is kept. A simulated run rarely writes this much. */
    private static final long PRODUCTION_SNAPSHOT_BYTES = 1 << 20;

    /**
     * A follower that was away needs a snapshot, but not one that is a few entries behind: a snapshot makes the outcome
     * of the follower's own proposals unknown, which a test without faults does not expect.
     */
    private static final long RETAINED_BYTES = 4 << 10;

    /** Returns the options with the snapshot threshold that the simulator asks for, if it asks for one. */
    static <E> RaftOptions<E> withEarlySnapshots(RaftOptions<E> options, SimulationHooks hooks) {
        var settings = options.settings();
        var wanted = hooks.snapshotAfterBytes();
        if (wanted.isEmpty() || settings.compaction().snapshotAfterBytes() < PRODUCTION_SNAPSHOT_BYTES) {
            return options;
        }
        var early = new Compaction(
                wanted.getAsInt(), RETAINED_BYTES, settings.compaction().chunkBytes());
        return options.settings(new RaftSettings(settings.timing(), settings.limits(), early, settings.leaseDrift()));
    }

    /**
     * The read proves that this node still led after the request, so no other log can hold a change that may yet be
     * committed. A change in its own log is final once the whole log is committed.
     */
    @Override
    public Promise<Members> members() {
        if (!raft.isRunning() || raft.status().core().leadership().role() != RoleName.LEADER) {
            return Promise.of(unconfirmed());
        }
        var before = raft.status().core();
        var members = new Promise<Members>();
        raft.read().whenDone(read -> {
            var after = raft.status().core();
            boolean isFinal = read instanceof Outcome.Ok
                    && after.leadership().equals(before.leadership())
                    && after.membership().equals(before.membership())
                    && !after.membership().isJoint()
                    && after.commitIndex() >= before.last().index();
            members.complete(
                    isFinal
                            ? new Outcome.Ok<>(new Members(after.membership().voters(), after.commitIndex()))
                            : unconfirmed());
        });
        return members;
    }

    private static Outcome<Members> unconfirmed() {
        return Outcome.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, "this node cannot confirm the members now"));
    }

    @Override
    public Promise<?> add(String node) {
        return raft.addMember(node, Optional.empty());
    }

    @Override
    public Promise<?> remove(String node) {
        return raft.removeMember(node);
    }

    @Override
    public OptionalLong progress() {
        if (!raft.isRunning() || raft.lacksUpTo().index() > 0) {
            return OptionalLong.empty();
        }
        var status = raft.status();
        return OptionalLong.of(Math.min(status.appliedIndex(), status.core().durableIndex()));
    }
}
