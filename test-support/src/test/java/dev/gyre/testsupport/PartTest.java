package dev.gyre.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

class PartTest {
    /** The seeds that each of the {@link Sweeps} has run. */
    private static final Map<String, List<Long>> RUN = new TreeMap<>();

    /** The tests that {@link #launch} runs. */
    @TestMethodOrder(MethodOrderer.MethodName.class)
    static class Sweeps {
        private static void sweep(String name, Seeds seeds) {
            var run = new ArrayList<Long>();
            seeds.forEach(run::add);
            RUN.put(name, run);
        }

        @Test
        @Divided
        void divided() {
            sweep("divided", Seeds.select(6, null).pinned(900));
            sweep("replay", Seeds.select(6, "147"));
        }

        @Test
        void whole() {
            sweep("whole", Seeds.select(4, null));
        }
    }

    /** Runs a part of the sweeps under JUnit, and returns their seeds. */
    private static Map<String, List<Long>> launch(String part) {
        RUN.clear();
        LauncherFactory.create(LauncherConfig.builder()
                        .enablePostDiscoveryFilterAutoRegistration(false)
                        .build())
                .execute(LauncherDiscoveryRequestBuilder.request()
                        .selectors(DiscoverySelectors.selectClass(Sweeps.class))
                        .filters(new PartFilter(Part.parse(part)))
                        .configurationParameter(Part.PROPERTY, part)
                        .build());
        return Map.copyOf(RUN);
    }

    /** Returns the seeds of a sweep in each of three parts that runs it. */
    private static Stream<List<Long>> inThreeParts(String sweep) {
        return Stream.of("1/3", "2/3", "3/3")
                .flatMap(part -> Stream.ofNullable(launch(part).get(sweep)));
    }

    @Test
    void dividedSweepRunsAShareOfItsSeedsInEachPart() {
        assertThat(inThreeParts("divided").toList())
                .isEqualTo(List.of(List.of(900L, 1L, 2L), List.of(3L, 4L), List.of(5L, 6L)));
    }

    @Test
    void sweepThatFollowsADividedOneRunsAllItsSeedsInOnePart() {
        assertThat(inThreeParts("whole").toList()).isEqualTo(List.of(List.of(1L, 2L, 3L, 4L)));
    }

    @Test
    void replayedSeedRunsInAnyPart() {
        assertThat(launch("3/3")).containsEntry("replay", List.of(147L));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "5, 48", "10001, 6", "300000, 9999"})
    void partsTogetherHaveEachSeedOnce(int count, int parts) {
        var seeds = LongStream.rangeClosed(1, count).toArray();

        var shares = IntStream.rangeClosed(1, parts).mapToObj(number -> new Part(number, parts).shareOf(seeds));

        assertThat(shares.flatMapToLong(LongStream::of).toArray()).isEqualTo(seeds);
    }

    @Test
    void partsTogetherHaveEachTestOnce() {
        var tests = IntStream.range(0, 100)
                .mapToObj(number -> "dev.gyre.SomeTest#case" + number)
                .toList();

        var parts = Stream.of("1/3", "2/3", "3/3")
                .map(Part::parse)
                .map(part -> tests.stream().filter(part::includes).toList())
                .toList();

        assertThat(parts).noneMatch(part -> part.isEmpty());
        assertThat(parts.stream().flatMap(part -> part.stream())).containsExactlyInAnyOrderElementsOf(tests);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "2", "0/3", "4/3", "1/0"})
    void invalidPartIsRefused(String part) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Part.parse(part))
                .withMessageStartingWith("-Dgyre.part is \"" + part + "\"; set it to");
    }
}
