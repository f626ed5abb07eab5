package dev.gyre.raft;

import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;

/** What a group counts; see {@link RaftStatus.Counts}. */
final class GroupCounters {
    long elections;
    long leaderships;
    long proposals;
    long forwarded;
    long applied;
    long syncs;
    long syncNanosMax;
    long snapshotsTaken;
    long snapshotsRestored;
    private long ledTerm;

    final GroupMeters meters;

    GroupCounters(GroupMeters meters) {
        this.meters = meters;
    }

    void synced(long nanos) {
        syncs++;
        syncNanosMax = Math.max(syncNanosMax, nanos);
        meters.syncNanos.accept(nanos);
    }

    void leadershipChanged(Notice.LeadershipChanged leadership) {
        if (leadership.role() == RoleName.CANDIDATE) {
            elections++;
            meters.elections.accept(1);
        }
        leaderships += leadership.role() == RoleName.LEADER ? 1 : 0;
        if (leadership.leader().isPresent() && leadership.term() != ledTerm) {
            ledTerm = leadership.term();
            meters.leaderChanges.accept(1);
        }
    }

    RaftStatus.Counts read() {
        return new RaftStatus.Counts(
                elections,
                leaderships,
                proposals,
                forwarded,
                applied,
                syncs,
                syncNanosMax,
                snapshotsTaken,
                snapshotsRestored);
    }
}
