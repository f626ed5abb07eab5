package dev.gyre.testsupport.search;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutionException;

/** The entry point of {@code .ci/search}, which documents the arguments and exit codes. */
final class SearchMain {
    /** With more sweeps, the console shows the counts by module. The report's file always has every sweep. */
    private static final int CONSOLE_ROWS = 30;

    private SearchMain() {}

    /**
     * Runs a search.
     *
     * @param arguments the commit, a line for each source file that has a sweep, and the user's arguments
     */
    public static void main(String[] arguments) throws IOException, InterruptedException, ExecutionException {
        try {
            var options = SearchOptions.parse(List.of(arguments).subList(2, arguments.length));
            var sweeps = options.select(sweepsOf(arguments[1].lines().toList(), options));
            if (options.length().isZero()) {
                System.out.println("weight  module and sweep");
                sweeps.forEach(sweep -> System.out.printf("%6d  %s%n", sweep.weight(), sweep));
            } else {
                System.exit(search(sweeps, options, arguments[0]) ? 0 : 1);
            }
        } catch (IllegalArgumentException invalid) {
            System.err.println(".ci/search: " + invalid.getMessage());
            System.exit(2);
        }
    }

    private static List<SweepMethod> sweepsOf(List<String> files, SearchOptions options)
            throws IOException, InterruptedException {
        System.err.println("Looking for sweeps");
        var classesByModule = files.stream()
                .map(file -> file.split("/src/test/java/|\\.java$", -1))
                .collect(groupingBy(parts -> parts[0], mapping(parts -> parts[1].replace('/', '.'), toList())));
        var sweeps = new ArrayList<SweepMethod>();
        for (var module : classesByModule.entrySet()) {
            try (var worker = new Worker(TestModule.read(module.getKey()), options.seedLimit())) {
                sweeps.addAll(worker.list(module.getValue()));
            }
        }
        sweeps.sort(Comparator.comparing(SweepMethod::toString));
        return sweeps;
    }

    private static boolean search(List<SweepMethod> sweeps, SearchOptions options, String commit)
            throws IOException, InterruptedException, ExecutionException {
        var now = Instant.now().truncatedTo(ChronoUnit.SECONDS).toString().replace(":", "");
        var folder = Files.createDirectories(Path.of("target", "search", now));
        var heading = "Search at %s: %d min, sweeps: %d, workers: %d, at most %d s for a seed"
                .formatted(
                        commit,
                        options.length().toMinutes(),
                        sweeps.size(),
                        options.workers(),
                        options.seedLimit().toSeconds());
        System.out.println(heading);
        var search = new Search(sweeps, options, new Random(), folder, System.out::println);
        // The hook also reports a search that the user has interrupted.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            search.stop();
            System.out.println();
            search.tally()
                    .report(sweep ->
                            sweeps.size() > CONSOLE_ROWS ? sweep.module().name() : sweep.toString())
                    .forEach(System.out::println);
            save(heading, search.tally(), folder.resolve("report.txt"));
        }));
        search.run();
        return search.tally().isSuccess();
    }

    private static void save(String heading, Tally tally, Path file) {
        try {
            Files.writeString(file, heading + "\n" + String.join("\n", tally.report(SweepMethod::toString)) + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file, e);
        }
        System.out.println("The report is in " + file);
    }
}
