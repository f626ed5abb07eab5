package dev.gyre.bench.raft.snapshots;

import dev.gyre.bench.AbstractBenchCommand;
import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.OwnAndForeignCpuMeter;
import dev.gyre.bench.raft.snapshots.SnapshotRun.Seen;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench/run raft-snapshots}: whether clients notice how large the state is. */
@Command(
        name = "bench/run raft-snapshots",
        description = "Measures how long a client of three nodes waits at most while they write snapshots of states of"
                + " several sizes, each in a JVM of its own; and whether a follower that was away catches up"
                + " without a change of leader.")
public final class RaftSnapshots extends AbstractBenchCommand {
    /** The longest wait with any state, as a multiple of that with the first. */
    private static final double BAR = 2;

    @Option(
            names = "--megabytes",
            split = ",",
            description = "Sizes of the state; bars refer to the first (default: ${DEFAULT-VALUE}).",
            defaultValue = "1,30,300,1000")
    private List<Integer> megabytes = List.of();

    @Option(
            names = "--behind",
            description = "Megabytes that the follower lacks, with a state of that size; 0: not at all (default:"
                    + " ${DEFAULT-VALUE}).")
    private int behind = 150;

    @Option(names = "--heap", description = "-Xmx of each JVM (default: ${DEFAULT-VALUE}).")
    private String heap = "2g";

    @Option(names = "--minutes", description = "That a run may take (default: ${DEFAULT-VALUE}).")
    private int minutes = 15;

    @Option(
            names = "--election",
            paramLabel = "MILLIS",
            description =
                    "The shortest election timeout; a longer one keeps other load from passing for that of snapshots"
                            + " (default: ${DEFAULT-VALUE}).")
    private int electionMillis = 150;

    /** Runs the command. */
    public static void main(String[] args) {
        new RaftSnapshots().runAndExit(args);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        System.out.println(ChildJvm.machine() + ", heap " + heap + "; entries of 50 kB, one behind the other");
        System.out.println("   state    longest wait   median   not known   other leaders   others   time");
        List<Double> longest = new ArrayList<>();
        boolean isKept = true;
        for (int size : megabytes) {
            var seen = child(size, 0);
            longest.add((double) seen.longest().toMillis());
            isKept &= seen.unknown() == 0 && seen.elections() == 0;
        }
        double worst = longest.stream()
                .mapToDouble(wait -> wait / longest.getFirst())
                .max()
                .orElse(0);
        System.out.printf("longest wait, in multiples of the first: %.1f (bar %.0f)%n", worst, BAR);
        if (behind > 0) {
            System.out.println("a follower that is " + behind + " MB behind comes back:");
            isKept &= child(behind, behind).elections() == 0;
        }
        isKept &= worst <= BAR;
        System.out.println(isKept ? "bars kept" : "BARS MISSED");
        return isKept ? 0 : 1;
    }

    /** Measures in another JVM, and shows what was seen. */
    private Seen child(int size, int away) throws IOException, InterruptedException {
        var task = new SnapshotRun.Task(size, away, Duration.ofMinutes(minutes), Duration.ofMillis(electionMillis));
        var command = ChildJvm.command("gyre", List.of("-Xmx" + heap), task);
        var found = ChildJvm.run(command, task.most().multipliedBy(3)).results(Object.class);
        if (found.isEmpty() || !(found.getFirst() instanceof Seen seen)) {
            throw new IOException("the run with " + size + " MB has ended without a result: " + found);
        }
        System.out.printf(
                "%5d MB %12d ms %5d ms %11d %15d %7.2f%s %4d s%n",
                size,
                seen.longest().toMillis(),
                seen.usual().toMillis(),
                seen.unknown(),
                seen.elections(),
                seen.others(),
                seen.others() > OwnAndForeignCpuMeter.NOISY ? "!" : " ",
                seen.time().toSeconds());
        return seen;
    }
}
