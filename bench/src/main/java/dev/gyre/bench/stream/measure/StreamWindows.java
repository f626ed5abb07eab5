package dev.gyre.bench.stream.measure;

import dev.gyre.bench.AbstractBenchCommand;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code bench/run stream-windows} benchmark. Measures how the CPU time per record depends on the overlap of sliding
 * windows, and on the number of windows, sessions and join records that are open at a time.
 */
@Command(
        name = "bench/run stream-windows",
        description = "Measures CPU time per record at 1, 10 and 100 slides per window, and at 1, 10 and 100 thousand"
                + " open windows, sessions and waiting records of a join. Checks the results of every run.")
public final class StreamWindows extends AbstractBenchCommand {
    @Option(names = "--records", description = "Records per run; a multiple of 200,000 (default: ${DEFAULT-VALUE}).")
    private int records = 2_000_000;

    @Option(
            names = "--rounds",
            description = "Runs of each job, of which the fastest counts (default: ${DEFAULT-VALUE}).")
    private int rounds = 5;

    @Option(names = "--only", description = "Runs only the jobs whose name contains this text.")
    private String only = "";

    /** Runs the command. */
    public static void main(String[] args) {
        new StreamWindows().runAndExit(args);
    }

    @Override
    public Integer call() throws InterruptedException {
        if (records <= 0 || records % 200_000 != 0 || rounds < 1) {
            throw usageError("--records must be a positive multiple of 200000, and --rounds at least 1");
        }
        var cases = cases().stream().filter(each -> each.name().contains(only)).toList();
        if (cases.isEmpty()) {
            throw usageError("no job has \"" + only + "\" in its name");
        }
        System.out.printf(Locale.ROOT, "%,d records, one worker, the fastest of %d runs%n", records, rounds);
        System.out.printf("%-42s %9s %11s %15s%n", "job", "scale", "results", "CPU ns/record");
        boolean isRight = true;
        for (var each : cases) {
            isRight &= measure(each);
        }
        return isRight ? 0 : 1;
    }

    private List<WindowCase> cases() {
        var cases = new ArrayList<WindowCase>();
        for (var aggregation : WindowCase.Aggregation.values()) {
            for (int slides : List.of(1, 10, 100)) {
                cases.add(WindowCase.sliding(aggregation, slides, records));
            }
        }
        var scales = List.of(1_000, 10_000, 100_000);
        scales.forEach(open -> cases.add(WindowCase.openWindows(open, records)));
        scales.forEach(open -> cases.add(WindowCase.openSessions(open, records)));
        scales.forEach(open -> cases.add(WindowCase.waitingRecords(open, records)));
        return cases;
    }

    /** Prints the row of one job, and returns whether its results were right. */
    private boolean measure(WindowCase each) throws InterruptedException {
        System.out.printf(Locale.ROOT, "%-42s %,9d ", each.name(), each.scale());
        System.out.flush();
        long fastest = Long.MAX_VALUE;
        for (int round = 0; round < rounds; round++) {
            var outcome = each.run();
            if (!outcome.output().equals(each.expected())) {
                System.out.println("WRONG: " + outcome.output() + " instead of " + each.expected());
                return false;
            }
            fastest = Math.min(fastest, outcome.cpuNanos());
        }
        System.out.printf(Locale.ROOT, "%,11d %15.1f%n", each.expected().results(), (double) fastest / records);
        return true;
    }
}
