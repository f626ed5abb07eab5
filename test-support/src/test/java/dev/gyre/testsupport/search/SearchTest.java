package dev.gyre.testsupport.search;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Slow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Slow
class SearchTest {
    private static final TestModule MODULE = new TestModule("test-support", System.getProperty("java.class.path"));
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static Tally search(Path logs, Duration seedLimit, String... methods) throws Exception {
        var names = Stream.of(methods).map("PlantedSweeps#"::concat).toList();
        var options = new SearchOptions(Duration.ofMinutes(2), names, seedLimit, 1);
        try (var worker = new Worker(MODULE, seedLimit)) {
            var search = new Search(
                    options.select(worker.list(List.of(PlantedSweeps.class.getName()))),
                    options,
                    new Random(1),
                    logs,
                    System.out::println);
            search.run();
            return search.tally();
        }
    }

    private static String report(Tally tally) {
        return String.join("\n", tally.report(SweepMethod::name));
    }

    private static List<Long> replayedSeeds(Tally tally, String method) {
        return Pattern.compile("replay: mvn test -pl test-support -am -Dtest='PlantedSweeps#" + method
                        + "' -Dgyre.seed=(\\d+)")
                .matcher(report(tally))
                .results()
                .map(command -> Long.parseLong(command.group(1)))
                .distinct()
                .toList();
    }

    @Test
    void searchContinuesAfterFailuresAndCrashesAndReportsTheirSeeds(@TempDir Path logs) throws Exception {
        var tally = search(logs, MINUTE, "failsAtMultiplesOfSeven", "exitsAtMultiplesOfThree");

        assertThat(tally.isSuccess()).isFalse();
        assertThat(tally.summary()).matches("[1-9]\\d* seeds passed and 6 failed, in 2 of 2 sweeps");
        assertThat(report(tally)).contains("[planted failure]", "the JVM has exited with code 3");
        assertThat(replayedSeeds(tally, "exitsAtMultiplesOfThree")).hasSize(3).allMatch(seed -> seed % 3 == 0);
        assertThat(replayedSeeds(tally, "failsAtMultiplesOfSeven"))
                .hasSize(3)
                .allMatch(seed -> seed % 7 == 0)
                .allSatisfy(seed -> assertThat(logs.resolve("PlantedSweeps-" + seed + ".log"))
                        .content()
                        .contains("line of seed " + seed, "PlantedSweeps.java:"));
    }

    @Test
    void hangIsReportedWithItsPlaceAndReplayedWithTheLimit(@TempDir Path logs) throws Exception {
        var tally = search(logs, Duration.ofSeconds(3), "hangsAtMultiplesOfFive");

        assertThat(replayedSeeds(tally, "hangsAtMultiplesOfFive")).hasSize(3).allMatch(seed -> seed % 5 == 0);
        assertThat(report(tally))
                .contains("HUNG", "still running at " + PlantedSweeps.class.getName(), "-Dgyre.seedLimit=3");
    }

    @Test
    void searchInWhichNoSeedCanRunDoesNotSucceed(@TempDir Path logs) throws Exception {
        var tally = search(logs, MINUTE, "lacksAProgram");

        assertThat(tally.isSuccess()).isFalse();
        assertThat(report(tally)).contains("SKIPPED test-support PlantedSweeps#lacksAProgram: planted skip");
    }
}
