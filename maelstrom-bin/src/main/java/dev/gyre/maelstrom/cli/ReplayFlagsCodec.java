package dev.gyre.maelstrom.cli;

import dev.gyre.maelstrom.store.RunArguments;
import dev.gyre.workloads.shrink.ScriptFile;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/** Converts the flags of a command for storage in the run's folder, and back. */
final class ReplayFlagsCodec {
    /** Flags that control repetition or output. They are not stored, because they do not describe the run. */
    private static final Set<String> NOT_KEPT = new TreeSet<>(List.of(
            "--seed",
            "--seeds",
            "--budget",
            "--test-count",
            "--no-shrink",
            "--repeat-every",
            "--no-second-jvm",
            "--shrink-time",
            "--log-stderr",
            "--log-net-send",
            "--log-net-recv",
            "--logging-json",
            "--leave-db-running",
            "--ssh-private-key",
            "--strict-host-key-checking"));

    private ReplayFlagsCodec() {}

    /**
     * Returns the arguments that repeat one run.
     *
     * @param parsed the parsed command line
     * @param nodeArguments the arguments after {@code --}
     */
    static RunArguments of(ParseResult parsed, long seed, List<String> nodeArguments) {
        String command = parsed.commandSpec().name();
        var flags = new ArrayList<String>();
        for (var option : parsed.matchedOptionsSet()) {
            if (!NOT_KEPT.contains(option.longestName())) {
                if (option.arity().max() == 0) {
                    flags.add(option.longestName());
                    continue;
                }
                for (var value : option.originalStringValues()) {
                    flags.add(option.longestName());
                    flags.add(kept(command, option, value));
                }
            }
        }
        flags.add("--seed");
        flags.add(Long.toString(seed));
        return new RunArguments(command, flags, nodeArguments, Version.read());
    }

    /** Returns the value to store. Paths become absolute, because a replay may start in another folder. */
    private static String kept(String command, OptionSpec option, String value) {
        return switch (option.longestName()) {
            case "--bin" ->
                command.equals("test")
                        ? Path.of(value).toAbsolutePath().normalize().toString()
                        : value;
            case "--nodes-file" -> Path.of(value).toAbsolutePath().normalize().toString();
            case UserNodeClassFlags.CLASS_PATH ->
                UserClassPath.absolute(value).stream()
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator));
            default -> value;
        };
    }

    /**
     * Parses stored flags into {@code command} and returns it.
     *
     * @throws UsageError if the command rejects them
     */
    static <C> C parse(C command, RunArguments arguments, Path folder) {
        try {
            new CommandLine(command).parseArgs(arguments.flags().toArray(String[]::new));
            return command;
        } catch (ParameterException e) {
            throw new UsageError(
                    folder.resolve(RunArguments.FILE) + " contains flags that this version does not support: "
                            + e.getMessage() + "; run the original command again");
        }
    }

    /**
     * Returns the notice for repeating a run of another release. What a seed draws differs between releases, so a simulated run of another release can
     * be repeated only from its script, and then not exactly.
     *
     * @throws UsageError if it has no script
     */
    static Optional<String> releaseNotice(RunArguments arguments, Path folder) {
        if (arguments.release().equals(Version.read())) {
            return Optional.empty();
        }
        var stored = "Release " + arguments.release() + " stored this run, and this is " + Version.read() + ". ";
        if (!arguments.command().equals("simulate")) {
            return Optional.of(stored + "The seed may select other operations and faults now.");
        } else if (Files.exists(folder.resolve(ScriptFile.NAME))) {
            return Optional.of(stored + "The operations and faults are those of its script, but delays and other random"
                    + " choices differ, and so may the verdict.");
        } else {
            throw new UsageError(stored + "A seed replays only in its own release. Use that release, check the stored"
                    + " history with maelstrom analyze, or search again with: maelstrom simulate "
                    + String.join(" ", arguments.flags()));
        }
    }
}
