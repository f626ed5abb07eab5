package dev.gyre.bench.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SnapshotWindowTest {
    @Test
    void aSnapshotThatWasBegunBeforeTheWindowDoesNotCount() {
        var window = new SnapshotWindow(new Progress(1, 100, List.of(10L, 10L, 10L)));

        window.observe(new Progress(1, 200, List.of(100L, 150L, 160L)));
        assertThat(window.isComplete()).isFalse();

        window.observe(new Progress(3, 300, List.of(250L, 150L, 160L)));
        assertThat(window.isComplete()).isTrue();
        assertThat(window.snapshots()).isEqualTo(3);
        assertThat(window.terms()).isEqualTo(2);
    }
}
