package dev.gyre.flink;

import dev.gyre.formats.JsonLines;
import dev.gyre.stream.Job;
import dev.gyre.stream.io.FileSink;
import dev.gyre.stream.io.TextFiles;
import java.nio.file.Path;
import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/** Sums the purchases in JSON files by customer, on Flink. */
public final class SpendingOnFlink {
    private SpendingOnFlink() {}

    record Purchase(String customer, long cents) {}

    static Job job(String input, String output) {
        var purchases = TextFiles.in(Path.of(input)).as(JsonLines.of(Purchase.class));
        var deadLetters = FileSink.<String>lines(Path.of(output, "bad"));
        return Job.named(
                "spending",
                flow -> flow.types(Purchase.class)
                        .onError(
                                failed -> failed.map(bad -> bad.record().text()).sink("dead letters", deadLetters))
                        .source("purchases", purchases)
                        .keyBy("customer", Purchase::customer)
                        .fold("sum", 0L, (sum, purchase) -> sum + purchase.cents())
                        .entries()
                        .map(entry -> entry.key() + "," + entry.value())
                        .sink("totals", FileSink.lines(Path.of(output, "totals"))));
    }

    /** Runs the job. The arguments are the input folder and the output folder. */
    public static void main(String[] args) throws Exception {
        var environment = StreamExecutionEnvironment.getExecutionEnvironment();
        environment.enableCheckpointing(10_000);
        FlinkJobs.add(() -> job(args[0], args[1]), environment);
        environment.execute("spending");
    }
}
