package dev.gyre.maelstrom.cli;

import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.maelstrom.engine.RunPlan;
import dev.gyre.maelstrom.nemesis.Faults;
import dev.gyre.maelstrom.nemesis.Rescaler;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import picocli.CommandLine.Option;

/** The flags for faults. */
final class FaultFlags {
    private static final String ALL = "all";

    @Option(
            names = "--nemesis",
            paramLabel = "FAULTS",
            defaultValue = "",
            description =
                    "Faults, separated by commas: partition, one-way, slow, clog (links hold messages back), loss,"
                            + " duplicate, services (delays messages between nodes and services such as lin-kv), kill (kills and"
                            + " restarts a node; it keeps what is on disk), pause; with simulate also clock, slow-disk, full-disk,"
                            + " failed-sync; or all, of which simulate draws about half for each seed. In addition: rescale"
                            + " (changes the number of workers of the nodes' dataflow job), and wipe (simulate only:"
                            + " restarts a node of a replicated service on an empty disk). Default: none.")
    private String nemesis = "";

    @Option(
            names = "--nemesis-interval",
            paramLabel = "SECONDS",
            defaultValue = "10",
            description = "Time between two steps of a fault, on average; the first comes at once. Default:"
                    + " ${DEFAULT-VALUE}.")
    private double nemesisInterval;

    /** Whether there are no faults but those that Maelstrom has, which leave nodes up and clients connected. */
    boolean leaveNodesUp() {
        return parts().stream().allMatch(name -> name.isEmpty() || name.equals("partition"));
    }

    /** The faults that can befall the nodes of a run that is no simulation. */
    RunPlan.FaultPlan forNodes(NodeConnectionMode nodes) {
        return plan(
                switch (nodes) {
                    case NodeConnectionMode.OnStreams all -> names(Faults.names());
                    case NodeConnectionMode.OnSockets all -> names(Faults.connectedNames());
                    case NodeConnectionMode.Elsewhere all
                    when parts().stream().allMatch(Rescaler.NAME::equals) -> List.of();
                    case NodeConnectionMode.Elsewhere all when nemesis.isBlank() -> List.of();
                    case NodeConnectionMode.Elsewhere all ->
                        throw new UsageError("--nemesis " + nemesis
                                + " strikes nodes that somebody else runs: with --connect" + " there is rescale alone");
                });
    }

    /** The faults of a simulated run. */
    RunPlan.FaultPlan forSimulation(long seed) {
        var known = new ArrayList<>(Faults.names());
        known.addAll(Faults.simulatedNames());
        if (parts().contains(Faults.WIPE)) {
            known.add(Faults.WIPE); // only by name, never as part of "all"
        }
        var chosen = new ArrayList<>(names(known));
        if (parts().contains(ALL)) {
            // So that no fault hides behind another that strikes harder.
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
            } else if (known.contains(name)) {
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
        if (Faults.simulatedNames().contains(name) || name.equals(Faults.WIPE)) {
            return new UsageError("--nemesis " + name
                    + " breaks clocks and disks, which are ours in maelstrom simulate only; leave it out, or simulate");
        }
        if (Faults.names().contains(name)) {
            return new UsageError(
                    "--nemesis " + name + " strikes single messages, and TCP makes good for that: leave it"
                            + " out, or use --transport stdio");
        }
        var all = new ArrayList<>(known);
        all.addAll(List.of(Rescaler.NAME, ALL));
        return FlagParsers.unknown("fault in --nemesis", name, all);
    }

    private RunPlan.FaultPlan plan(List<String> names) {
        long interval = FlagParsers.nanos("--nemesis-interval", nemesisInterval);
        if (interval == 0) {
            throw new UsageError("--nemesis-interval is a number of seconds above 0, not " + nemesisInterval);
        }
        return new RunPlan.FaultPlan(
                names.stream().map(name -> Faults.named(name).orElseThrow()).toList(),
                parts().contains(Rescaler.NAME),
                interval);
    }
}
