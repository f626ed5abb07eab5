package dev.gyre.postgres;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.gyre.stream.api.PermanentFailure;
import java.util.List;
import org.junit.jupiter.api.Test;

class PositionTest {
    private static final Object LOADING =
            List.of("postgres 1", "origin", 100L, 0L, List.of(List.of("5:9:7", List.of("k"))), 200L);

    @Test
    void storedFormSurvivesParsing() {
        var position = Position.parse(LOADING);

        assertThat(position.isLoading()).isTrue();
        assertThat(position.stored()).isEqualTo(LOADING);
    }

    @Test
    void partsOfTheLoadAreKeptUntilTheLogReachesTheirHorizon() {
        var loaded = Position.parse(LOADING).with(new Position.Part(Visibility.parse("9:9:"), List.of()), 300);

        assertThat(loaded.isLoading()).isFalse();
        assertThat(loaded.advancedTo(299).parts()).hasSize(2);
        assertThat(loaded.advancedTo(300).parts()).isEmpty();
    }

    @Test
    void positionOfAnotherSourceIsRefused() {
        assertThatThrownBy(() -> Position.parse(42L)).isInstanceOf(PermanentFailure.class);
    }
}
