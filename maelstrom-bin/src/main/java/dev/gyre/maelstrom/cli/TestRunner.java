package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.maelstrom.engine.BuiltInServices;
import dev.gyre.maelstrom.engine.HistoryEvent;
import dev.gyre.maelstrom.engine.NodeEvent;
import dev.gyre.maelstrom.engine.NodeHost;
import dev.gyre.maelstrom.engine.Run;
import dev.gyre.maelstrom.engine.RunObserver;
import dev.gyre.maelstrom.engine.RunResult;
import dev.gyre.maelstrom.journal.JournalEntry;
import dev.gyre.maelstrom.process.ExternalNodeHost;
import dev.gyre.maelstrom.process.ProcessDriver;
import dev.gyre.maelstrom.process.ProcessHost;
import dev.gyre.maelstrom.process.ProcessSpec;
import dev.gyre.maelstrom.process.ServerNetwork;
import dev.gyre.maelstrom.result.Results;
import dev.gyre.maelstrom.shrink.Script;
import dev.gyre.maelstrom.shrink.ScriptFile;
import dev.gyre.maelstrom.simulate.Program;
import dev.gyre.maelstrom.simulate.Simulator;
import dev.gyre.maelstrom.store.RunArguments;
import dev.gyre.maelstrom.store.RunFiles;
import dev.gyre.maelstrom.store.StoreFolder;
import dev.gyre.maelstrom.workload.Workload;
import dev.gyre.maelstrom.workload.Workloads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.concurrent.BlockingQueue;

/** Runs one test, with processes or simulated, writes its files, and judges it. */
final class TestRunner {
    /** The folder of a run that was made smaller, in that of the whole run. */
    private static final String SHRUNK = "shrunk";

    private final Path store;
    private final Console console;
    private final NodeConnectionMode placement;

    TestRunner(Path store, Console console) {
        this(store, console, new NodeConnectionMode.OnStreams());
    }

    /** @param placement of nodes that are not simulated */
    TestRunner(Path store, Console console, NodeConnectionMode placement) {
        this.store = store;
        this.console = console;
        this.placement = placement;
    }

    /** A test that was run, and where its files are. */
    record Report(Results results, StoreFolder folder) {}

    /**
     * Runs a test.
     *
     * @param arguments starts it again
     * @param program what nodes run in a simulation; nothing when they are processes
     */
    Report run(TestSettings settings, RunArguments arguments, Optional<Program<?, ?>> program)
            throws IOException, InterruptedException {
        return run(settings, arguments, program, Optional.empty());
    }

    /**
     * Runs a test.
     *
     * @param script in a simulation, what is run in place of what the seed gives
     */
    Report run(TestSettings settings, RunArguments arguments, Optional<Program<?, ?>> program, Optional<Script> script)
            throws IOException, InterruptedException {
        var begin = ZonedDateTime.now(ZoneId.systemDefault());
        var folder = StoreFolder.create(store, settings.workload(), begin);
        return run(settings, arguments, program, script, folder);
    }

    /** Runs a script, and writes its files into a folder within that of another run. */
    Report runWithin(Path folder, TestSettings settings, RunArguments arguments, Program<?, ?> program, Script script)
            throws IOException, InterruptedException {
        var inner = new StoreFolder(Files.createDirectories(folder.resolve(SHRUNK)));
        Files.createDirectories(inner.resolve(StoreFolder.LOGS));
        return run(settings, arguments, Optional.of(program), Optional.of(script), inner);
    }

    private Report run(
            TestSettings whole,
            RunArguments arguments,
            Optional<Program<?, ?>> program,
            Optional<Script> script,
            StoreFolder folder)
            throws IOException, InterruptedException {
        var settings = script.isPresent() ? whole.following(script.get(), program.orElseThrow()) : whole;
        var workload = Workloads.create(settings.workload(), settings.options()).orElseThrow();
        arguments.write(folder);
        if (script.isPresent()) {
            Files.writeString(folder.resolve(ScriptFile.NAME), ScriptFile.write(script.get()));
        }
        try (var files = new RunFiles(
                folder,
                ZonedDateTime.now(ZoneId.systemDefault()),
                settings.logging().json())) {
            var observer = new Observer(console, files, settings.logging());
            var run = program.isPresent()
                    ? Simulator.run(settings.plan(), script.map(Script::schedule), workload, program.get(), observer)
                            .result()
                    : execute(settings, workload, folder, observer);
            var results = program.isPresent()
                    ? Results.ofSweep(run, settings.availability())
                    : Results.of(run, settings.availability());
            files.write(run, results, title(settings), describe(settings));
            files.note(ReportPrinter.text(results));
            return new Report(results, folder);
        }
    }

    private <I, O> RunResult<I, O> execute(
            TestSettings settings, Workload<I, O> workload, StoreFolder folder, RunObserver observer)
            throws IOException, InterruptedException {
        BuiltInServices.warmUp();
        if (placement instanceof NodeConnectionMode.Elsewhere(var places)) {
            try (var host = new ExternalNodeHost(places)) {
                return drive(settings, workload, host, host.events(), observer);
            }
        }
        var spec = new ProcessSpec(
                settings.command(),
                TestSettings.nodeDirectory(),
                folder.resolve(StoreFolder.LOGS),
                folder.resolve(StoreFolder.DATA).toAbsolutePath(),
                settings.logging().nodeLogs() ? Optional.of(console::note) : Optional.empty());
        var plan = settings.plan();
        boolean isNetwork = placement instanceof NodeConnectionMode.OnSockets;
        try (var network = isNetwork ? new ServerNetwork(plan.nodes(), plan.latency()) : null;
                var host = new ProcessHost(spec, Optional.ofNullable(network))) {
            var result = drive(settings, workload, host, host.events(), observer);
            if (settings.leavesNodes()) {
                host.leave().forEach((node, pid) -> console.note(node + " is left to itself: process " + pid));
            }
            return result;
        }
    }

    private <I, O> RunResult<I, O> drive(
            TestSettings settings,
            Workload<I, O> workload,
            NodeHost host,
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

    private static String title(TestSettings settings) {
        int nodes = settings.plan().nodes().size();
        return settings.workload() + ", " + nodes + (nodes == 1 ? " node" : " nodes");
    }

    private static SequencedMap<String, Object> describe(TestSettings settings) {
        var plan = settings.plan();
        var map = new LinkedHashMap<String, Object>();
        map.put("workload", settings.workload());
        map.put("command", settings.command());
        map.put("seed", plan.random().seed());
        map.put("nodes", plan.nodes());
        map.put("workers", plan.load().workers());
        map.put("rate", plan.load().ratePerSecond());
        map.put("time-limit-nanos", plan.load().timeLimitNanos());
        map.put("final-wait-nanos", plan.load().finalWaitNanos());
        map.put("latency-nanos", plan.latency().meanNanos());
        map.put("latency-dist", plan.latency().distribution().name());
        map.put("nemesis", plan.faults().names());
        map.put("nemesis-interval-nanos", plan.faults().intervalNanos());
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

    private record Observer(Console console, RunFiles files, TestSettings.Logging logging) implements RunObserver {
        @Override
        public boolean wantsMessages() {
            return true;
        }

        @Override
        public void message(JournalEntry entry) {
            files.message(entry);
            boolean sent = entry instanceof JournalEntry.Sent;
            if (sent ? logging.sent() : logging.received()) {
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
        public void note(String line) {
            console.note(line);
            files.note(line);
        }
    }
}
