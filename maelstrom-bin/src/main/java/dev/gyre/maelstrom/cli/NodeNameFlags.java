package dev.gyre.maelstrom.cli;

import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.maelstrom.engine.BuiltInServices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags for the names of nodes, and those that Jepsen has for machines of their own. */
final class NodeNameFlags {
    /** A number of nodes beyond any sense on one machine: each is a process with three threads here. */
    private static final int NODES_MAX = 500;

    /** A node's files have its name. */
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9_.-]{0,99}");

    @Option(
            names = "--node-count",
            paramLabel = "N",
            description = "How many nodes to run, named n0 to n(N-1). Without it there are five, n1 to n5.")
    private @Nullable Integer nodeCount;

    @Option(
            names = {"-n", "--node"},
            paramLabel = "NAME",
            description = "A node by its name, in place of the five; may be given several times.")
    private List<String> node = new ArrayList<>();

    @Option(names = "--nodes", paramLabel = "NAMES", description = "The same for several, separated by commas.")
    private @Nullable String nodes;

    @Option(names = "--nodes-file", paramLabel = "FILE", description = "The same from a file, a name a line.")
    private @Nullable Path nodesFile;

    @Option(
            names = "--leave-db-running",
            description =
                    "Do not kill nodes at the end. Their input ends with the workbench, and most nodes end with it.")
    private boolean leaveRunning;

    @Option(
            names = {"--username", "--password", "--ssh-private-key"},
            paramLabel = "TEXT",
            description =
                    "For machines that are reached by SSH. Taken and not used, as in Maelstrom: all nodes run here.")
    @SuppressWarnings("UnusedVariable") // taken, and not used
    private List<String> sshTexts = new ArrayList<>();

    @Option(
            names = {"--no-ssh", "--strict-host-key-checking"},
            description = "The same.")
    @SuppressWarnings("UnusedVariable") // taken, and not used
    private boolean[] sshSwitches = {};

    /** Whether nodes are to run on at the end. */
    boolean leaveRunning() {
        return leaveRunning;
    }

    /**
     * The names of the nodes, in order.
     *
     * @throws UsageError when there cannot be such nodes
     */
    List<String> names() {
        if (nodeCount != null) {
            int count = nodeCount;
            if (count < 1 || count > NODES_MAX) {
                throw new UsageError("--node-count is from 1 to " + NODES_MAX + ", not " + count);
            }
            return IntStream.range(0, count).mapToObj(i -> "n" + i).toList();
        }
        var names = new ArrayList<String>(nodesFile == null ? List.of() : fromFile(nodesFile));
        if (nodes != null) {
            names.addAll(List.of(nodes.split(",\\s*", -1)));
        }
        names.addAll(node);
        if (names.isEmpty()) {
            return IntStream.rangeClosed(1, 5).mapToObj(i -> "n" + i).toList();
        }
        if (names.size() > NODES_MAX) {
            throw new UsageError("there are " + names.size() + " nodes, and " + NODES_MAX + " at most can run here");
        }
        var seen = new TreeSet<String>();
        for (var name : names) {
            check(name, seen.add(name));
        }
        return List.copyOf(names);
    }

    private static void check(String name, boolean isNew) {
        if (!NAME.matcher(name).matches()) {
            throw new UsageError(
                    "\"" + name + "\" cannot be a node's name, which is made of letters, digits, -, _ and .,"
                            + " since its files are called like it");
        }
        boolean isService =
                BuiltInServices.ALL.stream().anyMatch(service -> service.id().equals(name));
        if (SimulatedNetwork.isClient(name) || isService) {
            throw new UsageError("a node cannot be called " + name + ": "
                    + (isService ? "a service has this name" : "names with c at their beginning are clients'")
                    + "; try n1");
        }
        if (!isNew) {
            throw new UsageError("there are two nodes called " + name + "; give each a name of its own");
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
