package dev.gyre.raft.group;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.raft.core.Answer;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class AdminOperationsTest {
    private static final Membership AB = Membership.of(List.of("a", "b"));

    @Test
    void changesEndAsTheLeaderSeesThem() {
        var changes = new AdminOperations("a", "g");
        var refused = changes.trackChange(AB, Optional.of(new Answer.NotLeader(Optional.of("b"))));
        assertThat(refused.outcome()).isInstanceOf(Outcome.Failed.class);
        var starting = changes.trackChange(AB, Optional.empty());
        assertThat(starting.outcome()).isInstanceOf(Outcome.Failed.class);
        var settled = changes.trackChange(AB, Optional.of(new Answer.Started()));
        changes.noticed(new Notice.MembershipSettled(3, Membership.of(List.of("a"))));
        assertThat(settled.isDone()).as("the one before it, with learners").isFalse();
        changes.noticed(new Notice.MembershipSettled(4, AB));
        assertThat(settled.outcome()).isEqualTo(new Outcome.Ok<>(AB));
        var unknown = changes.trackChange(AB, Optional.of(new Answer.Started()));
        changes.noticed(new Notice.LeadershipChanged(RoleName.FOLLOWER, 2, Optional.empty()));
        assertThat(unknown.outcome()).isInstanceOf(Outcome.Unknown.class);
        var aborted = changes.trackChange(AB, Optional.of(new Answer.Started()));
        changes.noticed(new Notice.MembershipChangeAborted(AB, "too slow"));
        changes.noticesEnded(true);
        assertThat(aborted.isDone()).as("while the learners are being removed").isFalse();
        changes.noticesEnded(false);
        assertThat(aborted.outcome()).isInstanceOf(Outcome.Failed.class);
    }

    @Test
    void transfersEndWhenALeaderIsKnown() {
        var changes = new AdminOperations("a", "g");
        var taken = changes.trackTransfer("b", Optional.of(new Answer.Started()));
        changes.noticed(new Notice.LeadershipChanged(RoleName.FOLLOWER, 2, Optional.empty()));
        assertThat(taken.isDone()).isFalse();
        changes.noticed(new Notice.LeadershipChanged(RoleName.FOLLOWER, 2, Optional.of("b")));
        assertThat(taken.outcome()).isEqualTo(new Outcome.Ok<>("b"));
        var other = changes.trackTransfer("b", Optional.of(new Answer.Started()));
        changes.noticed(new Notice.LeadershipChanged(RoleName.FOLLOWER, 3, Optional.of("c")));
        assertThat(other.outcome()).isInstanceOf(Outcome.Failed.class);
        var again = changes.trackTransfer("b", Optional.of(new Answer.Started()));
        changes.noticed(new Notice.LeadershipChanged(RoleName.CANDIDATE, 4, Optional.empty()));
        changes.noticed(new Notice.LeadershipChanged(RoleName.LEADER, 4, Optional.of("a")));
        assertThat(again.outcome()).as("the old leader leads again").isInstanceOf(Outcome.Failed.class);
    }
}
