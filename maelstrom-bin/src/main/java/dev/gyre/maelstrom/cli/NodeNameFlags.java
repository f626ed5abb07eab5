package dev.gyre.maelstrom.cli;

import dev.gyre.workloads.engine.BuiltInServices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that name the nodes, and Jepsen's SSH flags, which are accepted for compatibility. */
final class NodeNameFlags {
    /** A sanity limit for one machine: each node is a process and needs three threads in the workbench. */
    private static final int NODES_MAX = 500;

    /** Node names are restricted because they are used as file names. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,99}");

    @Option(
            names = "--node-count",
            paramLabel = "N",
            description = "The number of nodes, named n0 to n(N-1). Default: five nodes, named n1 to n5; simulate"
                    + " draws three to five for each seed.")
    private @Nullable Integer nodeCount;

    @Option(
            names = {"-n", "--node"},
            paramLabel = "NAME",
            description = "The name of a node, instead of the default names. May be repeated.")
    private List<String> node = new ArrayList<>();

    @Option(names = "--nodes", paramLabel = "NAMES", description = "The names of the nodes, separated by commas.")
    private @Nullable String nodes;

    @Option(
            names = "--nodes-file",
            paramLabel = "FILE",
            description = "A file with the names of the nodes, one per line.")
    private @Nullable Path nodesFile;

    @Option(
            names = "--leave-db-running",
            description = "Do not kill the nodes after the test. Their stdin closes when the workbench exits,"
                    + " which stops most nodes.")
    private boolean leaveRunning;

    @Option(
            names = {"--username", "--password", "--ssh-private-key"},
            paramLabel = "TEXT",
            description = "Accepted for compatibility with Maelstrom, and ignored: all nodes run locally.")
    @SuppressWarnings("UnusedVariable") // accepted for compatibility
    private List<String> sshTexts = new ArrayList<>();

    @Option(
            names = {"--no-ssh", "--strict-host-key-checking"},
            description = "Accepted for compatibility with Maelstrom, and ignored.")
    @SuppressWarnings("UnusedVariable") // accepted for compatibility
    private boolean[] sshSwitches = {};

    /** Returns whether the nodes keep running after the test. */
    boolean leaveRunning() {
        return leaveRunning;
    }

    /** Returns the names that the flags give, if they give any. Throws a {@link UsageError} if they are invalid. */
    Optional<List<String>> names() {
        if (nodeCount != null) {
            int count = nodeCount;
            if (count < 1 || count > NODES_MAX) {
                throw new UsageError("--node-count must be from 1 to " + NODES_MAX + ", but was " + count);
            }
            return Optional.of(IntStream.range(0, count).mapToObj(i -> "n" + i).toList());
        }
        var names = new ArrayList<String>(nodesFile == null ? List.of() : fromFile(nodesFile));
        if (nodes != null) {
            names.addAll(List.of(nodes.split(",\\s*", -1)));
        }
        names.addAll(node);
        if (names.isEmpty()) {
            return Optional.empty();
        }
        if (names.size() > NODES_MAX) {
            throw new UsageError("too many nodes: " + names.size() + "; the maximum is " + NODES_MAX);
        }
        var seen = new TreeSet<String>();
        for (var name : names) {
            check(name, seen.add(name));
        }
        return Optional.of(List.copyOf(names));
    }

    private static void check(String name, boolean isNew) {
        if (!NAME.matcher(name).matches()) {
            throw new UsageError(
                    "\"" + name + "\" is not a valid node name: use up to 100 letters, digits, '-', '_' and '.',"
                            + " starting with a letter or digit");
        }
        boolean isService =
                BuiltInServices.ALL.stream().anyMatch(service -> service.id().equals(name));
        if (name.startsWith("c") || isService) { // a node in another language knows its clients only by that letter
            throw new UsageError("a node cannot be called " + name + ": "
                    + (isService ? "a service has this name" : "names that start with c are reserved for clients")
                    + "; try n1");
        }
        if (!isNew) {
            throw new UsageError("there are two nodes called " + name + "; node names must be unique");
        }
    }

    private static List<String> fromFile(Path file) {
        try {
            return Files.readAllLines(file).stream()
                    .map(String::strip)
                    .filter(line -> !line.isEmpty())
                    .toList();
        } catch (IOException e) {
            throw new UsageError("--nodes-file " + file + " cannot be read: " + e);
        }
    }
}
