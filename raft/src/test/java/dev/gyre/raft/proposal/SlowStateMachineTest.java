package dev.gyre.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.raft.FakeNode;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.apply.ApplyQueue;
import dev.gyre.raft.apply.Proposer;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.shared.SharedResources;
import dev.gyre.raft.storage.EntryCodec;
import dev.gyre.raft.wire.Entries;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Admission control and the apply queue together, with a state machine that takes time for each entry. */
class SlowStateMachineTest {
    private static final long MILLI = 1_000_000;
    private static final long HEARTBEAT = 40 * MILLI;
    private static final RaftOptions<byte[]> OPTIONS = RaftOptions.of(EntryCodec.bytes());

    private final FakeNode node = new FakeNode("n2");
    private final SharedResources shared = node.withGroups(1);
    private long entryNanos = MILLI / 5;
    private int entryBytes = 1;
    private boolean isDrainRequested;
    private long lastIndex;

    private final ApplyQueue<byte[]> queue = new ApplyQueue<>(
            "n2",
            shared.loop(),
            shared.census(),
            Timing.defaults(),
            event -> shared.loop().signal(() -> node.pause(entryNanos)),
            new DrainRequests());

    private final AdmissionControl admission =
            new AdmissionControl(OPTIONS, shared.loop(), shared.memoryBudget(), queue);

    private final class DrainRequests implements ApplyQueue.Listener<byte[]> {
        @Override
        public @Nullable Proposer claim(Proposal<byte[]> proposal) {
            return null;
        }

        @Override
        public void termReached(long term) {}

        @Override
        public void snapshotReached(long term) {}

        @Override
        public Promise<Runnable> load(Snapshot snapshot) {
            return new Promise<>();
        }

        @Override
        public void requestDrain() {
            isDrainRequested = true;
        }
    }

    private void commit(int count) {
        List<Entry<Proposal<byte[]>>> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            entries.add(new Entry.Data<>(
                    ++lastIndex, 1, new Proposal<>("n0", lastIndex, new byte[1], new byte[1]), entryBytes));
        }
        queue.addEntries(entries);
    }

    /** Delivers what a node would deliver in one turn. */
    private void turn() {
        isDrainRequested = false;
        queue.drain();
        node.runSignals();
    }

    @Test
    void nodeIsNeverKeptFromItsHeartbeatsForLong() {
        commit(20_000);
        long longest = 0;
        int turns = 0;
        do {
            long begun = node.nowNanos();
            turn();
            longest = Math.max(longest, node.nowNanos() - begun);
            node.pause(MILLI); // messages
            turns++;
        } while (isDrainRequested);
        assertThat(queue.unappliedEntries()).isZero();
        assertThat(longest).isLessThan(HEARTBEAT / 4);
        assertThat(turns).as("half of the time is for entries").isLessThan(20_000 / 5 + 100);
    }

    @Test
    void entriesAreAppliedHoweverManyProposalsAreRefused() {
        entryNanos = 100;
        commit(100);
        for (int i = 0; i < 20_000; i++) {
            queue.addAhead(new RaftEvent.ProposalFailed<>(new byte[1], "behind"));
        }
        turn();
        assertThat(queue.unappliedEntries()).isLessThan(100);
        assertThat(isDrainRequested).isTrue();
    }

    @Test
    void slowEntriesWaitUntilTheMessagesOfTheTurnAreTaken() {
        for (int i = 0; i < 10; i++) {
            commit(1);
            turn();
        }
        commit(1);
        queue.drainAfterStep();
        assertThat(queue.unappliedEntries()).isOne();
        assertThat(isDrainRequested).isTrue();
    }

    @Test
    void nodeThatIsBehindRefusesWhatItCouldNotAnswerSoonUntilItHasCaughtUp() {
        commit(20_000);
        assertThat(admission.refusal()).as("nothing is known of it yet").isEmpty();
        while (node.nowNanos() < 200 * MILLI) {
            turn();
        }
        assertThat(admission.refusal())
                .hasValueSatisfying(why -> assertThat(why).asString().contains("[catching-up]", "n2", " 20"));
        assertThat(admission.load().lag().toMillis()).isBetween(200L, 210L);
        assertThat(admission.load().refused()).isEqualTo(1);
        do {
            turn();
        } while (isDrainRequested);
        assertThat(admission.refusal()).isEmpty();
        assertThat(admission.load().lag()).isZero();
    }

    @Test
    void pauseOfTheProcessIsNotTakenForASlowStateMachine() {
        entryNanos = MILLI / 1_000;
        for (int i = 0; i < 100; i++) {
            commit(100);
            turn();
        }
        commit(10_000);
        node.pause(2_000 * MILLI);
        assertThat(admission.refusal()).isEmpty();
    }

    @Test
    void readAtANodeThatCatchesUpReportsHowFarItIsBehind() {
        assertThat(admission.readTimeoutReason()).returns("no-leader", Problem::code);
        commit(10);
        turn();
        admission.observe(new RaftWire.RaftAppend(
                "raft", 1, new Position(10, 1), 5_010, Entries.of(List.of(), OPTIONS.codec()), null, null));
        assertThat(admission.readTimeoutReason()).asString().contains("[catching-up]", "10", "5000");
    }

    @Test
    void followerThatIsASnapshotIntervalBehindTakesNoEntriesUntilItHasAppliedSome() {
        var append = new RaftWire.RaftAppend(
                "raft",
                1,
                new Position(10, 1),
                10,
                Entries.of(List.of(new Entry.NoOp<>(11, 1)), OPTIONS.codec()),
                null,
                null);
        entryNanos = 100 * MILLI;
        entryBytes = 1 << 20;
        commit(150);
        assertThat(admission.shouldDrop(append)).as("it may be fast").isFalse();
        while (queue.unappliedEntries() > 35) {
            turn();
        }
        assertThat(admission.shouldDrop(append)).isTrue();
        while (queue.unappliedEntries() > 30) {
            turn();
        }
        assertThat(admission.shouldDrop(append)).isFalse();
    }
}
