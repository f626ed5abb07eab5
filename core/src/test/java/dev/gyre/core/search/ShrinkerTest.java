package dev.gyre.core.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.nemesis.ScheduledFault;
import java.time.Duration;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {
    /** A script of nothing but faults, whose length cannot change. */
    private record OnlyFaults(List<ScheduledFault> faults) implements Shrinkable<OnlyFaults> {
        @Override
        public OnlyFaults withPlanned(LongPredicate keepsNanos) {
            return this;
        }

        @Override
        public long timeLimitNanos() {
            return 100;
        }

        @Override
        public OnlyFaults until(long limitNanos) {
            return this;
        }

        @Override
        public OnlyFaults withFaults(List<ScheduledFault> others) {
            return new OnlyFaults(List.copyOf(others));
        }

        @Override
        public List<Part<OnlyFaults, ?>> parts() {
            return List.of();
        }

        @Override
        public List<UnaryOperator<OnlyFaults>> smallerClusters() {
            return List.of();
        }

        @Override
        public List<UnaryOperator<OnlyFaults>> shorterTimes() {
            return List.of();
        }

        @Override
        public String describeSize() {
            return faults.size() + " faults";
        }
    }

    private static List<ScheduledFault> shrink(List<ScheduledFault> faults, Predicate<List<ScheduledFault>> fails) {
        var budget = new ShrinkBudget(1_000, Duration.ofDays(1), Long.MAX_VALUE / 2, line -> {});
        return Shrinker.shrink(new OnlyFaults(faults), script -> fails.test(script.faults), budget).faults;
    }

    private static ScheduledFault fault(String kind, long from, long until) {
        return new ScheduledFault(kind, List.of("n0"), from, until);
    }

    @Test
    void successiveFaultsOfOneKindBecomeOne() {
        var pauses = List.of(fault("pause", 0, 10), fault("pause", 10, 20), fault("pause", 20, 30));

        var smallest = shrink(
                pauses,
                faults -> LongStream.range(0, 30)
                        .allMatch(time ->
                                faults.stream().anyMatch(it -> it.fromNanos() <= time && time < it.untilNanos())));

        assertThat(smallest).containsExactly(fault("pause", 0, 30));
    }

    @Test
    void faultsThatCancelOutAreRemovedTogether() {
        var all = IntStream.range(0, 4)
                .mapToObj(i -> fault("kind " + i, i, i + 1))
                .toList();
        var outer = List.of(all.getFirst(), all.getLast());

        assertThat(shrink(all, faults -> faults.containsAll(outer) && faults.size() % 2 == 0))
                .isEqualTo(outer);
    }
}
