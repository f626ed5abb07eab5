package dev.gyre.flink;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.snapshot.Section;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LoadProgressTest {
    @Test
    void longLoadIsLoggedEveryFewSeconds() {
        var lines = new ArrayList<String>();
        var seconds = new AtomicLong();
        var progress = new LoadProgress(lines::add, () -> TimeUnit.SECONDS.toNanos(seconds.get()), 512, 512);

        while (seconds.incrementAndGet() <= 12) {
            progress.loaded(new Section("count", 512 + 10 * (int) seconds.get()), seconds.get() << 24);
        }

        assertThat(lines)
                .containsExactly(
                        "the state of \"count\": 50 of 512 key groups, 80 MiB so far",
                        "the state of \"count\": 100 of 512 key groups, 160 MiB so far");
    }
}
