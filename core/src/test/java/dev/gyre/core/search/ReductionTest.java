package dev.gyre.core.search;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReductionTest {
    private static final List<Integer> MANY = IntStream.range(0, 1_000).boxed().toList();

    @Test
    void onlyWhatIsNeededIsLeftInItsOrderAfterFewTries() {
        var tries = new ArrayList<List<Integer>>();
        var smallest = Reduction.smallest(
                MANY,
                parts -> {
                    tries.add(parts);
                    return parts.containsAll(List.of(3, 500, 998));
                },
                () -> false);

        assertThat(smallest).containsExactly(3, 500, 998);
        assertThat(tries).hasSizeLessThan(100);
    }

    @Test
    void listOfWhichNothingOrEverythingIsNeededIsKnownSoon() {
        assertThat(Reduction.smallest(MANY, parts -> true, () -> false)).isEmpty();
        assertThat(Reduction.smallest(List.of(1, 2, 3), parts -> false, () -> false))
                .containsExactly(1, 2, 3);
    }

    @Test
    void noCandidateIsBuiltAfterTheBudgetIsSpent() {
        var tries = new ArrayList<List<Integer>>();

        var smallest =
                Reduction.smallest(MANY, parts -> tries.add(parts) && parts.size() >= 500, () -> tries.size() >= 3);

        assertThat(tries.size()).isEqualTo(3);
        assertThat(smallest).hasSize(500);
    }
}
