package dev.gyre.raft.core;

import static dev.gyre.raft.core.Bench.append;
import static dev.gyre.raft.core.Bench.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CandidateTest {
    @Test
    void questionComesBeforeTheTermRises() {
        var bench = Bench.bench();
        var output = bench.tick();
        assertThat(Bench.of(Message.RequestPreVote.class, output.send())).hasSize(2);
        assertThat(output.write()).isEmpty();
        assertThat(bench.term()).isZero();
        bench.tick();
        bench.tick();
        assertThat(bench.term())
                .as("a node that is cut off does not raise its term")
                .isZero();
    }

    @Test
    void votesAreAskedForOnceTheOwnIsDurable() {
        var bench = Bench.bench();
        bench.tick();
        var output = bench.receive(new Message.PreVoteReply<>("n2", "n1", 1, true));
        assertThat(output.send()).isEmpty();
        assertThat(output.write().orElseThrow().hardState()).contains(new HardState(1, "n1"));
        assertThat(Bench.of(Message.RequestVote.class, output.sendWhenDurable()))
                .hasSize(2);
    }

    @Test
    void ownVoteCountsOnceItIsDurable() {
        var bench = Bench.bench();
        bench.tick();
        bench.receive(new Message.PreVoteReply<>("n2", "n1", 1, true));
        bench.receive(new Message.VoteReply<>("n2", "n1", 1, true));
        assertThat(bench.leadership().role()).isEqualTo(RoleName.CANDIDATE);
        bench.persist();
        assertThat(bench.leadership().role()).isEqualTo(RoleName.LEADER);
    }

    @Test
    void votesOfAnEarlierTermDoNotCount() {
        var bench = Bench.bench();
        bench.tick();
        bench.receive(new Message.PreVoteReply<>("n2", "n1", 1, true));
        bench.persist();
        bench.tick();
        bench.receive(new Message.PreVoteReply<>("n2", "n1", 2, true));
        bench.persist();
        assertThat(bench.term()).isEqualTo(2);
        bench.receive(new Message.VoteReply<>("n2", "n1", 1, true));
        assertThat(bench.leadership().role()).isEqualTo(RoleName.CANDIDATE);
    }

    @Test
    void repeatedVotesCountOnce() {
        var members = Membership.of(List.of("n1", "n2", "n3", "n4", "n5"));
        var bench = new Bench(Bench.settings(), PersistedState.bootstrap(members));
        bench.tick();
        bench.receive(new Message.PreVoteReply<>("n2", "n1", 1, true));
        bench.receive(new Message.PreVoteReply<>("n2", "n1", 1, true));
        assertThat(bench.leadership().role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void leaderOfTheSameTermIsFollowed() {
        var bench = Bench.bench();
        bench.tick();
        bench.receive(new Message.PreVoteReply<>("n2", "n1", 1, true));
        bench.receive(append(1, Position.START, 0, entry(1, 1)));
        assertThat(bench.leadership().leader()).contains("n2");
    }

    @Test
    void singleNodeLeadsAlone() {
        var bench = new Bench(Bench.settings(), PersistedState.bootstrap(Membership.of(List.of("n1"))));
        bench.tick();
        bench.persist();
        assertThat(bench.leadership().role()).isEqualTo(RoleName.LEADER);
        assertThat(bench.persist().committed()).containsExactly(new Entry.NoOp<>(1, 1));
        bench.propose("x");
        assertThat(bench.commitIndex()).as("the disk has not said so").isEqualTo(1);
        assertThat(bench.persist().committed()).hasSize(1);
        assertThat(bench.step(new Input.Read<>(1)).reads()).containsExactly(new ReadOutcome.Ready(1, 2));
    }

    /** Restarts n1, once the only member, with a log of membership changes that it does not know to be committed. */
    private static Bench restartedAfter(Membership... changes) {
        var entries = new ArrayList<Entry<String>>();
        for (var members : changes) {
            entries.add(new Entry.Configuration<>(entries.size() + 1, 1, members));
        }
        var first = Snapshot.initial(Membership.of(List.of("n1")));
        return new Bench(Bench.settings(), new PersistedState<>(new HardState(1, "n1"), first, entries));
    }

    @Test
    void soleVoterCampaignsAtOnceAfterItsLearnersHaveChanged() {
        var bench = restartedAfter(new Membership(List.of("n1"), List.of(), List.of("n2")));
        assertThat(bench.core().nextDeadlineNanos()).isEqualTo(bench.now());
    }

    /** The last change may be uncommitted, and n2 may then be a leader with a lease. */
    @Test
    void soleVoterWaitsIfAnotherVoterMayNotHaveLeftYet() {
        var alone = Membership.of(List.of("n1"));
        var both = Membership.of(List.of("n1", "n2"));
        var bench = restartedAfter(alone.jointWith(both), both, both.jointWith(alone), alone);
        assertThat(bench.core().nextDeadlineNanos()).isGreaterThan(bench.now());
    }

    /** The leader may crash right after its first message. */
    @Test
    void firstMessageOfALeaderEndsTheBackOff() {
        var bench = Bench.bench();
        for (long term = 1; term <= 5; term++) {
            bench.receive(new Message.RequestVote<>("n2", "n1", term, Position.START, false));
            bench.persist();
        }
        bench.receive(append(5, Position.START, 0, entry(1, 5)));
        assertThat(bench.core().nextDeadlineNanos() - bench.now()).isLessThan(Bench.TIMING.electionTimeoutMaxNanos());
    }

    /** n1 may not campaign while it lacks entries, and may not elect n2, whose log is shorter than what n1 has left. */
    @Test
    void oneOfTwoVotersCampaignsAgainAfterLosingEntriesThatOnlyItHad() {
        var first = Snapshot.initial(Membership.of(List.of("n1", "n2")));
        var state = new PersistedState<>(new HardState(1, "n1"), first, List.of(entry(1, 1), entry(2, 1)));
        var bench = new Bench(Bench.settings(), state);
        bench.core().lacksNoMembersUpTo(new Position(3, 1));
        bench.pass(1_000);

        assertThat(bench.receive(new Message.RequestPreVote<>("n2", "n1", 2, new Position(1, 1)))
                        .send())
                .containsExactly(new Message.PreVoteReply<>("n1", "n2", 2, true));
        bench.receive(new Message.RequestVote<>("n2", "n1", 2, new Position(1, 1), false));
        bench.persist();
        bench.tick();
        bench.tick();

        assertThat(bench.leadership().role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void nodeWhoseDiskHangsDoesNotCampaign() {
        var bench = Bench.bench();
        bench.receive(append(1, Position.START, 0, entry(1, 1)));
        bench.step(new Input.StorageStalled<>());
        bench.tick();
        assertThat(bench.leadership().role()).isEqualTo(RoleName.FOLLOWER);
        bench.persist();
        bench.tick();
        assertThat(bench.leadership().role()).isEqualTo(RoleName.PRE_CANDIDATE);
    }

    @Test
    void priorityWaitsLonger() {
        var timing = new Timing(150 * Bench.MILLI, 300 * Bench.MILLI, 40 * Bench.MILLI, 1, 2);
        var settings = new RaftSettings(
                timing, Bench.LIMITS, Bench.COMPACTION, Bench.settings().leaseDrift());
        var bench = new Bench(settings, PersistedState.bootstrap(Membership.of(List.of("n1", "n2"))));
        assertThat(bench.core().nextDeadlineNanos() - bench.now()).isBetween(450 * Bench.MILLI, 600 * Bench.MILLI);
    }
}
