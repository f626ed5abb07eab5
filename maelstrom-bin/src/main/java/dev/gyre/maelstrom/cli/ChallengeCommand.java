package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.Validity;
import dev.gyre.maelstrom.process.DefaultSeedSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code maelstrom challenge}: runs the commands of the Fly.io challenges and scores them. */
@Command(
        name = "challenge",
        description = "Runs and scores the Fly.io distributed systems challenges, including the message and"
                + " latency targets that Maelstrom itself does not check.",
        footer = {
            "",
            "Exit codes: 0 passed; 1 failed; 2 unknown; 254 invalid arguments; 255 internal error.",
            "",
            "Example: maelstrom challenge 3d --service app.BroadcastNode --class-path target/classes --simulate"
        })
final class ChallengeCommand extends Subcommand {
    /** The property in which the launcher passes the folder of the executables. */
    private static final String HOME = "gyre.home";

    /** The default is small because a run of a challenge has up to 30,000 operations. */
    private static final int DEFAULT_SEEDS = 3;

    private final List<String> binaryArguments;

    @Parameters(arity = "1..*", paramLabel = "ID", description = "1, 2, 3a to 3e, 4, 5a to 5c, 6a to 6c, or all.")
    private List<String> ids = new ArrayList<>();

    @Option(
            names = "--bin",
            paramLabel = "FILE",
            description =
                    "The node executable or, with --simulate, the name of an example node. Default: the example node for the challenge.")
    private @Nullable Path bin;

    @Mixin
    private final UserNodeClassFlags service = new UserNodeClassFlags();

    @Option(
            names = "--simulate",
            description =
                    "Run the tests in virtual time, as maelstrom simulate --no-variation does, so that the figures"
                            + " do not depend on the load of this machine.")
    private boolean simulates;

    @Option(
            names = "--seeds",
            paramLabel = "N",
            description = "With --simulate, the number of seeds for each test. The worst is scored. Default: "
                    + DEFAULT_SEEDS + ".")
    private @Nullable Integer seeds;

    @Option(
            names = "--seed",
            paramLabel = "NUMBER",
            description = "The seed, as for maelstrom test. Default: random, or 1 with --simulate.")
    private @Nullable Long seed;

    @Option(
            names = "--init-limit",
            paramLabel = "SECONDS",
            description = "How long a node may take to answer init, as for maelstrom test.")
    private @Nullable Double initLimit;

    ChallengeCommand(Console console, Path store, List<String> binaryArguments) {
        super(console, store);
        this.binaryArguments = binaryArguments;
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        service.checkAgainst(bin != null);
        if (seeds != null && !simulates) {
            throw new UsageError("--seeds applies only to a simulation; add --simulate, or remove it");
        }
        var validity = Validity.VALID;
        for (var challenge : challenges()) {
            validity = validity.and(run(challenge));
        }
        return ExitCode.of(validity);
    }

    private List<Challenge> challenges() {
        if (ids.equals(List.of("all"))) {
            return Challenge.ALL;
        }
        return ids.stream()
                .map(id -> Challenge.of(id)
                        .orElseThrow(() -> new UsageError("unknown challenge \"" + id + "\"."
                                + SpellingSuggestions.didYouMean(id, Challenge.ids()) + " Valid values: "
                                + String.join(", ", Challenge.ids()) + ", all")))
                .toList();
    }

    private Validity run(Challenge challenge) throws IOException, InterruptedException {
        var score = new ScoreTable();
        for (var stage : challenge.stages()) {
            var arguments = new ArrayList<>(stage.arguments());
            arguments.addAll(nodeFlags(challenge));
            if (initLimit != null) {
                arguments.add("--init-limit=" + initLimit);
            }
            var heading = "challenge " + challenge.id() + ", " + stage.name();
            score.add(stage, simulates ? simulate(heading, arguments) : test(heading, arguments));
        }
        console.print("");
        console.print(score.toString());
        console.print("");
        console.print("Challenge " + challenge.id() + " (" + challenge.title() + "): "
                + switch (score.validity()) {
                    case VALID -> "passed";
                    case UNKNOWN -> "unknown";
                    case INVALID -> "failed";
                });
        return score.validity();
    }

    private Score test(String heading, List<String> arguments) throws IOException, InterruptedException {
        var test = new TestCommand(console, store, binaryArguments);
        new CommandLine(test).parseArgs(arguments.toArray(String[]::new));
        test.check();
        console.note(heading + ": maelstrom test " + String.join(" ", arguments));
        var results = test.runOnce(Optional.ofNullable(seed).orElseGet(DefaultSeedSource::seed))
                .results();
        if (results.validity() != Validity.VALID) {
            results.sentences().forEach(console::print);
        }
        return Score.of(results);
    }

    private Score simulate(String heading, List<String> ofTest) throws IOException, InterruptedException {
        var arguments = new ArrayList<>(ofTest);
        arguments.addAll(List.of("--no-variation", "--seeds=" + Objects.requireNonNullElse(seeds, DEFAULT_SEEDS)));
        if (seed != null) {
            arguments.add("--seed=" + seed);
        }
        var simulation = new SimulateCommand(console, store, binaryArguments);
        new CommandLine(simulation).parseArgs(arguments.toArray(String[]::new));
        console.note(heading + ": maelstrom simulate " + String.join(" ", arguments));
        return simulation.sweep();
    }

    private List<String> nodeFlags(Challenge challenge) {
        return service.isGiven()
                ? service.arguments()
                : List.of("--bin", binary(challenge).toString());
    }

    private Path binary(Challenge challenge) {
        if (bin != null) {
            return bin;
        }
        if (simulates) {
            return Path.of(challenge.node());
        }
        String home = System.getProperty(HOME);
        if (home == null) {
            throw new UsageError("--bin is missing; specify the node executable or a --service, or use the launcher"
                    + " maelstrom-bin/maelstrom, which finds the example nodes");
        }
        return Path.of(home, challenge.node());
    }
}
