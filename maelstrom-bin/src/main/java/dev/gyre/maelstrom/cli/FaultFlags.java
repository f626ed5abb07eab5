package dev.gyre.maelstrom.cli;

import dev.gyre.core.host.Node;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.search.FaultSelection;
import dev.gyre.workloads.operator.Rescaler;
import dev.gyre.workloads.sweep.TestSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that select the faults to inject. */
final class FaultFlags {
    @Option(
            names = "--nemesis",
            paramLabel = "FAULTS",
            defaultValue = "",
            description = "The faults to inject, separated by commas: partition, one-way, slow, clog (links"
                    + " hold messages back), loss, duplicate, reorder, services (delays messages between nodes and"
                    + " services such as lin-kv), kill (kills and restarts a node, which keeps its disk), power (the same"
                    + " for all nodes at once), pause, leader (isolates, pauses or kills the leader). Only with simulate:"
                    + " ambush (the same for a node that has just sent a rare message), narrow (limits the bandwidth of"
                    + " links), clock, wall-clock (sets the time of day back), slow-disk, hung-disk, full-disk,"
                    + " kill-process (unsynced data stays readable; kill includes it), slow-steps, long-outage (prolongs"
                    + " the other faults by minutes or hours; a few seeds have it unless --time-limit is given),"
                    + " failed-sync, lost-writes (disks stall, and then the power fails), fault-points (those that the"
                    + " service declares), background-work (its outcome is unknown). \"all\" selects all of the above;"
                    + " simulate then picks a few for each seed. A minus sign leaves one out, as in all,-clock."
                    + " without-crashes does the same with those that never stop a node. Not included in all: kill-wipe (kills nodes and restarts them on empty disks), wipe (the same for"
                    + " one node of a Raft service, once all have caught up), membership (removes a node from its"
                    + " Raft group and adds it again) and rescale (changes the number of workers of a dataflow"
                    + " job). Default: none.")
    private String nemesis = "";

    @Option(
            names = "--nemesis-interval",
            paramLabel = "SECONDS",
            description = "The average time between starting and healing a fault, and between healing and starting"
                    + " it again. The first fault starts immediately. Default: 10" + TestFlags.DRAWN)
    private @Nullable Double nemesisInterval;

    FaultSelection selection() {
        return FaultSelection.parse(nemesis);
    }

    Optional<Duration> interval() {
        var interval = Optional.ofNullable(nemesisInterval)
                .map(seconds -> Duration.ofNanos(FlagParsers.nanos("--nemesis-interval", seconds)));
        if (interval.filter(Duration::isZero).isPresent()) {
            throw new UsageError("--nemesis-interval must be more than 0 seconds, but was " + nemesisInterval);
        }
        return interval;
    }

    /** Throws a {@link UsageError} if a selected fault would miss the files of nodes that get these arguments. */
    void checkDataFolder(List<String> nodeArguments) {
        boolean wipes =
                selection().names().contains(Faults.WIPE) || selection().names().contains(Faults.KILL_WIPE);
        if (wipes && nodeArguments.stream().anyMatch(word -> word.split("=", 2)[0].equals(Node.DATA_DIR))) {
            throw new UsageError(
                    "--nemesis " + nemesis + " deletes files only in the folder that the workbench passes in "
                            + Node.DATA_VARIABLE + "; remove " + Node.DATA_DIR + " from the nodes' arguments");
        }
    }

    /** Returns the faults that can be injected into processes. Throws a {@link UsageError} if another is selected. */
    List<String> availableFor(NodeConnectionMode nodes) {
        if (nodes instanceof NodeConnectionMode.External
                && !selection().without(Rescaler.NAME).names().isEmpty()) {
            throw new UsageError("--nemesis " + nemesis
                    + " cannot be used with --connect: the only fault available for external nodes is rescale");
        }
        var available = nodes instanceof NodeConnectionMode.OnSockets ? Faults.connectedNames() : Faults.names();
        requireAmong(
                Stream.concat(available.stream(), Stream.of(Faults.KILL_WIPE)).toList());
        return available;
    }

    /** Throws a {@link UsageError} if a selected fault is unknown. */
    void checkForSimulation() {
        requireAmong(Stream.of(
                        Faults.names(),
                        Faults.simulatedNames(),
                        List.of(Faults.BACKGROUND_WORK),
                        Faults.optionalNames())
                .flatMap(List::stream)
                .toList());
    }

    private void requireAmong(List<String> known) {
        for (var name : selection().named()) {
            if (!known.contains(name) && !TestSpec.FURTHER_FAULTS.contains(name)) {
                throw unknown(name, known);
            }
        }
        try {
            selection().requireKnown(TestSpec.FURTHER_FAULTS);
        } catch (IllegalArgumentException e) {
            throw new UsageError("--nemesis " + nemesis + ": " + e.getMessage());
        }
    }

    private static UsageError unknown(String name, List<String> known) {
        if (Faults.scenarioNames().contains(name)) {
            return new UsageError("--nemesis " + name + " is available only to a scenario in a Simulation; remove it");
        }
        if (Faults.simulatedNames().contains(name)
                || List.of(Faults.LONG_OUTAGE, Faults.BACKGROUND_WORK).contains(name)) {
            return new UsageError(
                    "--nemesis " + name + " is available only in a simulation; remove it, or use maelstrom simulate");
        }
        if (Faults.names().contains(name)) {
            return new UsageError("--nemesis " + name
                    + " affects individual messages, which TCP would repair; remove it, or use --transport" + " stdio");
        }
        var all = new ArrayList<>(known);
        all.addAll(TestSpec.FURTHER_FAULTS);
        all.addAll(List.of(FaultSelection.ALL, FaultSelection.WITHOUT_CRASHES));
        return FlagParsers.unknown("fault in --nemesis", name, all);
    }
}
