package dev.gyre.raft.proposal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.raft.apply.Proposer;
import dev.gyre.raft.proposal.OpenProposals.Open;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OpenProposalsTest {
    private static int value(@Nullable Open<Integer> open) {
        return open == null ? -1 : open.value;
    }

    @Test
    void openProposalsKeepTheirTicketsWhenTheRingGrows() {
        var open = new OpenProposals<Integer>(1_000_000_000_007L);
        for (int i = 0; i < 1_000; i++) {
            assertThat(open.add(i, Proposer.BY_EVENTS, i)).isEqualTo(1_000_000_000_007L + i);
        }
        assertThat(open.count()).isEqualTo(1_000);
        for (int i = 999; i >= 1; i--) {
            assertThat(value(open.close(1_000_000_000_007L + i))).isEqualTo(i);
        }
        assertThat(value(open.oldest())).isZero();
        assertThat(open.close(1_000_000_000_008L)).as("closed twice").isNull();
        open.close(open.oldestTicket());
        assertThat(open.oldest()).isNull();
        assertThat(open.count()).isZero();
        assertThat(open.add(7, Proposer.BY_EVENTS, 7)).isEqualTo(1_000_000_001_007L);
    }

    @Test
    void openProposalsThatMatchAreClosedOldestFirst() {
        var open = new OpenProposals<Integer>(0);
        for (int i = 0; i < 100; i++) {
            open.add(i, Proposer.BY_EVENTS, i);
        }
        List<Integer> closed = new ArrayList<>();
        open.closeIf(one -> one.value % 3 != 0, (Open<Integer> one) -> closed.add(one.value));
        assertThat(closed).hasSize(66).isSorted();
        assertThat(open.count()).isEqualTo(34);
        assertThat(open.find(98)).isNull();
        assertThat(open.oldestFrom(31))
                .as("those before it are another leader's")
                .isEqualTo(33);
        assertThat(open.oldestFrom(100)).isEqualTo(open.nextTicket());
        assertThat(open.find(99)).isNotNull();
    }
}
