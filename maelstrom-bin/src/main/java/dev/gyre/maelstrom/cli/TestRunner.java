package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.explain.ConsoleReport;
import dev.gyre.core.explain.Explanation;
import dev.gyre.core.explain.FailurePage;
import dev.gyre.core.explain.Recorder;
import dev.gyre.core.explain.Reporting;
import dev.gyre.core.explain.Rerun;
import dev.gyre.core.search.Program;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.maelstrom.process.ExternalClusterHost;
import dev.gyre.maelstrom.process.ProcessClusterHost;
import dev.gyre.maelstrom.process.ProcessDriver;
import dev.gyre.maelstrom.process.ProcessSpec;
import dev.gyre.maelstrom.process.ServerNetwork;
import dev.gyre.maelstrom.report.FailureView;
import dev.gyre.maelstrom.report.RunReport;
import dev.gyre.maelstrom.store.JournalExplainer;
import dev.gyre.maelstrom.store.RunArguments;
import dev.gyre.maelstrom.store.RunFiles;
import dev.gyre.maelstrom.store.StoreFolder;
import dev.gyre.workloads.engine.BuiltInServices;
import dev.gyre.workloads.engine.ClusterHost;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.engine.NodeEvent;
import dev.gyre.workloads.engine.Run;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.engine.Script;
import dev.gyre.workloads.journal.JournalEntry;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.result.Story;
import dev.gyre.workloads.shrink.ScriptFile;
import dev.gyre.workloads.shrink.ScriptRunner;
import dev.gyre.workloads.spec.WorkloadSpec;
import dev.gyre.workloads.spec.Workloads;
import dev.gyre.workloads.text.Phrases;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;

/** Runs one test, real or simulated, checks its history, and writes its files. */
record TestRunner(Path store, Console console) {
    /**
     * The results of a test, the folder that holds its files, and the explanation of its verdict unless it is valid.
     *
     * @param outcome the run as a simulation, with these results, unless it had processes
     * @param steps the lines that show the steps to the failure and name its page, once it has been explained
     */
    record Report(
            RunResult<?, ?> run,
            Results results,
            StoreFolder folder,
            Optional<FailureView> failure,
            Optional<ScriptRunner.Outcome> outcome,
            List<String> steps) {
        Report with(List<String> lines) {
            return new Report(run, results, folder, failure, outcome, lines);
        }
    }

    StoreFolder newFolder(TestSettings settings) {
        return Subcommand.newRunFolder(store, settings.workload());
    }

    /**
     * Runs a test with real processes, in a new folder.
     *
     * @param arguments the arguments to store for a replay
     */
    Report test(TestSettings settings, RunArguments arguments, NodeConnectionMode placement)
            throws IOException, InterruptedException {
        var folder = newFolder(settings);
        var workload = Workloads.create(settings.workload(), settings.options()).orElseThrow();
        try (var files = open(folder, settings, arguments)) {
            var run = execute(
                    settings, placement, workload, folder, new Observer(console, files, settings.logging(), true));
            return withPage(
                    write(files, folder, settings, run, Results.of(run, settings.availability()), Optional.empty()),
                    settings);
        }
    }

    /**
     * Runs a simulation. The run of a seed is judged like one with processes. A script may be too short to contain a
     * success of each kind of operation, so that is not required of it.
     *
     * @param script the steps to run, or empty to derive them from the seed
     */
    Report simulate(
            TestSettings whole,
            RunArguments arguments,
            Program<?, ?> program,
            Optional<Script> script,
            StoreFolder folder)
            throws IOException {
        var settings = script.map(given -> whole.following(given, program)).orElse(whole);
        try (var files = open(folder, settings, arguments)) {
            if (script.isPresent()) {
                Files.writeString(folder.resolve(ScriptFile.NAME), ScriptFile.write(script.get()));
            }
            var outcome = whole.subject(program)
                    .onExit(aborted -> exited(
                            () -> {
                                try (files) {
                                    return write(
                                            files,
                                            folder,
                                            settings,
                                            aborted.run(),
                                            aborted.results(),
                                            Optional.of(aborted));
                                }
                            },
                            settings,
                            aborted))
                    .run(script, new Observer(console, files, settings.logging(), false));
            var results = script.isPresent() ? outcome.results() : Results.of(outcome.run(), settings.availability());
            return write(files, folder, settings, outcome.run(), results, Optional.of(outcome));
        }
    }

    /**
     * Stores and reports a run that was not being recorded when one of its nodes called {@code System.exit}, and
     * returns the exit code. The run cannot be repeated in this JVM, so it is stored with its script but without its
     * messages and logs.
     */
    int exited(TestSettings whole, RunArguments arguments, Program<?, ?> program, ScriptRunner.Outcome aborted) {
        var settings = whole.following(aborted.script(), program);
        return exited(
                () -> {
                    var folder = newFolder(settings);
                    Files.writeString(folder.resolve(ScriptFile.NAME), ScriptFile.write(aborted.script()));
                    try (var files = open(folder, settings, arguments)) {
                        return write(files, folder, settings, aborted.run(), aborted.results(), Optional.of(aborted));
                    }
                },
                settings,
                aborted);
    }

    /** Writes the files of a run. */
    private interface Storing {
        Report store() throws IOException;
    }

    private int exited(Storing storing, TestSettings settings, ScriptRunner.Outcome aborted) {
        aborted.results().sentences().forEach(console::print);
        console.print("");
        console.print("Seed " + settings.plan().random().seed() + " failed. The nodes share the workbench's JVM, so"
                + " this ends the command, and the run is not shrunk.");
        try {
            var folder = withPage(storing.store(), settings).folder();
            console.print("See " + folder.resolve(RunReport.INDEX));
            console.print("Run it again, with its messages and logs:");
            console.print("maelstrom replay " + ReplayCommand.quoted(folder.path()));
        } catch (IOException e) {
            console.note("maelstrom: the run could not be stored: " + e);
        }
        console.print("");
        console.print(ResultsFormatter.BAD);
        return ExitCode.INVALID;
    }

    /** Writes the page of a run from its journal, unless the run is valid. */
    private static Report withPage(Report report, TestSettings settings) throws IOException {
        if (report.failure.isEmpty()) {
            return report;
        }
        var journal = report.folder.resolve(RunReport.JOURNAL);
        return publish(report, settings, JournalExplainer.explain(journal, report.run, report.results), false);
    }

    /**
     * Records a stored simulation once more, and writes its page unless it is valid.
     *
     * @param step the step at which a debugger can stop, or zero
     */
    Report withPage(Report report, TestSettings settings, ScriptRunner runner, Optional<Script> script, int step)
            throws IOException {
        var run = runner.failed(script, report.outcome.orElseThrow());
        if (report.failure.isEmpty()) {
            if (step == 0) {
                return report;
            }
            var recorder = new Recorder().stopAt(step);
            run.fails(Rerun.recorded(recorder));
            requireStop(recorder);
            return report.with(List.of(recorder.describeStop()));
        }
        var explanation = Reporting.ofProperties()
                .withPages(report.folder.path())
                .withStep(step)
                .explain(run, reached -> {
                    console.progress("recording step " + reached);
                    console.working("recording and analyzing the steps");
                });
        explanation.map(Explanation::recorder).ifPresent(TestRunner::requireStop);
        return explanation.isPresent()
                ? publish(report, settings, explanation.get(), true)
                : withPage(report, settings);
    }

    private static void requireStop(Recorder recorder) {
        if (recorder.hasMissedStop()) {
            throw new UsageError("--stop-at: " + recorder.describeStop());
        }
    }

    private static Report publish(Report report, TestSettings settings, Explanation explanation, boolean canStop) {
        var replay =
                "maelstrom replay " + ReplayCommand.quoted(report.folder.path().toAbsolutePath());
        var page = new FailurePage(
                settings.workload() + ", seed " + settings.plan().random().seed(),
                String.join("\n", Story.briefly(report.run, report.results)),
                replay,
                canStop ? replay + " --stop-at " : "");
        var lines = new ArrayList<>(ConsoleReport.lines(explanation));
        lines.add("");
        lines.add(page.publish(explanation, report.folder.resolve(RunReport.FAILURE)));
        return report.with(lines);
    }

    /** Makes the main page of a stored run open with the explanation of its shrunk version. */
    void explain(StoreFolder folder, TestSettings settings, ScriptRunner.Outcome original, FailureView shrunk)
            throws IOException {
        RunFiles.explainAnew(folder, original.run(), original.results(), title(settings), describe(settings), shrunk);
    }

    private static RunFiles open(StoreFolder folder, TestSettings settings, RunArguments arguments) throws IOException {
        arguments.write(folder);
        return new RunFiles(folder, ZonedDateTime.now(ZoneId.systemDefault()), settings.logging().loggingJson);
    }

    private static Report write(
            RunFiles files,
            StoreFolder folder,
            TestSettings settings,
            RunResult<?, ?> run,
            Results results,
            Optional<ScriptRunner.Outcome> simulated)
            throws IOException {
        var failure = files.write(run, results, title(settings), describe(settings), simulated.isPresent());
        files.note(ResultsFormatter.text(results));
        var judged = simulated.map(it -> new ScriptRunner.Outcome(it.simulated(), results));
        return new Report(run, results, folder, failure, judged, List.of());
    }

    private static String title(TestSettings settings) {
        var plan = settings.plan();
        return settings.workload() + ", " + Phrases.count(plan.layout().nodes().size(), "node") + ", seed "
                + plan.random().seed();
    }

    /** Returns the specification of the node processes. As under Maelstrom, they run in the temporary folder. */
    static ProcessSpec processSpec(List<String> command, StoreFolder folder, Optional<Consumer<String>> logLines) {
        var directory = Path.of(System.getProperty("java.io.tmpdir"));
        var data = folder.resolve(StoreFolder.DATA).toAbsolutePath();
        return new ProcessSpec(command, directory, folder.resolve(StoreFolder.LOGS), data, logLines);
    }

    private <I, O> RunResult<I, O> execute(
            TestSettings settings,
            NodeConnectionMode placement,
            WorkloadSpec<I, O> workload,
            StoreFolder folder,
            RunObserver observer)
            throws IOException, InterruptedException {
        BuiltInServices.warmUp();
        if (placement instanceof NodeConnectionMode.External(var places)) {
            try (var host = new ExternalClusterHost(places)) {
                return drive(settings, workload, host, host.events(), observer);
            }
        }
        ClassCachePreparer.prepare(settings.command());
        var spec = processSpec(
                settings.command(),
                folder,
                settings.logging().logStderr ? Optional.of(console::note) : Optional.empty());
        var plan = settings.plan();
        boolean isNetwork = placement instanceof NodeConnectionMode.OnSockets;
        try (var network = isNetwork ? new ServerNetwork(plan.layout(), plan.latency()) : null;
                var host = new ProcessClusterHost(spec, Optional.ofNullable(network))) {
            var result = drive(settings, workload, host, host.events(), observer);
            if (settings.leavesNodes()) {
                host.leave().forEach((node, pid) -> console.note(node + " is still running as process " + pid));
            }
            return result;
        }
    }

    private <I, O> RunResult<I, O> drive(
            TestSettings settings,
            WorkloadSpec<I, O> workload,
            ClusterHost host,
            BlockingQueue<NodeEvent> events,
            RunObserver observer)
            throws InterruptedException {
        var timeline = new Timeline();
        var run = new Run<>(settings.plan(), workload, timeline, host, observer);
        var driver = new ProcessDriver(events, timeline, console.progressEveryNanos());
        run.start();
        driver.drive(run::isDone, run::accept, () -> console.progress(run.progress()));
        return run.result();
    }

    private static SequencedMap<String, Object> describe(TestSettings settings) {
        var plan = settings.plan();
        var map = new LinkedHashMap<String, Object>();
        map.put("workload", settings.workload());
        map.put("command", settings.command());
        map.put("seed", plan.random().seed());
        map.put("nodes", plan.layout().nodes());
        map.put("workers", plan.load().workers());
        map.put("rate", plan.load().ratePerSecond());
        map.put("time-limit-nanos", plan.load().timeLimitNanos());
        map.put("final-wait-nanos", plan.load().finalWaitNanos());
        map.put("latency-nanos", plan.latency().meanNanos());
        map.put("latency-dist", plan.latency().distribution().name());
        map.put("nemesis", plan.faults().names());
        map.put("nemesis-interval-nanos", plan.faults().intervalNanos());
        map.put("recovery-limit-nanos", plan.conditions().recoveryLimit().toNanos());
        map.put("encodes-messages", plan.conditions().encodesMessages());
        map.put("topology", settings.options().topology().label());
        map.put(
                "consistency-models",
                settings.options().models().stream()
                        .map(ConsistencyModel::label)
                        .toList());
        map.put("max-txn-length", settings.options().keys().txnLengthMax());
        map.put("key-count", settings.options().keys().count());
        map.put("max-writes-per-key", settings.options().keys().writesMax());
        settings.availability().ifPresent(it -> map.put("availability", it.okFractionMin()));
        return map;
    }

    /** Stores the events of a run. Its notes also go to the console if it runs in real time. */
    private record Observer(Console console, RunFiles files, LogFlags logging, boolean isLive) implements RunObserver {
        @Override
        public boolean wantsMessages() {
            return true;
        }

        @Override
        public void message(JournalEntry entry) {
            files.message(entry);
            boolean sent = entry instanceof JournalEntry.Sent;
            if (sent ? logging.logNetSend : logging.logNetRecv) {
                String verb = switch (entry) {
                    case JournalEntry.Sent any -> "send";
                    case JournalEntry.Received any -> "recv";
                    case JournalEntry.Dropped dropped -> "drop (" + dropped.reason() + ")";
                };
                console.note(verb + " " + entry.messageId() + " " + entry.src() + " -> " + entry.dest() + " "
                        + entry.body());
            }
        }

        @Override
        public void event(HistoryEvent event) {
            files.event(event);
        }

        @Override
        public void log(long atNanos, String node, String line) {
            files.log(atNanos, node, line);
            if (logging.logStderr) {
                console.note(node + " " + Phrases.seconds(atNanos, 6) + " " + line);
            }
        }

        @Override
        public void note(String line) {
            if (isLive || logging.logStderr) {
                console.note(line);
            }
            files.note(line);
        }
    }
}
