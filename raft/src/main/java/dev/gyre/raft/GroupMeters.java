package dev.gyre.raft;

import dev.gyre.core.Monitoring;
import dev.gyre.core.SimulationHooks;
import dev.gyre.raft.core.RoleName;
import java.util.List;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** The meters of one group at one node. */
final class GroupMeters {
    /** Groups beyond this many have no gauges and share their other meters, to bound the number of time series. */
    private static final int SEPARATE_GROUPS_MAX = 64;

    private static final String OTHER_GROUPS = "other";

    private record Gauge(DoubleConsumer meter, ToLongFunction<RaftStatus> value) {}

    /** Whether the host exports anything; if not, nothing needs to be measured. */
    final boolean isExported;

    final LongConsumer elections;
    final LongConsumer leaderChanges;
    final LongConsumer proposalNanos;
    final LongConsumer syncNanos;

    private final Monitoring gaugesOf;
    private final String group;
    private final DoubleConsumer hasLeader;
    private final List<Gauge> gauges;

    /** @param ordinal how many groups the node had before this one */
    GroupMeters(Monitoring monitoring, String group, int ordinal) {
        boolean isSeparate = ordinal < SEPARATE_GROUPS_MAX;
        var label = isSeparate ? group : OTHER_GROUPS;
        this.group = group;
        isExported = !monitoring.equals(Monitoring.NONE) && !(monitoring instanceof SimulationHooks);
        gaugesOf = isSeparate ? monitoring : Monitoring.NONE;
        elections = monitoring.counter("raft_elections", "Elections that this node has started.", label);
        leaderChanges = monitoring.counter("raft_leader_changes", "New leaders that this node has seen.", label);
        proposalNanos =
                monitoring.timer("raft_proposal", "Time from a proposal at this node until it is applied here.", label);
        syncNanos = monitoring.timer("raft_fsync", "Time to make one batch of the log durable.", label);
        hasLeader = gaugesOf.gauge("raft_has_leader", "1 if this node is or hears a leader, else 0.", group);
        gauges = List.of(
                gauge(
                        "raft_is_leader",
                        "1 if this node is the leader, else 0.",
                        status -> status.core().leadership().role() == RoleName.LEADER ? 1 : 0),
                gauge(
                        "raft_term",
                        "The current term.",
                        status -> status.core().leadership().term()),
                gauge(
                        "raft_last_index",
                        "The index of the last entry in the log.",
                        status -> status.core().last().index()),
                gauge(
                        "raft_commit_index",
                        "The index of the last committed entry.",
                        status -> status.core().commitIndex()),
                gauge("raft_applied_index", "The index of the last applied entry.", RaftStatus::appliedIndex),
                gauge(
                        "raft_snapshot_index",
                        "The index of the last entry in the latest snapshot.",
                        status -> status.core().snapshot().last().index()),
                gauge(
                        "raft_voters",
                        "Members that vote.",
                        status -> status.core().membership().voters().size()),
                gauge(
                        "raft_learners",
                        "Members that do not vote.",
                        status -> status.core().membership().learners().size()));
    }

    private Gauge gauge(String name, String help, ToLongFunction<RaftStatus> value) {
        return new Gauge(gaugesOf.gauge(name, help, group), value);
    }

    void update(RaftStatus status, boolean hearsLeader) {
        hasLeader.accept(hearsLeader ? 1 : 0);
        gauges.forEach(gauge -> gauge.meter.accept((double) gauge.value.applyAsLong(status)));
    }
}
