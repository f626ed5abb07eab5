package dev.gyre.maelstrom.cli;

import dev.gyre.core.host.Node;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.maelstrom.engine.RunPlan;
import dev.gyre.maelstrom.nemesis.Faults;
import dev.gyre.maelstrom.nemesis.Rescaler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import picocli.CommandLine.Option;

/** The flags that select the faults to inject. */
final class FaultFlags {
    private static final String ALL = "all";

    @Option(
            names = "--nemesis",
            paramLabel = "FAULTS",
            defaultValue = "",
            description = "The faults to inject, separated by commas: partition, one-way, slow, clog (links"
                    + " hold messages back), loss, duplicate, services (delays messages between nodes and"
                    + " services such as lin-kv), kill (kills and restarts a node, which keeps its disk),"
                    + " pause. Only with simulate: clock, slow-disk, full-disk, failed-sync. \"all\""
                    + " selects all of the above; simulate then picks about half of them for each seed. Not"
                    + " included in all: kill-wipe (kills nodes and restarts them on empty disks), wipe (the same for"
                    + " one node of a Raft service, once all have caught up), membership (removes a node from its"
                    + " Raft group and adds it again) and rescale (changes the number of workers of a dataflow"
                    + " job). Default: none.")
    private String nemesis = "";

    @Option(
            names = "--nemesis-interval",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "The average time between starting and healing a fault, and between healing and starting"
                    + " it again. The first fault starts immediately. Default: ${DEFAULT-VALUE}.")
    private double nemesisInterval;

    /** Returns whether only partitions are selected. As in Maelstrom, nodes then stay up and reachable by clients. */
    boolean leaveNodesUp() {
        return parts().stream().allMatch(name -> name.isEmpty() || name.equals("partition"));
    }

    /** Throws a {@link UsageError} if a selected fault would miss the files of nodes that get these arguments. */
    void checkDataFolder(List<String> nodeArguments) {
        boolean wipes = parts().contains(Faults.WIPE) || parts().contains(Faults.KILL_WIPE);
        if (wipes && nodeArguments.stream().anyMatch(word -> word.split("=", 2)[0].equals(Node.DATA_DIR))) {
            throw new UsageError(
                    "--nemesis " + nemesis + " deletes files only in the folder that the workbench passes in "
                            + Node.DATA_VARIABLE + "; remove " + Node.DATA_DIR + " from the nodes' arguments");
        }
    }

    /** Returns the fault plan for a run with real processes. */
    RunPlan.FaultPlan forNodes(NodeConnectionMode nodes) {
        return plan(
                switch (nodes) {
                    case NodeConnectionMode.OnStreams all -> names(Faults.names());
                    case NodeConnectionMode.OnSockets all -> names(Faults.connectedNames());
                    case NodeConnectionMode.External all
                    when parts().stream().allMatch(Rescaler.NAME::equals) -> List.of();
                    case NodeConnectionMode.External all when nemesis.isBlank() -> List.of();
                    case NodeConnectionMode.External all ->
                        throw new UsageError("--nemesis " + nemesis
                                + " cannot be used with --connect: the only fault available for external"
                                + " nodes is rescale");
                });
    }

    /** Returns the fault plan for one seed of a simulation. */
    RunPlan.FaultPlan forSimulation(long seed) {
        var known = new ArrayList<>(Faults.names());
        known.addAll(Faults.simulatedNames());
        var chosen = new ArrayList<>(names(known));
        if (parts().contains(ALL)) {
            // Swarm testing: a subset per seed keeps a disruptive fault from masking the effects of the others.
            var random = new RandomStreams(seed).fork("swarm");
            chosen.removeIf(name -> random.nextBoolean() && !parts().contains(name));
        }
        return plan(chosen);
    }

    private List<String> names(List<String> known) {
        if (nemesis.isBlank()) {
            return List.of();
        }
        var names = new LinkedHashSet<String>();
        for (var name : parts()) {
            if (name.equals(ALL)) {
                names.addAll(known);
            } else if (known.contains(name) || Faults.optionalNames().contains(name)) {
                names.add(name);
            } else if (!name.equals(Rescaler.NAME)) {
                throw unknown(name, known);
            }
        }
        return List.copyOf(names);
    }

    private List<String> parts() {
        return Arrays.stream(nemesis.split(",", -1)).map(String::strip).toList();
    }

    private static UsageError unknown(String name, List<String> known) {
        if (Faults.simulatedNames().contains(name)) {
            return new UsageError(
                    "--nemesis " + name + " needs simulated clocks and disks; remove it, or use maelstrom simulate");
        }
        if (Faults.names().contains(name)) {
            return new UsageError("--nemesis " + name
                    + " affects individual messages, which TCP would repair; remove it, or use --transport" + " stdio");
        }
        var all = new ArrayList<>(known);
        all.addAll(Faults.optionalNames());
        all.addAll(List.of(Rescaler.NAME, ALL));
        return FlagParsers.unknown("fault in --nemesis", name, all);
    }

    private RunPlan.FaultPlan plan(List<String> names) {
        long interval = FlagParsers.nanos("--nemesis-interval", nemesisInterval);
        if (interval == 0) {
            throw new UsageError("--nemesis-interval must be more than 0 seconds, but was " + nemesisInterval);
        }
        return new RunPlan.FaultPlan(
                names.stream().map(name -> Faults.named(name).orElseThrow()).toList(),
                parts().contains(Rescaler.NAME),
                interval);
    }
}
