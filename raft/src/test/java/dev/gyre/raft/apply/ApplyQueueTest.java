package dev.gyre.raft.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.FakeNode;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.shared.SharedResources;
import dev.gyre.raft.wire.Proposal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ApplyQueueTest {
    private final FakeNode node = new FakeNode("n0");
    private final SharedResources shared = node.withGroups(1);
    private final Promise<Runnable> loading = new Promise<>();

    private final Promise<Long> submitted = new Promise<>();
    private int loads;

    /** The events that the service has processed, in order. */
    private final List<Object> processed = new ArrayList<>();

    private final ApplyQueue<String> queue = new ApplyQueue<>(
            "n0 raft", shared.loop(), shared.census(), Timing.defaults(), this::signal, new Listener());

    private final class Listener implements ApplyQueue.Listener<String> {
        @Override
        public @Nullable Proposer claim(Proposal<String> proposal) {
            return switch (proposal.origin()) {
                case "n0" -> Proposer.BY_EVENTS;
                case "submitter" -> new Proposer.ByPromise(submitted);
                default -> null;
            };
        }

        @Override
        public void termReached(long term) {}

        @Override
        public void snapshotReached(long term) {}

        @Override
        public Promise<Runnable> load(Snapshot snapshot) {
            loads++;
            return loading;
        }

        @Override
        public void requestDrain() {
            shared.loop().atTurnEnd(queue::drain);
        }
    }

    private void signal(Object event) {
        shared.loop().signal(() -> processed.add(event));
    }

    private static Entry<Proposal<String>> entry(long index, String origin) {
        return new Entry.Data<>(index, 1, new Proposal<>(origin, index, "v", new byte[1]), 1);
    }

    private static RaftEvent<String> committed(long index, boolean here) {
        return new RaftEvent.Committed<>(index, 1, "v", here);
    }

    private void deliverAll() {
        queue.drain();
        node.run(Duration.ZERO);
    }

    @Test
    void dataEntriesAreDeliveredInOrderAndASnapshotRequestNamesTheLastEntry() {
        queue.addEntries(List.of(entry(1, "n0"), entry(2, "n1"), new Entry.NoOp<>(3, 1)));
        queue.addSnapshotRequest();

        deliverAll();

        assertThat(processed)
                .containsExactly(committed(1, true), committed(2, false), new RaftEvent.SnapshotRequested<>(3));
        assertThat(queue.isEmpty()).isTrue();
    }

    @Test
    void readIsServedOnlyAfterTheServiceHasProcessedTheEntriesBeforeIt() {
        var read = new Promise<Long>();
        read.whenDone(processed::add);
        queue.addEntries(List.of(entry(1, "n1")));
        queue.addReads(List.of(read), 1);
        queue.addEntries(List.of(entry(2, "n1")));

        deliverAll();

        assertThat(processed).containsExactly(committed(1, false), new Outcome.Ok<>(1L), committed(2, false));
    }

    @Test
    void unknownOutcomeOvertakesTheWaitingEntries() {
        var unknown = new RaftEvent.ProposalUnknown<>("v", "timeout");
        queue.addEntries(List.of(entry(1, "n1")));
        queue.addAhead(unknown);

        deliverAll();

        assertThat(processed).containsExactly(unknown, committed(1, false));
    }

    @Test
    void promiseOfAProposalCompletesBetweenItsEntryAndTheNext() {
        submitted.whenDone(processed::add);
        queue.addEntries(List.of(entry(1, "submitter"), entry(2, "n1")));

        deliverAll();

        assertThat(processed).containsExactly(committed(1, true), new Outcome.Ok<>(1L), committed(2, false));
    }

    @Test
    void onlyOutcomesAndLeadershipAreDeliveredUntilTheLastHoldEnds() {
        var first = new Promise<String>();
        var second = new Promise<String>();
        var read = new Promise<Long>();
        read.whenDone(processed::add);
        var leaderChanged = new RaftEvent.LeaderChanged<String>(RoleName.FOLLOWER, 2, Optional.empty());
        var failed = new RaftEvent.ProposalFailed<>("v", "superseded");
        queue.hold(first);
        queue.hold(second);
        queue.addReads(List.of(read), 0);
        queue.addEntries(List.of(entry(1, "n1")));
        queue.add(leaderChanged);
        queue.add(failed);

        deliverAll();
        first.complete(new Outcome.Ok<>(""));
        node.run(Duration.ZERO);
        assertThat(processed).containsExactly(leaderChanged, failed);

        second.complete(new Outcome.Ok<>(""));
        node.run(Duration.ZERO);
        assertThat(processed).containsExactly(leaderChanged, failed, new Outcome.Ok<>(0L), committed(1, false));
    }

    @Test
    void snapshotIsNotReadDuringAHoldThatTheEntriesBeforeItCaused() {
        var hold = new Promise<String>();
        queue.addEntries(List.of(entry(1, "n1")));
        queue.addRestore(new Snapshot(new Position(10, 1), Membership.NONE, 0, 0));
        shared.loop().signal(() -> queue.hold(hold));

        deliverAll();
        assertThat(loads).isZero();

        hold.complete(new Outcome.Ok<>(""));
        node.run(Duration.ZERO);
        assertThat(loads).isOne();
    }

    @Test
    void timeOfAHoldCountsInTheEstimateOfTheBacklog() {
        var hold = new Promise<String>();
        queue.addEntries(List.of(entry(1, "n1")));
        deliverAll();
        queue.hold(hold);
        queue.addEntries(List.of(entry(2, "n1"), entry(3, "n1"), entry(4, "n1"), entry(5, "n1")));

        node.run(Duration.ofSeconds(1));
        assertThat(queue.expectedNanos()).isGreaterThanOrEqualTo(1_000_000_000);

        hold.complete(new Outcome.Ok<>(""));
        assertThat(queue.expectedNanos()).isGreaterThanOrEqualTo(1_000_000_000);
    }

    @Test
    void entriesWaitUntilTheSnapshotBeforeThemHasBeenRead() {
        var snapshot = new Snapshot(new Position(10, 1), Membership.NONE, 0, 0);
        queue.addRestore(snapshot);
        queue.addEntries(List.of(entry(11, "n1")));
        deliverAll();
        assertThat(processed).isEmpty();
        assertThat(queue.pendingRestores()).containsExactly(snapshot);

        loading.complete(new Outcome.Ok<>(() -> signal("restored")));
        node.run(Duration.ZERO);

        assertThat(processed).containsExactly("restored", committed(11, false));
    }
}
