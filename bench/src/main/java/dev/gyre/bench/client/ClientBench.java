package dev.gyre.bench.client;

import dev.gyre.bench.AbstractBenchCommand;
import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.Scratch;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Option;

/** Base class of the programs that run a {@link Trial} of each contender in turn, and print a {@link Report}. */
public abstract class ClientBench extends AbstractBenchCommand {
    /** The time that a trial may take in addition to its loads. */
    private static final Duration PATIENCE = Duration.ofMinutes(10);

    @Option(names = "--contenders", split = ",", paramLabel = "NAME", description = "Default: ${DEFAULT-VALUE}.")
    private List<String> contenders;

    @Option(names = "--rows", split = ",", paramLabel = "ROW", description = "Default: ${DEFAULT-VALUE}.")
    private List<Row> rows;

    @Option(
            names = "--rounds",
            description = "Trials of each contender; the median and the range are printed. Default: 3.")
    private int rounds = 3;

    @Option(names = "--seconds", description = "Length of a warm row. Default: ${DEFAULT-VALUE}.")
    private int seconds;

    @Option(names = "--cold-seconds", description = "Length of a cold row. Default: 10.")
    private int coldSeconds = 10;

    @Option(
            names = "--snapshot-seconds",
            description = "Minimum length of a row that lasts until each server has taken a snapshot. Default: 20.")
    private int snapshotSeconds = 20;

    @Option(names = "--warm-up", description = "Seconds of load before the warm rows. Default: ${DEFAULT-VALUE}.")
    private int warmUp;

    @Option(
            names = "--client-warm-up",
            description = "Seconds of load on a cluster that is discarded. Default: ${DEFAULT-VALUE}.")
    private int clientWarmUp;

    @Option(names = "--rate", description = "Requests per second at the fixed rate. Default: ${DEFAULT-VALUE}.")
    private int rate;

    @Option(names = "--starts", description = "Starts and failovers that are timed in each round. Default: 5.")
    private int starts = 5;

    @Option(
            names = "--jvm",
            paramLabel = "OPTION",
            description = "An additional option for the servers' JVMs. In it, " + JvmOptions.PROCESS
                    + " stands for the contender and the server, as in -XX:StartFlightRecording:filename=/tmp/"
                    + JvmOptions.PROCESS + ".jfr.")
    private List<String> jvmOptions = new ArrayList<>();

    @Option(
            names = "--client-jvm",
            paramLabel = "OPTION",
            description = "An additional option for the client's JVM, written as for --jvm.")
    private List<String> clientJvmOptions = new ArrayList<>();

    @Option(names = "--dir", description = "The parent of the servers' folders. Default: the temporary folder.")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"));

    @Option(names = "--prepare", description = "Only trains the AOT caches, which later runs reuse.")
    private boolean onlyPrepares;

    private final Suite suite;

    /** The contenders and rows that a program offers, and the ratios that it prints. */
    public record Suite(List<String> contenders, List<Row> rows, List<Target> targets, Defaults defaults) {}

    /** The defaults of the options of the same names. On two cores, three JVMs compile for about 45 seconds. */
    public record Defaults(List<String> contenders, int seconds, int warmUp, int clientWarmUp, int rate) {}

    /** Creates a program that measures all rows of the suite unless its options say otherwise. */
    protected ClientBench(Suite suite) {
        this.suite = suite;
        contenders = new ArrayList<>(suite.defaults().contenders());
        rows = new ArrayList<>(suite.rows());
        seconds = suite.defaults().seconds();
        warmUp = suite.defaults().warmUp();
        clientWarmUp = suite.defaults().clientWarmUp();
        rate = suite.defaults().rate();
    }

    /** Returns the contender with one of the suite's names, ready to be started. */
    protected abstract Contender contender(String name) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        checkOptions();
        List<Contender> chosen = new ArrayList<>();
        for (var name : contenders) {
            chosen.add(contender(name));
        }
        chosen.removeIf(contender -> rows.stream().noneMatch(contender::supports));
        if (chosen.isEmpty()) {
            throw usageError("none of " + contenders + " has any of the rows " + rows);
        }
        if (onlyPrepares) {
            return 0;
        }
        var report = new Report();
        try (var scratch = new Scratch(dir)) {
            if (!scratch.isDisk()) {
                throw usageError(dir + " is not on a disk, so fsync would cost nothing; choose a folder with --dir");
            }
            System.out.println(ChildJvm.machine() + ", " + scratch.fileSystem());
            System.out.printf(
                    "%d-byte writes; cold: the first %d s; warm: %d s, after %d s of load; fixed rate: %,d/s; rounds: %d%n",
                    Payload.BYTES, coldSeconds, seconds, warmUp, rate, rounds);
            for (int round = 1; round <= rounds; round++) {
                for (var contender : round % 2 == 1 ? chosen : chosen.reversed()) {
                    System.err.printf("%s, round %d of %d%n", contender.name(), round, rounds);
                    run(
                            new Trial(
                                    contender,
                                    plan(contender),
                                    scratch.dir().toAbsolutePath().toString()),
                            report);
                }
            }
        }
        report.print(suite.targets(), System.out);
        return report.hasFailures() ? 1 : 0;
    }

    private void checkOptions() {
        requireAmong("--contenders", contenders, suite.contenders());
        requireAmong("--rows", rows, suite.rows());
        if (rounds < 1
                || seconds < 1
                || coldSeconds < 1
                || snapshotSeconds < 1
                || rate < 1
                || starts < 1
                || warmUp < 0
                || clientWarmUp < 0) {
            throw usageError("lengths, counts and the rate must be positive, and a warm-up must not be negative");
        }
    }

    private Plan plan(Contender contender) {
        return new Plan(
                rows.stream().filter(contender::supports).distinct().sorted().toList(),
                Duration.ofSeconds(coldSeconds),
                Duration.ofSeconds(seconds),
                Duration.ofSeconds(snapshotSeconds),
                Duration.ofSeconds(warmUp),
                Duration.ofSeconds(clientWarmUp),
                rate,
                starts,
                jvmOptions);
    }

    private <T> void requireAmong(String option, List<T> chosen, List<T> offered) {
        if (!offered.containsAll(chosen)) {
            throw usageError(option + " must be among " + offered + ", but was " + chosen);
        }
    }

    private void run(Trial trial, Report report) throws IOException, InterruptedException {
        var name = trial.contender().name();
        var options = new ArrayList<>(trial.contender().clientJvmOptions());
        options.addAll(JvmOptions.forProcess(clientJvmOptions, trial.contender(), "client"));
        var command = ChildJvm.command(name, options, trial);
        var words = command.command();
        int classPath = words.indexOf("-cp") + 1;
        words.set(classPath, trial.contender().classPath(words.get(classPath)));
        long loadSeconds =
                (long) Math.max(seconds, coldSeconds) * rows.size() + snapshotSeconds + warmUp + clientWarmUp;
        long start = System.nanoTime();
        var jvm = ChildJvm.run(command, PATIENCE.plusSeconds(loadSeconds).plus(Client.TIMEOUT.multipliedBy(starts)));
        System.err.printf("  the trial took %.0f s%n", (System.nanoTime() - start) / 1e9);
        if (jvm.status() == 0) {
            report.add(name, jvm.results(Sample.class));
        } else {
            var failures = jvm.results(ChildJvm.Failure.class);
            report.fail(
                    name,
                    failures.isEmpty()
                            ? "exit code " + jvm.status()
                            : failures.getFirst().message());
        }
    }
}
