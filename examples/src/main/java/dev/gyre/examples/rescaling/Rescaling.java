package dev.gyre.examples.rescaling;

import dev.gyre.core.host.Flags;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.LocalJob;
import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.http.JobServer;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Shows how to rescale a running job. It sums numbers by their last three digits on one worker, then on four, then on
 * two, and finally compares the sums with those of a plain loop. To run it in the project's folder:
 *
 * <pre>
 * maelstrom-bin/rescaling
 * maelstrom-bin/rescaling --http 8080
 * </pre>
 *
 * <p>With {@code --http}, the source is slowed down and you rescale the job yourself with {@code maelstrom-bin/job}.
 *
 * <p>In a rescale, key groups move with their state and source partitions with their positions. Keys that stay on their
 * worker are processed without interruption.
 */
public final class Rescaling {
    private static final int PARTITIONS = 4;
    private static final long KEYS = 1000;
    private static final long DEFAULT_NUMBERS = 50_000_000;
    private static final int MAX_WORKERS = 4;
    private static final List<Integer> STEPS = List.of(4, 2);

    private static final String HTTP = "--http";
    private static final int PORT_MAX = 65_535;
    private static final String USAGE = """
            usage: rescaling [NUMBERS] [--http PORT]
              NUMBERS      how many numbers to add up, 0 or more (default: 50 million)
              --http PORT  serve the job on this local port (0: any free port), and rescale only on request; see job --help.
                           The source is slowed down, so that 50 million numbers take about four minutes.""";

    private Rescaling() {}

    /** The options of the command line. */
    private record Arguments(long numbers, OptionalInt port) {
        /**
         * Parses the arguments.
         *
         * @throws IllegalArgumentException if they are invalid
         */
        static Arguments of(String... args) {
            boolean isCounted = args.length > 0 && !args[0].startsWith("--");
            long numbers = isCounted ? number(args[0]) : DEFAULT_NUMBERS;
            var rest = Arrays.copyOfRange(args, isCounted ? 1 : 0, args.length);
            return Flags.ofCommand(
                    flags -> new Arguments(
                            numbers,
                            flags.isGiven(HTTP)
                                    ? OptionalInt.of(flags.integer(HTTP, 0, 0, PORT_MAX))
                                    : OptionalInt.empty()),
                    rest);
        }

        private static long number(String text) {
            try {
                long number = Long.parseLong(text);
                if (number >= 0) {
                    return number;
                }
            } catch (NumberFormatException e) {
                // Reported below, like a negative number.
            }
            throw new IllegalArgumentException("NUMBERS must be a non-negative integer, but was \"" + text + "\"");
        }
    }

    static Source<Long> numbers(long count) {
        return Sources.range(0, count, PARTITIONS);
    }

    static Job job(Source<Long> numbers, Sink<Keyed<Long, Long>> sums) {
        return Job.named(
                "rescaling",
                flow -> flow.source("numbers", numbers)
                        .keyBy("last digits", number -> number % KEYS)
                        .fold("sum", 0L, Long::sum)
                        .entries()
                        .sink("sums", sums));
    }

    /** Computes the sums with a plain loop. */
    static Map<Long, Long> plainSums(long numbers) {
        var sums = new TreeMap<Long, Long>();
        for (long number = 0; number < numbers; number++) {
            sums.merge(number % KEYS, number, Long::sum);
        }
        return sums;
    }

    /** Rescales the running job in each of the {@link #STEPS}, and returns the job's answers. */
    static List<Answer> rescale(LocalJob running) throws InterruptedException {
        var answers = new ArrayList<Answer>();
        for (int workers : STEPS) {
            answers.add(answer(running.rescale(workers)));
        }
        return answers;
    }

    /**
     * Runs the job to its end, rescaling it on the way.
     *
     * @param afterRescales called after the rescales
     */
    static List<Answer> run(Source<Long> numbers, ConcurrentMap<Long, Long> sums, Runnable afterRescales)
            throws InterruptedException {
        try (var running = start(numbers, sums)) {
            var answers = rescale(running);
            afterRescales.run();
            running.await();
            running.failure().ifPresent(failure -> {
                throw failure;
            });
            return answers;
        }
    }

    /**
     * Runs the job to its end while serving it over HTTP.
     *
     * @param port the port, or 0 for any free port
     * @param onListening receives the URL of the job
     * @throws IOException if the port cannot be used
     */
    static void serve(Source<Long> numbers, ConcurrentMap<Long, Long> sums, int port, Consumer<URI> onListening)
            throws IOException, InterruptedException {
        try (var running = start(numbers, sums);
                var server = JobServer.start(running, port)) {
            onListening.accept(server.uri());
            running.awaitComplete(); // keeps waiting while a client has suspended the job
            running.failure().ifPresent(failure -> {
                throw failure;
            });
        }
    }

    private static LocalJob start(Source<Long> numbers, ConcurrentMap<Long, Long> sums) throws InterruptedException {
        // Only one worker at a time emits the sums of a key, so the last sum written is the final one.
        var job = job(numbers, Sinks.forEach(entry -> sums.put(entry.key(), entry.value())));
        return LocalJob.start(job, JobSettings.workers(1).withMaxWorkers(MAX_WORKERS));
    }

    private static Answer answer(Future<Answer> asked) throws InterruptedException {
        try {
            return asked.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("the rescale request failed", e.getCause());
        }
    }

    private static void printInstructions(URI uri) {
        System.out.println("The job runs on 1 worker. In another terminal:");
        System.out.println("  maelstrom-bin/job status --at " + uri);
        System.out.println("  maelstrom-bin/job rescale 2 --at " + uri);
    }

    /**
     * Runs the job and compares the sums. Exits with 1 if a sum is wrong or a rescale did not complete.
     *
     * @param args an optional count of numbers, 50 million by default, and optionally {@code --http PORT}
     */
    public static void main(String[] args) throws InterruptedException {
        if (List.of(args).contains("--help")) {
            System.out.println(USAGE);
            return;
        }
        Arguments given;
        try {
            given = Arguments.of(args);
        } catch (IllegalArgumentException e) {
            System.err.println("error: " + e.getMessage());
            System.err.println(USAGE);
            System.exit(2);
            throw e;
        }
        var sums = new ConcurrentHashMap<Long, Long>();
        var numbers = numbers(given.numbers);
        List<Answer> answers = List.of();
        try {
            if (given.port.isPresent()) {
                serve(new SlowedSource<>(numbers), sums, given.port.getAsInt(), Rescaling::printInstructions);
            } else {
                answers = run(numbers, sums, () -> {});
            }
        } catch (IOException e) {
            System.err.println("error: " + e.getMessage());
            System.exit(1);
            throw new UncheckedIOException(e);
        }
        answers.forEach(System.out::println);
        boolean isExact = new TreeMap<>(sums).equals(plainSums(given.numbers));
        System.out.println(given.numbers + " numbers, " + sums.size() + " sums: "
                + (isExact ? "all exact" : "NOT equal to those of a plain loop"));
        System.exit(isExact && answers.stream().allMatch(Answer.Done.class::isInstance) ? 0 : 1);
    }
}
