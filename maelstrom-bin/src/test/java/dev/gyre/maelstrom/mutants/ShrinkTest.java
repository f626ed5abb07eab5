package dev.gyre.maelstrom.mutants;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Failing runs become small and still fail by the same anomaly. {@link ShrinkBenchmark} looks at a mutant of each workload. */
@Execution(ExecutionMode.CONCURRENT)
class ShrinkTest {
    @ParameterizedTest
    @CsvSource({
        "lin-kv, a register of its own on each node",
        "broadcast, forgets all at a crash",
        "kafka, each node owns every key"
    })
    void aTenthOfTheEventsIsLeftAndFailsByTheSameAnomaly(String workload, String name) {
        var mutant = Hunt.mutants().stream()
                .filter(one -> one.workload().equals(workload) && one.name().equals(name))
                .findFirst()
                .orElseThrow();

        var one = ShrinkBenchmark.shrink(mutant);

        var story = ShrinkBenchmark.steps(one.shrunk());
        assertThat(one.share()).as(String.join("\n", story)).isLessThan(0.1);
        assertThat(one.replays()).isTrue();
        assertThat(story).anyMatch(line -> line.contains("►")).hasSizeLessThan(50);
    }
}
