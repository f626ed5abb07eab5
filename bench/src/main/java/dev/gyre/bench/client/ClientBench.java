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

    @Option(names = "--rounds", description = "Trials of each contender; the median is printed. Default: 1.")
    private int rounds = 1;

    @Option(names = "--seconds", description = "Length of each measured load. Default: 10.")
    private int seconds = 10;

    @Option(names = "--warm-up", description = "Seconds of load before the warm rows. Default: ${DEFAULT-VALUE}.")
    private int warmUp;

    @Option(names = "--client-warm-up", description = "Seconds of load on a cluster that is discarded. Default: 5.")
    private int clientWarmUp = 5;

    @Option(names = "--rate", description = "Writes per second at the fixed rate. Default: ${DEFAULT-VALUE}.")
    private int rate;

    @Option(names = "--starts", description = "Starts and failovers that are timed in each round. Default: 5.")
    private int starts = 5;

    @Option(names = "--jvm", paramLabel = "OPTION", description = "An additional option for the servers' JVMs.")
    private List<String> jvmOptions = new ArrayList<>();

    @Option(names = "--client-jvm", paramLabel = "OPTION", description = "An additional option for the client's JVM.")
    private List<String> clientJvmOptions = new ArrayList<>();

    @Option(names = "--dir", description = "The parent of the servers' folders. Default: the temporary folder.")
    private Path dir = Path.of(System.getProperty("java.io.tmpdir"));

    private final Suite suite;

    /**
     * The contenders and rows that a program offers, and its defaults.
     *
     * @param warmUpSeconds the default length of the warm-up
     * @param rate the default fixed rate, which every contender can sustain
     */
    public record Suite(List<String> contenders, List<Row> rows, List<Target> targets, int warmUpSeconds, int rate) {}

    /** Creates a program that runs the whole suite unless its options say otherwise. */
    protected ClientBench(Suite suite) {
        this.suite = suite;
        contenders = new ArrayList<>(suite.contenders());
        rows = new ArrayList<>(suite.rows());
        warmUp = suite.warmUpSeconds();
        rate = suite.rate();
    }

    /** Returns the contender with one of the suite's names, ready to be started. */
    protected abstract Contender contender(String name) throws IOException, InterruptedException;

    @Override
    public final Integer call() throws IOException, InterruptedException {
        var plan = plan();
        List<Contender> chosen = new ArrayList<>();
        for (var name : contenders) {
            chosen.add(contender(name));
        }
        var report = new Report();
        try (var scratch = new Scratch(dir)) {
            if (!scratch.isDisk()) {
                throw usageError(dir + " is not on a disk, so fsync would cost nothing; choose a folder with --dir");
            }
            System.out.println(ChildJvm.machine() + ", " + scratch.fileSystem());
            System.out.printf(
                    "%d-byte writes; loads of %d s; warm after %d s more; fixed rate %,d/s; median of %d round(s)%n",
                    Payload.BYTES, seconds, warmUp, rate, rounds);
            for (int round = 1; round <= rounds; round++) {
                for (var contender : round % 2 == 1 ? chosen : chosen.reversed()) {
                    System.err.printf("%s, round %d of %d%n", contender.name(), round, rounds);
                    run(
                            new Trial(
                                    contender,
                                    plan,
                                    scratch.dir().toAbsolutePath().toString()),
                            report);
                }
            }
        }
        report.print(suite.targets(), System.out);
        return report.hasFailures() ? 1 : 0;
    }

    private Plan plan() {
        requireAmong("--contenders", contenders, suite.contenders());
        requireAmong("--rows", rows, suite.rows());
        if (rounds < 1 || seconds < 1 || rate < 1 || starts < 1 || warmUp < 0 || clientWarmUp < 0) {
            throw usageError("--rounds, --seconds, --rate and --starts must be positive, and no warm-up negative");
        }
        return new Plan(
                rows.stream().distinct().sorted().toList(),
                Duration.ofSeconds(seconds),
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
        options.addAll(clientJvmOptions);
        var command = ChildJvm.command(name, options, trial);
        var words = command.command();
        int classPath = words.indexOf("-cp") + 1;
        words.set(classPath, trial.contender().classPath(words.get(classPath)));
        long loadSeconds = (long) seconds * rows.size() + warmUp + clientWarmUp;
        var jvm = ChildJvm.run(command, PATIENCE.plusSeconds(loadSeconds).plus(Client.TIMEOUT.multipliedBy(starts)));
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
