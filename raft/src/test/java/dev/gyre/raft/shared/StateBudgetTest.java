package dev.gyre.raft.shared;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class StateBudgetTest {
    private final StateBudget budget = new StateBudget(8_000);

    @Test
    void largeGroupIsRefusedBeforeItsNeighbour() {
        var large = budget.share();
        var small = budget.share();
        small.update(100);
        large.update(2_900);
        assertThat(large.isFull()).isFalse();

        large.update(2_901);
        assertThat(large.isFull()).isTrue();
        assertThat(small.isFull()).isFalse();
        assertThat(small.fits(1_099)).isTrue();
        assertThat(small.fits(1_100)).isFalse();

        small.update(1_100);
        assertThat(small.isFull()).isTrue();

        large.release();
        large.update(5_000);
        assertThat(small.isFull()).isFalse();
    }

    @Test
    void allowancesForEventsNeverExceedAnEighthOfTheMemory() {
        var allowances = new long[100];
        var shares = new ArrayList<StateBudget.Share>();
        IntStream.range(0, allowances.length).forEach(group -> {
            shares.add(budget.share());
            shares.getLast().publishes(bytes -> allowances[group] = bytes);
            assertThat(Arrays.stream(allowances).sum()).isBetween(450L, 1_000L);
        });

        shares.stream().skip(1).forEach(StateBudget.Share::release);
        assertThat(allowances[0]).isEqualTo(1_000);
    }
}
