package dev.gyre.testsupport.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SearchOptionsTest {
    private static final List<SweepMethod> SWEEPS = List.of(
            new SweepMethod(new TestModule("raft", ""), "LogTest#appends", "a", 1),
            new SweepMethod(new TestModule("raft", ""), "LogTest#truncates", "b", 1),
            new SweepMethod(new TestModule("stream", ""), "JobTest#counts", "c", 10),
            new SweepMethod(new TestModule("stream", ""), "Planted#fails", "d", 0));

    private static SearchOptions parse(String line) {
        return SearchOptions.parse(List.of(line.split(" ", -1)));
    }

    @Test
    void optionsMayStandAnywhere() {
        assertThat(parse("--workers 7 10 raft --seed-limit 5"))
                .isEqualTo(new SearchOptions(Duration.ofMinutes(10), List.of("raft"), Duration.ofSeconds(5), 7));
    }

    @ParameterizedTest
    @CsvSource({"1, abc", "1 stream, c", "1 LogTest, ab", "'1 LogTest#t*,Job*', bc", "--list * Planted, abcd"})
    void namesSelectModulesClassesAndMethods(String line, String ids) {
        assertThat(String.join(
                        "",
                        parse(line).select(SWEEPS).stream().map(SweepMethod::id).toList()))
                .isEqualTo(ids);
    }

    @ParameterizedTest
    @CsvSource({
        "raft 10, MINUTES must be",
        "0, MINUTES must be",
        "1 --workers, but is missing",
        "1 --seeds 5, no option --seeds",
        "1 raft Log, no sweep matches \"Log\""
    })
    void mistakeIsNamed(String line, String message) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> parse(line).select(SWEEPS))
                .withMessageContaining(message);
    }
}
