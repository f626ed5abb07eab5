package dev.gyre.stream.window;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that the accumulators of the built-in aggregates share nothing mutable with records and results. */
class AggregatesTest {
    @Test
    void lateRecordLeavesTheEarlierResultOfAReduceAlone() {
        var reduce = new Aggregates.Reduce<List<Long>>((a, b) -> {
            a.addAll(b);
            return a;
        });
        var accumulator = reduce.add(reduce.create(), new ArrayList<>(List.of(1L)));
        var first = reduce.result(accumulator);
        var corrected = reduce.result(reduce.add(accumulator, List.of(2L)));
        assertThat(List.of(first, corrected)).containsExactly(List.of(1L), List.of(1L, 2L));
    }

    @Test
    void recordThatAReduceReturnsIsNotModifiedLater() {
        var keepLargerAndCount = new Aggregates.Reduce<long[]>((a, b) -> {
            a[1]++;
            return b[0] > a[0] ? b : a;
        });
        var larger = new long[] {2, 0};
        var accumulator = keepLargerAndCount.create();
        for (var value : List.of(new long[] {1, 0}, larger, new long[] {1, 0})) {
            accumulator = keepLargerAndCount.add(accumulator, value);
        }
        assertThat(keepLargerAndCount.result(accumulator)).containsExactly(2, 1);
        assertThat(larger).containsExactly(2, 0);
    }

    @Test
    void collectedRecordsAreCopiedForEachResult() {
        var collect = new Aggregates.Collect<long[]>();
        var accumulator = collect.add(collect.create(), new long[] {1});
        collect.result(accumulator).getFirst()[0] = 2;
        assertThat(collect.result(accumulator).getFirst()).containsExactly(1);
    }
}
