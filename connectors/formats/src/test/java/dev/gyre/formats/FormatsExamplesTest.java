package dev.gyre.formats;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.Job;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.io.TextFiles;
import dev.gyre.stream.testing.SourceKit;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the manual and the Javadoc. */
class FormatsExamplesTest {
    record Order(long id, String customer, BigDecimal amount) {}

    static Job job(Path input, Path output, Path deadLetters) {
        var orders = TextFiles.in(input).matching("*.jsonl").as(JsonLines.of(Order.class));
        var csv = Csv.of(Order.class).escapeFormulas();
        return Job.named("convert-orders", flow -> {
            var checked = flow.onError(failed -> failed.map(bad -> bad.record() + " " + bad.exception())
                    .sink("dead letters", TextFiles.transactional(deadLetters)));
            checked.source("orders", orders).map(csv::line).sink("rows", TextFiles.transactional(output));
        });
    }

    @Test
    void jobConvertsJsonToCsvAndKeepsBadLines(@TempDir Path input, @TempDir Path output, @TempDir Path deadLetters)
            throws Exception {
        Files.writeString(input.resolve("a.jsonl"), "{\"id\":1,\"customer\":\"=A1\",\"amount\":2.50}\n{\"id\":2}\n");
        try (var running = LocalJob.start(job(input, output, deadLetters), LocalJob.Settings.workers(1))) {
            running.await();
        }
        assertThat(lines(output)).containsExactly("1,'=A1,2.50");
        assertThat(lines(deadLetters)).singleElement().asString().contains("line 2 of", "a.jsonl", "customer");
    }

    @Test
    void eachFileOfAFolderHasItsOwnHeader(@TempDir Path input) throws IOException {
        Files.writeString(input.resolve("a.csv"), "id,customer,amount\n1,Ann,10\n");
        Files.writeString(input.resolve("b.csv"), "Amount;ID;Customer\n1;2;Bob\n");
        var orders = TextFiles.in(input).matching("*.csv").as(Csv.of(Order.class));
        try (var kit = SourceKit.of(orders)) {
            assertThat(kit.run())
                    .containsExactlyInAnyOrder(
                            new Order(1, "Ann", BigDecimal.TEN), new Order(2, "Bob", BigDecimal.ONE));
        }
    }

    private static List<String> lines(Path folder) throws IOException {
        var lines = new ArrayList<String>();
        try (var files = Files.newDirectoryStream(folder, "part*")) {
            for (var file : files) {
                lines.addAll(Files.readAllLines(file));
            }
        }
        return lines;
    }
}
