package dev.gyre.raft.group;

import dev.gyre.core.Monitoring;
import dev.gyre.raft.RaftStatus;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;
import java.util.List;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** The metrics of one group at one node. */
final class GroupMetrics {
    /** Groups beyond this many have no gauges and share their other meters, to bound the number of time series. */
    private static final int SEPARATE_GROUPS_MAX = 64;

    private static final String OTHER_GROUPS = "other";

    private record Gauge(DoubleConsumer meter, ToLongFunction<RaftStatus> value) {}

    private final boolean isExported;
    private final LongConsumer electionCounter;
    private final LongConsumer leaderChangeCounter;
    private final LongConsumer proposalTimer;
    private final LongConsumer syncTimer;
    private final Monitoring gaugeRegistry;
    private final String group;
    private final DoubleConsumer hasLeader;
    private final List<Gauge> gauges;
    private long elections;
    private long leaderships;

    /** The latest term whose leader has been counted. */
    private long countedTerm;

    /**
     * @param ordinal the number of groups that the node had before this one
     */
    GroupMetrics(Monitoring monitoring, boolean isExported, String group, int ordinal) {
        boolean isSeparate = ordinal < SEPARATE_GROUPS_MAX;
        var label = isSeparate ? group : OTHER_GROUPS;
        this.group = group;
        this.isExported = isExported;
        gaugeRegistry = isSeparate ? monitoring : Monitoring.NONE;
        electionCounter = monitoring.counter("raft_elections", "Elections that this node has started.", label);
        leaderChangeCounter = monitoring.counter("raft_leader_changes", "New leaders that this node has seen.", label);
        proposalTimer =
                monitoring.timer("raft_proposal", "Time from a proposal at this node until it is applied here.", label);
        syncTimer = monitoring.timer("raft_fsync", "Time to make one batch of the log durable.", label);
        hasLeader = gaugeRegistry.gauge("raft_has_leader", "1 if this node is or hears a leader, else 0.", group);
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
        return new Gauge(gaugeRegistry.gauge(name, help, group), value);
    }

    /** Returns whether the host exports metrics. If not, measurements that have a cost can be skipped. */
    boolean isExported() {
        return isExported;
    }

    /** Returns the number of elections that this node has started. */
    long elections() {
        return elections;
    }

    /** Returns the number of terms in which this node has become the leader. */
    long leaderships() {
        return leaderships;
    }

    void recordProposal(long nanos) {
        proposalTimer.accept(nanos);
    }

    void recordSync(long nanos) {
        syncTimer.accept(nanos);
    }

    void leadershipChanged(Notice.LeadershipChanged leadership) {
        if (leadership.role() == RoleName.CANDIDATE) {
            elections++;
            electionCounter.accept(1);
        }
        leaderships += leadership.role() == RoleName.LEADER ? 1 : 0;
        if (leadership.leader().isPresent() && leadership.term() != countedTerm) {
            countedTerm = leadership.term();
            leaderChangeCounter.accept(1);
        }
    }

    void updateGauges(RaftStatus status, boolean hearsLeader) {
        hasLeader.accept(hearsLeader ? 1 : 0);
        gauges.forEach(gauge -> gauge.meter.accept((double) gauge.value.applyAsLong(status)));
    }
}
