package dev.gyre.bench.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTest {
    private final Report report = new Report();

    @Test
    void aRatioIsTakenAgainstTheBestVariantOfAPeer() {
        addRate("ours", 600);
        addRate("peer-slow", 100);
        addRate("peer-fast", 500);

        assertThat(printed()).containsPattern("ours / peer +1.20 +target: at least 1.5, MISSED");
    }

    @Test
    void theRatioOfCpuTimeIsTakenAgainstTheFastestVariantAndNotTheCheapest() {
        addRate("ours", 600);
        addRate("peer-slow", 100);
        addRate("peer-fast", 500);
        report.add("ours", List.of(new Sample(Row.WARM_64, Quantity.CPU, 10)));
        report.add("peer-slow", List.of(new Sample(Row.WARM_64, Quantity.CPU, 5)));
        report.add("peer-fast", List.of(new Sample(Row.WARM_64, Quantity.CPU, 40)));

        assertThat(printed()).contains("CPU time per request: 0.25");
    }

    @Test
    void aContenderThatFailsInOneRoundGetsNoFigures() {
        addRate("ours", 600);
        addRate("peer", 500);
        report.fail("ours", "the replicas differ");

        assertThat(printed()).contains("500", "the replicas differ").doesNotContain("600", "ours / peer");
    }

    @Test
    void severalRoundsArePrintedAsTheirMedianAndRange() {
        addRate("ours", 900);
        addRate("ours", 100);
        addRate("ours", 200);

        assertThat(printed()).contains("200 (100-900)");
    }

    private void addRate(String contender, double rate) {
        report.add(contender, List.of(new Sample(Row.WARM_64, Quantity.RATE, rate)));
    }

    private String printed() {
        var bytes = new ByteArrayOutputStream();
        var target = new Target(Row.WARM_64, Quantity.RATE, "ours", "peer", 1.5);
        report.print(List.of(target), new PrintStream(bytes, true, UTF_8));
        return bytes.toString(UTF_8);
    }
}
