package dev.gyre.raft.bootstrap;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.storage.GroupIdentity;
import dev.gyre.raft.storage.Roster;
import dev.gyre.raft.wire.RaftWire.Founding;
import dev.gyre.raft.wire.RaftWire.Here;
import dev.gyre.raft.wire.RaftWire.RaftPreVoteReply;
import dev.gyre.raft.wire.RaftWire.View;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The inquiry of {@code n0}, which has started on an empty folder. */
class InquiryTrackerTest {
    private static final Membership MEMBERS = Membership.of(List.of("n0", "n1", "n2"));

    private final InquiryTracker inquiry = new InquiryTracker("n0", MEMBERS, true);

    private static RaftPreVoteReply withoutLog() {
        var view = new View(1L, Membership.NONE, 0, Map.of(), false, false, true, Founding.WILLING, Roster.Floor.NONE);
        return new RaftPreVoteReply("raft", 0, false, new Here(Position.START, false, view), null);
    }

    private static RaftPreVoteReply withLog(long term, Position last) {
        var view = new View(1L, MEMBERS, 1, Map.of(), true, false, true, Founding.NO, Roster.Floor.NONE);
        return new RaftPreVoteReply("raft", term, false, new Here(last, true, view), 7L);
    }

    @Test
    void majorityFoundsTheGroupOnlyAfterTheRestHasTimedOutOrAnswered() {
        assertThat(inquiry.canFound(true)).isFalse();

        inquiry.answered("n1", withoutLog());
        assertThat(inquiry.canFound(false)).isFalse();
        assertThat(inquiry.canFound(true)).isTrue();

        inquiry.answered("n2", withoutLog());
        assertThat(inquiry.canFound(false)).isTrue();
    }

    @Test
    void oneOfTwoVotersDoesNotWaitForAnEntryThatOnlyALearnerHas() {
        var members = new Membership(List.of("n0", "n1"), List.of(), List.of("n2"));
        var view = new View(1L, members, 1, Map.of(), true, false, true, Founding.NO, Roster.Floor.NONE);
        inquiry.answered("n1", new RaftPreVoteReply("raft", 1, false, new Here(new Position(23, 1), true, view), 7L));
        inquiry.answered("n2", new RaftPreVoteReply("raft", 1, false, new Here(new Position(24, 1), true, view), 7L));

        assertThat(inquiry.accounted().orElseThrow().learnsUpTo()).isEqualTo(new Position(23, 1));
    }

    @Test
    void oneNodeWithALogPreventsFounding() {
        inquiry.answered("n1", withoutLog());
        inquiry.answered("n2", withLog(3, new Position(10, 3)));

        assertThat(inquiry.canFound(true)).isFalse();
        assertThat(inquiry.accounted()).isEmpty();
    }

    @Test
    void voterWaitsForAllOtherVotersAndThenLearnsTheHighestTermAndTheLongestLog() {
        inquiry.answered("n1", withLog(3, new Position(12, 3)));
        assertThat(inquiry.accounted()).isEmpty();
        assertThat(inquiry.obstacle())
                .hasValueSatisfying(obstacle -> assertThat(obstacle).contains("[n2]"));

        inquiry.answered("n2", withLog(4, new Position(10, 3)));

        assertThat(inquiry.accounted()).contains(new GroupIdentity(7, true, new Position(12, 3), 4));
    }

    @Test
    void removedVoterThatMissedTheCommitCannotAccountForTheOnlyRemainingOne() {
        var joint = new Membership(List.of("n0"), List.of("n0", "n1"), List.of());
        var view = new View(1L, joint, 9, Map.of(), false, false, true, Founding.NO, Roster.Floor.NONE);

        inquiry.answered("n1", new RaftPreVoteReply("raft", 4, false, new Here(new Position(9, 4), true, view), 7L));

        assertThat(inquiry.accounted()).isEmpty();
        assertThat(inquiry.obstacle())
                .hasValueSatisfying(obstacle -> assertThat(obstacle).contains("no other voter is known"));
    }
}
