package dev.gyre.stream.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.exchange.Rescale;
import dev.gyre.testsupport.EveryCommit;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The portions of a rescale lead from the old assignment to the new one, whatever their sizes. */
class MigrationScheduleTest {
    private static final int GROUPS = 32;

    @Test
    @EveryCommit
    void eachGroupThatMovesMovesOnce() {
        for (long seed = 0; seed < 2000; seed++) {
            var random = new Random(seed);
            var from = Assignment.of(1, GROUPS, workers(random)).rescaled(2, workers(random));
            var rescale = new Rescale(from, from.rescaled(3, workers(random)));
            var migration = new MigrationSchedule(rescale, true);
            var moved = new int[GROUPS];
            var owners = owners(from);
            long version = 0;
            boolean isFirst = true;
            while (true) {
                var portion = migration.portion();
                assertThat(owners(portion.from())).as("seed %s", seed).isEqualTo(owners);
                assertThat(portion.version()).as("seed %s", seed).isGreaterThan(version);
                IntStream.range(0, GROUPS).filter(portion::moves).forEach(group -> moved[group]++);
                assertThat(portion.to().workers())
                        .as("seed %s: who joins is there with the first portion, who leaves until the last", seed)
                        .isEqualTo(migration.isLast() ? rescale.to().workers() : all(rescale));
                assertThat(portion.from().workers())
                        .as("seed %s", seed)
                        .isEqualTo(isFirst ? rescale.from().workers() : all(rescale));
                isFirst = false;
                owners = owners(portion.to());
                version = portion.version();
                if (migration.isLast()) {
                    break;
                }
                migration.beginNext(3, migration.movedAfter(1 + random.nextInt(8)));
            }
            assertThat(owners).as("seed %s", seed).isEqualTo(owners(rescale.to()));
            for (int group = 0; group < GROUPS; group++) {
                assertThat(moved[group]).as("seed %s, group %s", seed, group).isEqualTo(rescale.moves(group) ? 1 : 0);
            }
        }
    }

    @Test
    void onlyPartitionsMoveAtOnce() {
        var from = Assignment.of(1, GROUPS, List.of(0));
        assertThat(new MigrationSchedule(new Rescale(from, from.rescaled(2, List.of(0, 1))), false).isLast())
                .isTrue();
    }

    @Test
    void aPortionOfAnotherRescaleIsRefused() {
        var from = Assignment.of(1, GROUPS, List.of(0));
        var migration = new MigrationSchedule(new Rescale(from, from.rescaled(2, List.of(0, 1))), true);
        int next = migration.movedAfter(2);
        assertThatThrownBy(() -> migration.beginNext(3, next)).isInstanceOf(InvariantViolation.class);
        assertThatThrownBy(() -> migration.beginNext(2, 1)).isInstanceOf(InvariantViolation.class);
        migration.beginNext(2, next);
        assertThat(migration.isLast()).isFalse();
    }

    @Test
    void portionsGrowWhileTheyAreLittleWork() {
        var pace = new PortionSizer(1000);
        assertThat(portion(pace, 100_000)).isEqualTo(2);
        assertThat(portion(pace, 200_000)).isEqualTo(4);
        assertThat(portion(pace, 3_000_000)).isEqualTo(4);
        assertThat(portion(pace, 20_000_000)).isEqualTo(2);
        assertThat(portion(pace, 20_000_000)).isEqualTo(2); // a thousand groups in 512 portions are two each
    }

    @Test
    void portionsAreMoreWorkWhereEachWaitsForTheNetwork() {
        var pace = new PortionSizer(100);
        assertThat(portion(pace, 3_000_000, 0)).isEqualTo(1);
        assertThat(portion(pace, 3_000_000, 200_000_000)).isEqualTo(2);
        assertThat(portion(pace, 12_000_000, 400_000_000)).isEqualTo(4);
        assertThat(portion(pace, 48_000_000, 700_000_000)).isEqualTo(4);
        assertThat(portion(pace, 12_000_000, 715_000_000)).isEqualTo(2); // the network was only busy
    }

    private static int portion(PortionSizer pace, long workNanos) {
        return portion(pace, workNanos, 0);
    }

    private static int portion(PortionSizer pace, long workNanos, long endNanos) {
        pace.begin(List.of(0, 1));
        pace.migrated(1, workNanos);
        assertThat(pace.isPortionDone()).isFalse();
        pace.migrated(0, 0);
        assertThat(pace.isPortionDone()).isTrue();
        return pace.nextSize(endNanos);
    }

    private static List<Integer> owners(Assignment assignment) {
        return IntStream.range(0, GROUPS).mapToObj(assignment::owner).toList();
    }

    private static List<Integer> all(Rescale rescale) {
        var all = new TreeSet<>(rescale.from().workers());
        all.addAll(rescale.to().workers());
        return List.copyOf(all);
    }

    private static List<Integer> workers(Random random) {
        var workers = new TreeSet<Integer>();
        int count = 1 + random.nextInt(5);
        while (workers.size() < count) {
            workers.add(random.nextInt(7));
        }
        return List.copyOf(workers);
    }
}
