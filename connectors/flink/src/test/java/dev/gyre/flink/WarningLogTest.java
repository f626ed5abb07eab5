package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WarningLogTest {
    private final List<String> lines = new ArrayList<>();
    private final WarningLog log = new WarningLog(lines::add);

    private void at(int seconds, String... warnings) {
        log.update(List.of(warnings), Duration.ofSeconds(seconds).toNanos());
    }

    @Test
    void warningIsLoggedEachTimeItAppears() {
        at(0, "gone");
        at(100, "gone");
        at(101);
        at(102, "gone");

        assertThat(lines).containsExactly("gone", "gone");
    }

    @Test
    void changingNumbersAreLoggedOnceAMinute() {
        at(0, "9 skipped");
        at(59, "10 skipped");
        at(60, "11 skipped");

        assertThat(lines).containsExactly("9 skipped", "11 skipped");
    }
}
