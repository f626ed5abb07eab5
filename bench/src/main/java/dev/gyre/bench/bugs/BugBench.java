package dev.gyre.bench.bugs;

import dev.gyre.bench.AbstractBenchCommand;
import dev.gyre.bench.Scratch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code bench/run bugs} benchmark. Measures how much CPU time {@code maelstrom simulate} needs to find each
 * planted bug, with its default settings and all faults. The exit code is 1 if a run ends in an error or a control
 * fails. A bug that is not found is a result, and does not affect the exit code.
 */
@Command(
        name = "bench/run bugs",
        description = "Prints the CPU seconds that maelstrom simulate needs on one core to find each planted bug."
                + " Arguments after -- are passed on to simulate.")
public final class BugBench extends AbstractBenchCommand {
    private static final Path CLASSES = Path.of("bench", "target", "classes");
    private static final Path SOURCES = Path.of("bench", "src", "main", "java");
    private static final Path MAELSTROM = Path.of("maelstrom-bin", "maelstrom");

    @Parameters(paramLabel = "NAME", description = "The bugs to run, by name or prefix. Default: all of the sets.")
    private List<String> prefixes = new ArrayList<>();

    @Option(
            names = "--set",
            paramLabel = "SET",
            split = ",",
            defaultValue = "old,tuning,published-tuning",
            description = "The sets to run: ${COMPLETION-CANDIDATES}. Default: ${DEFAULT-VALUE}.")
    private List<Subject.BugSet> sets = new ArrayList<>();

    @Option(names = "--controls", description = "Run the correct programs instead, which must pass.")
    private boolean runsControls;

    @Option(names = "--list", description = "Only print each bug's workload, program and faulty source lines.")
    private boolean onlyLists;

    @Option(
            names = "--seed",
            paramLabel = "N",
            split = ",",
            defaultValue = "1,1000001,2000001",
            description = "The starting seeds, each for one sweep. Default: ${DEFAULT-VALUE}.")
    private List<Long> firstSeeds = new ArrayList<>();

    @Option(
            names = "--limit",
            paramLabel = "S",
            description = "The CPU seconds for each sweep, or real seconds for a control. Default: ${DEFAULT-VALUE}.")
    private int limitSeconds = 30;

    @Option(names = "--jobs", paramLabel = "N", description = "The sweeps at a time, each on its own core. Default: 1.")
    private int jobs = 1;

    @Option(
            names = "--maelstrom",
            paramLabel = "FILE",
            description = "The launcher to measure, which must exec the JVM. Default: ${DEFAULT-VALUE}.")
    private Path maelstrom = MAELSTROM;

    private final List<String> passedOn;

    private BugBench(List<String> passedOn) {
        this.passedOn = passedOn;
    }

    /** Runs the benchmark from the root of the repository. */
    public static void main(String[] args) {
        var all = List.of(args);
        int separator = all.contains("--") ? all.indexOf("--") : all.size();
        new BugBench(all.stream().skip(separator + 1L).toList())
                .runAndExit(all.subList(0, separator).toArray(String[]::new));
    }

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        var subjects = selectedSubjects();
        if (onlyLists) {
            list(subjects);
            return 0;
        }
        var cores = Cores.pinningPrefixes();
        if (jobs < 1 || jobs > cores.size()) {
            throw usageError("--jobs must be from 1 to " + cores.size() + ", the number of cores, but was " + jobs);
        }
        if (limitSeconds < 1) {
            throw usageError("--limit must be at least 1, but was " + limitSeconds);
        }
        var trials = new ArrayList<Scoreboard.Trial>();
        for (long seed : new TreeSet<>(firstSeeds)) {
            for (var subject : subjects) {
                workbenches().forEach(workbench -> trials.add(new Scoreboard.Trial(workbench, subject, seed)));
            }
        }
        var scoreboard = run(trials, new LinkedBlockingQueue<>(cores.reversed().subList(0, jobs)));
        scoreboard.printTables();
        return scoreboard.hasUnexpectedResult() ? 1 : 0;
    }

    private Scoreboard run(List<Scoreboard.Trial> trials, BlockingQueue<List<String>> freeCores)
            throws IOException, InterruptedException, ExecutionException {
        var scoreboard = new Scoreboard(trials);
        var limit = Duration.ofSeconds(limitSeconds);
        try (var scratch = new Scratch();
                var pool = Executors.newFixedThreadPool(jobs)) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(pool)));
            var classPath = copyBugClasses(scratch.next());
            var sweeps = new ArrayList<Future<?>>();
            for (var trial : trials) {
                var flags = new ArrayList<>(passedOn);
                flags.addAll(List.of("--class-path=" + classPath, "--seed=" + trial.firstSeed()));
                var folder = scratch.next();
                sweeps.add(pool.submit(() -> {
                    var core = freeCores.remove();
                    try {
                        scoreboard.add(trial, trial.workbench().simulate(trial.subject(), core, flags, limit, folder));
                        return trial;
                    } finally {
                        freeCores.add(core);
                    }
                }));
            }
            for (var sweep : sweeps) {
                sweep.get();
            }
        }
        return scoreboard;
    }

    /** Interrupts the sweeps and waits for them, so that their processes do not outlive this one. */
    private static void stop(ExecutorService pool) {
        pool.shutdownNow();
        pool.close();
    }

    private static void list(List<Subject> subjects) throws IOException {
        for (var subject : subjects) {
            System.out.printf(
                    "%-40s %-16s %-46s %s%n",
                    subject.name(),
                    subject.family().workload(),
                    subject.program().getName(),
                    String.join(" ", subject.faultyLines(SOURCES)));
        }
    }

    private List<Subject> selectedSubjects() {
        var catalogue = runsControls ? Subject.controls() : Subject.bugs();
        var all = catalogue.stream()
                .filter(subject -> sets.contains(subject.family().set()))
                .toList();
        var names = all.stream().map(Subject::name).toList();
        for (var prefix : prefixes) {
            if (names.stream().noneMatch(name -> name.startsWith(prefix))) {
                throw usageError("No name in the sets " + sets + " starts with \"" + prefix
                        + "\". Use --set, or choose from " + String.join(", ", names));
            }
        }
        return all.stream()
                .filter(subject -> prefixes.isEmpty() || prefixes.stream().anyMatch(subject.name()::startsWith))
                .toList();
    }

    /** Returns the version that {@code bench/run --beside} has named, if any, and then the working tree. */
    private List<Workbench> workbenches() {
        var today = new Workbench("today", maelstrom);
        var baseline = System.getProperty("gyre.baseline");
        var checkout = System.getProperty("gyre.baseline.checkout");
        return baseline == null || checkout == null
                ? List.of(today)
                : List.of(new Workbench(baseline, Path.of(checkout).resolve(MAELSTROM)), today);
    }

    /** Copies the subpackages of this package to a folder, and returns it as a class path with nothing else on it. */
    private static Path copyBugClasses(Path classPath) throws IOException {
        var root = CLASSES.resolve(BugBench.class.getPackageName().replace('.', '/'));
        try (var files = Files.find(root, 2, (file, attributes) -> attributes.isRegularFile())) {
            for (var file : files.filter(each -> !root.equals(each.getParent())).toList()) {
                var copy = classPath.resolve(CLASSES.relativize(file));
                Files.createDirectories(copy.resolveSibling(""));
                Files.copy(file, copy);
            }
        }
        return classPath.toAbsolutePath();
    }
}
