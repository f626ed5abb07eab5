package dev.gyre.bench.raft;

import java.util.ArrayList;
import java.util.List;

/** Base class for the contenders' Raft groups. Operations are sent to the most recently observed leader. */
public abstract class AbstractGroupUnderTest<R extends AbstractGroupUnderTest.Member> implements GroupUnderTest {
    protected final List<R> replicas = new ArrayList<>();
    private volatile int leader = -1;

    /** One replica. */
    public abstract static class Member {
        public final CountingStateMachine tally;

        protected Member(int number) {
            tally = new CountingStateMachine(number);
        }
    }

    protected abstract boolean leads(R replica);

    /** Proposes an operation. If that shows that another leads, {@link #leader} is to be asked again. */
    protected abstract void propose(int target, byte[] value, Completion completion);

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
        return replicas.stream().map(replica -> replica.tally.applied()).toList();
    }

    @Override
    public int leader() {
        leader = replicas.indexOf(
                replicas.stream().filter(this::leads).findFirst().orElse(null));
        return leader;
    }
}
