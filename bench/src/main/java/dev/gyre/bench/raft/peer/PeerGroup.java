package dev.gyre.bench.raft.peer;

import dev.gyre.bench.raft.AppliedDigest;
import dev.gyre.bench.raft.Completion;
import dev.gyre.bench.raft.CountingStateMachine;
import dev.gyre.bench.raft.Group;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** What the groups of all peers have in common: operations go to the replica that led when that was last asked. */
abstract class PeerGroup<R extends PeerGroup.Member> implements Group {
    final List<R> replicas = new ArrayList<>();
    private volatile int leader = -1;

    /** One replica. */
    abstract static class Member {
        final CountingStateMachine tally;
        volatile boolean isStopped;

        Member(CountingStateMachine tally) {
            this.tally = tally;
        }
    }

    abstract boolean leads(R replica);

    /** Proposes an operation. If that shows that another leads, {@link #leader} is to be asked again. */
    abstract void propose(int target, byte[] value, Completion completion);

    final Stream<R> alive() {
        return replicas.stream().filter(replica -> !replica.isStopped);
    }

    @Override
    public final void submit(byte[] value, Completion completion) {
        int target = leader >= 0 ? leader : leader();
        if (target < 0) {
            completion.done(false);
        } else {
            propose(target, value, completion);
        }
    }

    @Override
    public final List<AppliedDigest> applied() {
        return alive().map(replica -> replica.tally.applied()).toList();
    }

    @Override
    public int leader() {
        leader = replicas.indexOf(alive().filter(this::leads).findFirst().orElse(null));
        return leader;
    }
}
