package dev.gyre.maelstrom.cli;

import dev.gyre.core.ProblemCode;
import dev.gyre.core.ServiceProblem;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.audit.FindingRules;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.harness.SecondJvm;
import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.search.Sweep;
import dev.gyre.core.simulation.StepBudget;
import dev.gyre.maelstrom.report.RunReport;
import dev.gyre.maelstrom.store.RunArguments;
import dev.gyre.maelstrom.store.StoreFolder;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.engine.Script;
import dev.gyre.workloads.result.Story;
import dev.gyre.workloads.result.SweepVerdict;
import dev.gyre.workloads.shrink.ScriptFile;
import dev.gyre.workloads.shrink.ScriptRunner;
import dev.gyre.workloads.text.Phrases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code maelstrom simulate}: runs a workload in virtual time, over many seeds, on all cores. */
@Command(
        name = "simulate",
        description = "Runs a test for many seeds in a deterministic simulation, in virtual time. Each seed"
                + " determines its run completely. Select one of Gyre's example nodes by name with --bin,"
                + " or your own class with --service or --application. The other flags are the same as for maelstrom test, but"
                + " each seed draws the load, the latency and the number of nodes unless a flag sets them.",
        footer = {
            "",
            "A sweep is valid only if each kind of operation succeeded in some seed, and each of the nodes'"
                    + " sometimes assertions held in some seed.",
            "",
            "The first failing seed is run again to store its results, history, messages and charts"
                    + " in store/latest, where maelstrom replay finds them. The run is then shrunk, as by"
                    + " maelstrom shrink. A sweep that passes stores nothing, except with --seeds 1. Exit codes are the same as for maelstrom test.",
            "",
            "Example: maelstrom simulate -w broadcast --bin broadcast --node-count 5 --nemesis partition --latency 50"
                    + " --seeds 200"
        })
final class SimulateCommand extends Subcommand {
    private final List<String> nodeArguments;
    private final int cores = Runtime.getRuntime().availableProcessors();

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private final TestFlags flags = new TestFlags();

    @Mixin
    private final UserNodeClassFlags service = new UserNodeClassFlags();

    @Mixin
    private final SweepFlags sweeping = new SweepFlags();

    @Option(
            names = "--no-variation",
            description =
                    "Give every seed the defaults of maelstrom test and all named faults, and do not encode messages.")
    private boolean skipsVariation;

    @Mixin
    private final ShrinkFlags shrinking = new ShrinkFlags();

    @Option(names = "--no-shrink", description = "Do not shrink a failing run.")
    private boolean skipsShrinking;

    @Option(
            names = "--repeat-every",
            paramLabel = "N",
            defaultValue = "20",
            description = "Run one in N seeds twice, starting with the first, to check that the nodes are"
                    + " deterministic. 0 turns the check off. Default: ${DEFAULT-VALUE}.")
    private int repeatEvery;

    @Option(
            names = "--no-second-jvm",
            description =
                    "Do not repeat the first seeds of a --service in a second JVM, which finds a dependence on the order"
                            + " of Set.of and Map.of. --repeat-every 0 implies this.")
    private boolean skipsSecondJvm;

    @Option(
            names = "--step-budget",
            paramLabel = "N",
            defaultValue = "" + StepBudget.DEFAULT_STEPS,
            description = "A run is a livelock, and invalid, if it takes more than N steps without virtual time"
                    + " passing, or has more than N messages in flight. Default: ${DEFAULT-VALUE}.")
    private int stepBudget;

    @Option(
            names = "--invariants",
            paramLabel = "CLASS",
            description = "A class whose static method invariants() returns Invariants of the --service, which are"
                    + " checked after every step. Those of the service's own class need no flag.")
    private List<String> invariants = new ArrayList<>();

    @Option(
            names = "--allow",
            paramLabel = "CODE",
            split = ",",
            description = "The codes of findings that the nodes cause on purpose, such as request-unanswered. They are"
                    + " reported, but do not make a run invalid.")
    private List<String> allowedCodes = new ArrayList<>();

    @Option(
            names = "--forbid",
            paramLabel = "CODE",
            split = ",",
            description =
                    "The codes of findings that make a run invalid, although they are usually only reported, such as"
                            + " replicas-not-compared or direct-io.")
    private List<String> forbiddenCodes = new ArrayList<>();

    SimulateCommand(Console console, Path store, List<String> nodeArguments) {
        super(console, store);
        this.nodeArguments = nodeArguments;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        return conclude(sweep().validity());
    }

    /** Runs the seeds, and prints the report up to its verdict. */
    Score sweep() throws IOException, InterruptedException {
        var length = sweeping.length();
        if (repeatEvery < 0) {
            throw new UsageError("--repeat-every must be 0 or more, but was " + repeatEvery);
        }
        long first = flags.seed().orElse(1L);
        var nodes = load();
        // Reject invalid flags before the sweep starts.
        var unusedSettings = settings(nodes, first);
        var unusedBudget = shrinking.budget(console);
        var sweep = new Sweep<ScriptRunner.Outcome>(
                (seed, purpose) -> subject(settings(nodes, seed), nodes)
                        .runSeed(purpose != Sweep.Purpose.SINGLE, new RunObserver() {}),
                index -> first + index,
                length,
                repeatEvery);
        sweep.reportProgress(console.progressEveryNanos(), console::progress);
        var summary = new SweepVerdict(findingRules());
        var invalid = sweep.runInParallel(
                cores,
                seed -> summary.add(seed, seed.trial().simulated(), seed.trial().results()));
        invalid.flatMap(seed -> seed.trial().run().wrongCall()).ifPresent(problem -> {
            throw new UsageError(problem);
        });
        invalid.map(seed -> seed.trial().simulated().observations().findingLines(false))
                .orElseGet(summary::findingLines)
                .forEach(finding -> console.note("Warning: " + finding));
        return invalid.isPresent()
                ? console.withProgress(() -> failed(nodes, invalid.get(), sweep.passed()))
                : sumUp(nodes, sweep, summary, first);
    }

    /**
     * Loads the nodes' program. Their logs get virtual times, so the logger's own time and thread are turned off. That
     * must come first: loading creates a node, and the first logger fixes the format.
     */
    private ProgramToSimulate load() {
        var properties = System.getProperties();
        properties.putIfAbsent("org.slf4j.simpleLogger.showDateTime", "false");
        properties.putIfAbsent("org.slf4j.simpleLogger.showThreadName", "false");
        properties.putIfAbsent("org.slf4j.simpleLogger.showShortLogName", "true");
        FlagParsers.atLeastOne("--step-budget", stepBudget);
        var nodes = ProgramToSimulate.of(flags, service, nodeArguments);
        return new ProgramToSimulate(
                nodes.name(),
                nodes.program()
                        .withStepBudget(stepBudget)
                        .withInvariants(service.invariants(invariants))
                        .withFindingRules(findingRules()));
    }

    private FindingRules findingRules() {
        var known = Stream.<ProblemCode>concat(
                        Stream.of(SimulationProblem.values()), Stream.of(ServiceProblem.values()))
                .map(ProblemCode::id)
                .toList();
        Stream.concat(allowedCodes.stream(), forbiddenCodes.stream())
                .filter(code -> !known.contains(code))
                .findFirst()
                .ifPresent(code -> {
                    throw FlagParsers.unknown("code in --allow or --forbid", code, known);
                });
        return FindingRules.DEFAULT.allowing(allowedCodes).forbidding(forbiddenCodes);
    }

    private TestSettings settings(ProgramToSimulate nodes, long seed) {
        return flags.simulated(nodes.name(), service, seed, !skipsVariation);
    }

    /** Returns whether seeds are repeated in a second JVM. The example nodes are known to be deterministic. */
    private boolean usesSecondJvm() {
        return repeatEvery > 0 && !skipsSecondJvm && service.isGiven();
    }

    private Optional<String> differenceInSecondJvm(ProgramToSimulate nodes, long first, int count)
            throws InterruptedException {
        return SecondJvmCheck.problem(arguments(settings(nodes, first)), count, transcribe(nodes, first, count));
    }

    /** Returns the transcripts of all seeds that the flags select. */
    List<String> transcribe() {
        return transcribe(load(), flags.seed().orElse(1L), sweeping.length().minSeeds());
    }

    private List<String> transcribe(ProgramToSimulate nodes, long first, int count) {
        return LongStream.range(first, first + count)
                .mapToObj(seed -> settings(nodes, seed)
                        .subject(nodes.program())
                        .transcribe()
                        .transcript()
                        .orElseThrow()
                        .lines())
                .flatMap(List::stream)
                .toList();
    }

    private ScriptRunner subject(TestSettings settings, ProgramToSimulate nodes) {
        var runner = new TestRunner(store, console);
        return settings.subject(nodes.program())
                .onExit(aborted -> runner.exited(settings, arguments(settings), nodes.program(), aborted));
    }

    /** Reports a sweep in which no single seed was invalid. */
    private Score sumUp(ProgramToSimulate nodes, Sweep<?> sweep, SweepVerdict summary, long first)
            throws IOException, InterruptedException {
        long wallNanos = sweep.elapsedNanos();
        if (usesSecondJvm()) {
            summary.addSecondJvm(differenceInSecondJvm(nodes, first, Math.min(sweep.passed(), SecondJvm.SEEDS)));
        }
        if (summary.validity() != Validity.VALID) {
            summary.sentences().forEach(console::print);
            console.print("");
        }
        console.print(summary.speed(wallNanos, cores));
        console.print("");
        summary.lines().forEach(console::print);
        var example = summary.failingSeed();
        if (example.isPresent()) {
            var settings = settings(nodes, example.getAsLong());
            var report = withPage(record(settings, nodes, Optional.empty()), settings, nodes, Optional.empty());
            console.print("");
            console.print("In seed " + example.getAsLong() + ":");
            report.results().sentences().forEach(console::print);
            console.print("See " + report.folder().resolve(RunReport.INDEX));
            printReplay("Run it again:", report.folder());
            console.print("");
        } else if (sweeping.length().maxSeeds() == 1) { // whoever asks for a single seed wants to look at it
            var report = record(settings(nodes, first), nodes, Optional.empty());
            console.print("See " + report.folder().resolve(RunReport.INDEX));
        }
        return new Score(summary.validity(), summary::worst);
    }

    /** Runs a failing seed again with full recording, reports it, and shrinks it. */
    private Score failed(ProgramToSimulate nodes, Sweep.Seed<ScriptRunner.Outcome> seed, int before)
            throws IOException, InterruptedException {
        var settings = settings(nodes, seed.number());
        var runner = new TestRunner(store, console);
        var folder = runner.newFolder(settings);
        noteVerdict("seed " + seed.number(), seed.trial());
        console.note("storing it in " + folder.path());
        console.working("storing " + seed.trial().script().describeSize());
        var report = runner.simulate(settings, arguments(settings), nodes.program(), Optional.empty(), folder);
        boolean isSame = report.results().map().equals(seed.trial().results().map());
        var shrunk = Optional.<TestRunner.Report>empty();
        var budget = shrinking.budget(console);
        if (isSame && !skipsShrinking) {
            console.progress("shrinking the failure of seed " + seed.number());
            shrunk = shrink(report.folder().path(), settings, nodes, Optional.empty(), seed.trial(), budget);
        }
        shrunk.map(it -> Story.briefly(it.run(), it.results()))
                .orElse(seed.trial().results().sentences())
                .forEach(console::print);
        console.print("");
        console.print("Seed " + seed.number() + " failed"
                + (before == 0 ? "" : "; the " + Phrases.count(before, "seed") + " before it passed") + ". See "
                + report.folder().resolve(RunReport.INDEX));
        console.print(settings.describeWorld());
        if (!isSame) {
            console.print(SweepVerdict.notDeterministic(seed.number()));
            var subject = subject(settings, nodes);
            Sweep.difference(subject.transcribe(), subject.transcribe())
                    .ifPresent(text -> console.print("The first difference: " + text));
        } else if (usesSecondJvm()) {
            console.working("repeating the seed in a second JVM");
            differenceInSecondJvm(nodes, seed.number(), 1).ifPresent(console::print);
        }
        console.print("");
        if (shrunk.isPresent()) {
            printShrunk(shrunk.get());
            printReplay("Run the whole seed again:", report.folder());
        } else {
            withPage(report, settings, nodes, Optional.empty()).steps().forEach(console::print);
            if (budget.isSpent()) {
                stoppedAtLimit(folder.path()).forEach(console::print);
            }
            printReplay("Run it again:", report.folder());
        }
        console.print("");
        return Score.of(seed.trial().results());
    }

    /** Shows the verdict at once, because the report may take a while. */
    private void noteVerdict(String run, ScriptRunner.Outcome failed) {
        console.note(run + " fails: "
                + failed.results().sentences().getFirst().lines().findFirst().orElse(""));
    }

    private static List<String> stoppedAtLimit(Path folder) {
        return List.of(
                "Shrinking was stopped at its limit, so a smaller run may exist. To continue:",
                "maelstrom shrink " + ReplayCommand.quoted(folder));
    }

    private void printShrunk(TestRunner.Report shrunk) {
        shrunk.steps().forEach(console::print);
        printReplay("Run the shrunk version again:", shrunk.folder());
    }

    private TestRunner.Report withPage(
            TestRunner.Report report, TestSettings settings, ProgramToSimulate nodes, Optional<Script> script)
            throws IOException {
        console.progress("recording the steps that lead to the failure");
        return new TestRunner(store, console).withPage(report, settings, subject(settings, nodes), script, 0);
    }

    private void printReplay(String heading, StoreFolder folder) {
        console.print(heading);
        console.print("maelstrom replay " + ReplayCommand.quoted(folder.path()));
    }

    private TestRunner.Report record(TestSettings settings, ProgramToSimulate nodes, Optional<Script> script)
            throws IOException {
        var runner = new TestRunner(store, console);
        return runner.simulate(settings, arguments(settings), nodes.program(), script, runner.newFolder(settings));
    }

    private RunArguments arguments(TestSettings settings) {
        var parsed = Objects.requireNonNull(spec).commandLine().getParseResult();
        return ReplayFlagsCodec.of(parsed, settings.plan().random().seed(), nodeArguments);
    }

    /**
     * Shrinks a failing run, and stores the result with its page in the run's folder.
     *
     * @param script the steps of the run, or empty if they follow from its seed
     * @return the shrunk run, or empty if the failure was not reproduced within the budget
     */
    private Optional<TestRunner.Report> shrink(
            Path folder,
            TestSettings settings,
            ProgramToSimulate nodes,
            Optional<Script> script,
            ScriptRunner.Outcome before,
            ShrinkBudget budget)
            throws IOException {
        var shrunk = subject(settings, nodes)
                .failed(script, before)
                .shrink(script(folder.resolve(RunReport.SHRUNK)), budget);
        if (shrunk.isEmpty()) {
            return Optional.empty();
        }
        var smallest = Optional.of(shrunk.get().trial().script());
        var heading = smallest.get().describeShrinking(before.script());
        console.progress("storing the shrunk run: " + smallest.get().describeSize());
        var inner = new StoreFolder(Files.createDirectories(folder.resolve(RunReport.SHRUNK)));
        Files.createDirectories(inner.resolve(StoreFolder.LOGS));
        var runner = new TestRunner(store, console);
        var report = runner.simulate(settings, arguments(settings), nodes.program(), smallest, inner);
        if (report.failure().isPresent()) {
            runner.explain(
                    new StoreFolder(folder),
                    script.map(given -> settings.following(given, nodes.program()))
                            .orElse(settings),
                    before,
                    report.failure().get().shrunk(heading));
        }
        var lines = new ArrayList<>(List.of(heading + ":"));
        lines.addAll(withPage(report, settings, nodes, smallest).steps());
        if (budget.isSpent()) {
            lines.addAll(stoppedAtLimit(folder));
        }
        return Optional.of(report.with(lines));
    }

    /** Shrinks the stored run in {@code folder} and returns the exit code. */
    int shrink(Path folder, ShrinkFlags limit) throws IOException {
        var nodes = load();
        var settings = settings(nodes, flags.seed().orElse(0L));
        var unusedBudget = limit.budget(console); // rejects an invalid flag before the run
        var script = script(folder);
        console.progress("repeating the run in " + folder);
        var before = subject(settings, nodes).run(script);
        if (before.hasFailed()) {
            noteVerdict("the run", before);
        }
        console.working("shrinking " + before.script().describeSize());
        var budget = limit.budget(console);
        var report = shrink(folder, settings, nodes, script, before, budget);
        if (report.isEmpty() && budget.isSpent()) {
            before.results().sentences().forEach(console::print);
            console.print("");
            stoppedAtLimit(folder).forEach(console::print);
            return conclude(before.results().validity());
        }
        if (report.isEmpty()) {
            console.print("This run cannot be shrunk: its history is not invalid, or the failure is not reproducible.");
            return ExitCode.UNKNOWN;
        }
        Story.briefly(report.get().run(), report.get().results()).forEach(console::print);
        console.print("");
        printShrunk(report.get());
        console.print("");
        return conclude(report.get().results().validity());
    }

    /** Returns the settings needed to check a stored history. */
    TestSettings settingsForAnalysis() {
        return flags.simulated("", service, flags.seed().orElse(0L), !skipsVariation);
    }

    /** Repeats a stored run from its script if the folder has one, and otherwise from its seed. */
    TestRunner.Report replay(LogFlags logging, Path folder, int stopAt) throws IOException {
        var script = script(folder);
        long seed = flags.seed().orElse(0L);
        var nodes = load();
        try {
            var settings = settings(nodes, seed).with(logging);
            return new TestRunner(store, console)
                    .withPage(record(settings, nodes, script), settings, subject(settings, nodes), script, stopAt);
        } catch (IllegalArgumentException e) {
            if (script.isEmpty()) {
                throw e;
            }
            throw new UsageError("the run cannot follow its script: " + e.getMessage());
        }
    }

    /** Reads the script in a run's folder. Returns empty if the run follows from its seed. */
    private static Optional<Script> script(Path folder) throws IOException {
        var file = folder.resolve(ScriptFile.NAME);
        if (!Files.exists(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(ScriptFile.read(Files.readString(file)));
        } catch (IllegalArgumentException e) {
            throw new UsageError(file + " is not a valid run script: " + e.getMessage());
        }
    }
}
