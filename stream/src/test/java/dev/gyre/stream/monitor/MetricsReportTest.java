package dev.gyre.stream.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.Lag;
import dev.gyre.stream.control.SourceStatus;
import dev.gyre.stream.monitor.MetricsReport.Warning;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MetricsReportTest {
    private static MetricsReport of(Lag lag) {
        return MetricsReport.of(List.of(SourceStatus.of("in", 1, 0, 10, 2, lag)), List.of());
    }

    @Test
    void amountsAreAddedAndTheLongestTimeCounts() {
        var sum = MetricsReport.sum(List.of(
                of(Lag.ofRecords(3).plus(Lag.ofTime(Duration.ofSeconds(9)))),
                of(Lag.ofRecords(4).plus(Lag.ofTime(Duration.ofSeconds(2)))),
                of(Lag.ofBytes(-1)),
                of(Lag.UNKNOWN)));
        assertThat(sum.sources())
                .singleElement()
                .hasToString("in: 40 records, 8 per second, lag 7 records, 0 bytes, 9 s, partitions 4");
    }

    @Test
    void warningsOfOneSourceAreBoundedWithoutHidingThoseOfAnother() {
        var many = IntStream.range(0, 26)
                .mapToObj(i -> new Warning("files", (char) ('a' + i) + ".log was truncated", 0))
                .toList();
        var notices = MetricsReport.sum(List.of(
                        MetricsReport.of(List.of(), many),
                        MetricsReport.of(List.of(), List.of(new Warning("table", "a row is ahead", 0)))))
                .notices();
        assertThat(notices)
                .hasSize(11)
                .endsWith(
                        "source \"files\": j.log was truncated (and 16 more like it)",
                        "source \"table\": a row is ahead");
    }
}
