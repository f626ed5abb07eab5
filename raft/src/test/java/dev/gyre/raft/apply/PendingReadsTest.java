package dev.gyre.raft.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.Outcome;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.ReadOutcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingReadsTest {
    @Test
    void readsOfATurnShareATicketAndThoseThatFailAreRetried() {
        var reads = new PendingReads(3);
        var one = reads.add(100);
        var two = reads.add(200);
        List<Long> tickets = new ArrayList<>();
        reads.flush(tickets::add);
        var three = reads.add(300);
        assertThat(reads.add(300).outcome()).as("too many").isInstanceOf(Outcome.Failed.class);
        assertThat(tickets).hasSize(1);
        assertThat(reads.decided(new ReadOutcome.Failed(tickets.getFirst(), "no leader")))
                .isEmpty();
        reads.flush(tickets::add);
        assertThat(tickets).hasSize(2).doesNotHaveDuplicates();
        assertThat(reads.decided(new ReadOutcome.Ready(tickets.getFirst(), 4)))
                .as("an old ticket")
                .isEmpty();
        reads.expire(100, () -> RaftProblem.NO_LEADER.problem("late"));
        assertThat(one.outcome()).isInstanceOf(Outcome.Failed.class);
        assertThat(reads.decided(new ReadOutcome.Ready(tickets.getLast(), 4))).containsExactly(three, two);
        assertThat(reads.hasWaiting()).isFalse();
        three.complete(new Outcome.Ok<>(4L));
        assertThat(reads.count()).as("until it is served").isEqualTo(1);
        reads.expire(200, () -> RaftProblem.CATCHING_UP.problem("behind"));
        assertThat(two.outcome()).isInstanceOf(Outcome.Failed.class).asString().contains("behind");
        assertThat(reads.count()).isZero();
    }
}
