package dev.gyre.testsupport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class EffortTest {
    @ParameterizedTest
    @CsvSource({"smoke, 5", "1, 5", "3, 15", "21, 100", "999999999, 100", "full, 100"})
    void effortMultipliesTheQuickSizeUpToTheFullOne(String effort, int size) {
        assertThat(Effort.scale(5, 100, effort)).isEqualTo(size);
    }

    @ParameterizedTest
    @CsvSource({"smoke, 1, 1", "smoke, 10, 1", "smoke, 40, 4", "1, 40, 40"})
    void smokeRunsATenthOfTheSeedsAndAtLeastOne(String effort, int quick, int seeds) {
        assertThat(Effort.seeds(quick, 100, effort)).isEqualTo(seeds);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0", "-1", "1.5", "high"})
    void invalidEffortIsRefused(String effort) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Effort.scale(5, 100, effort))
                .withMessageStartingWith("-Dgyre.effort is \"" + effort + "\"; set it to");
    }
}
