package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.Validity;
import dev.gyre.maelstrom.process.DefaultSeedSource;
import dev.gyre.net.NetSettings;
import dev.gyre.workloads.text.Phrases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code maelstrom test}: runs a workload against node processes and checks the clients' history. */
@Command(
        name = "test",
        description =
                "Starts a cluster of node processes, runs a workload against it, and checks the results. Select an"
                        + " executable or a jar with --bin, a Gyre service class with --service, or a system of roles with --application.",
        footer = {
            "",
            "Results, history, messages, logs and charts are written to store/<workload>/<time>."
                    + " store/latest links to the most recent run.",
            "",
            "Exit codes: 0 valid; 1 invalid (also if a node exited, or wrote a line that is not a"
                    + " message); 2 unknown (also if a node did not answer init within --init-limit); 254 invalid"
                    + " arguments; 255 internal error.",
            "",
            "Example: maelstrom test -w broadcast --bin ./broadcast --node-count 5 --time-limit 10 --rate 10 --nemesis"
                    + " partition"
        })
final class TestCommand extends Subcommand {
    private final List<String> binaryArguments;

    @Spec
    private @Nullable CommandSpec spec;

    @Mixin
    private final TestFlags flags = new TestFlags();

    @Mixin
    private final UserNodeClassFlags service = new UserNodeClassFlags();

    @Mixin
    private final TransportFlag transport = new TransportFlag();

    @Option(
            names = "--connect",
            paramLabel = "ID=HOST:PORT,...",
            description = "Test gyre-net nodes that are already running, instead of starting nodes with --bin."
                    + " They must not have any data yet. The only fault available is rescale.")
    private @Nullable String connect;

    @Parameters(
            arity = "0..*",
            paramLabel = "ARGUMENT",
            description = "Arguments for each node. Put arguments that start with a hyphen last, after --.")
    private List<String> positionalArguments = new ArrayList<>();

    TestCommand(Console console, Path store, List<String> binaryArguments) {
        super(console, store);
        this.binaryArguments = binaryArguments;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        long seed = flags.seed().orElseGet(DefaultSeedSource::seed);
        check();
        if (!positionalArguments.isEmpty()) {
            console.note("each node is started with the arguments " + String.join(" ", nodeArguments()));
        }
        var validity = Validity.VALID;
        for (int i = 0; i < flags.testCount() && validity == Validity.VALID; i++) {
            if (flags.testCount() > 1) {
                console.note("run " + (i + 1) + " of " + flags.testCount());
            }
            var report = runOnce(seed + i);
            console.print(ResultsFormatter.text(report.results(), report.steps()));
            validity = report.results().validity();
        }
        return ExitCode.of(validity);
    }

    private List<String> nodeArguments() {
        return Stream.concat(positionalArguments.stream(), binaryArguments.stream())
                .toList();
    }

    /**
     * Validates the flags before anything is started.
     *
     * @throws UsageError if they are invalid
     */
    void check() {
        settings(0);
    }

    private TestSettings settings(long seed) {
        return flags.settings(service, nodeArguments(), seed, placement());
    }

    private NodeConnectionMode placement() {
        if (connect == null) {
            return transport.placement(service.isApplication());
        }
        try {
            return new NodeConnectionMode.External(
                    NetSettings.of("workbench").withPeers(connect).peers());
        } catch (IllegalArgumentException e) {
            throw new UsageError("--connect: " + e.getMessage());
        }
    }

    /** Returns the settings needed to check a stored history. */
    TestSettings settingsForAnalysis() {
        return flags.settingsForAnalysis(service);
    }

    /** Runs the test once with the given seed. */
    TestRunner.Report runOnce(long seed) throws IOException, InterruptedException {
        return run(settings(seed), seed);
    }

    /** Repeats a stored test with the seed in its flags. */
    TestRunner.Report replay(LogFlags logging) throws IOException, InterruptedException {
        long seed = flags.seed().orElse(0L);
        return run(settings(seed).with(logging), seed);
    }

    private TestRunner.Report run(TestSettings settings, long seed) throws IOException, InterruptedException {
        int nodes = settings.plan().layout().nodes().size();
        console.note(settings.workload() + " on " + Phrases.count(nodes, "node") + ", --seed " + seed);
        var arguments =
                ReplayFlagsCodec.of(Objects.requireNonNull(spec).commandLine().getParseResult(), seed, nodeArguments());
        var report = new TestRunner(store, console).test(settings, arguments, placement());
        report.run().wrongCall().ifPresent(problem -> {
            throw new UsageError(problem);
        });
        console.note("see " + report.folder().resolve("index.html"));
        return report;
    }
}
