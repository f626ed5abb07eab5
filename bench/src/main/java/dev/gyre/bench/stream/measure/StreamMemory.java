package dev.gyre.bench.stream.measure;

import dev.gyre.bench.AbstractBenchCommand;
import java.io.IOException;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench/run stream-memory}: what is kept behind a slow sink, and what snapshots of a large state cost. */
@Command(
        name = "bench/run stream-memory",
        description =
                "Puts a slow sink behind a fast source, and sees that memory stays bounded; then takes snapshots of a large state at full load.")
public final class StreamMemory extends AbstractBenchCommand {
    @Option(names = "--minutes", description = "How long the sink is slow; 0: not at all (default: ${DEFAULT-VALUE}).")
    private int minutes = 1;

    @Option(
            names = "--rate",
            description = "Records a second that the slow sink takes (default: ${DEFAULT-VALUE}).",
            defaultValue = "1000")
    private double rate;

    @Option(names = "--keys", description = "Keys of the large state; 0: none (default: ${DEFAULT-VALUE}).")
    private int keys = 5_000_000;

    @Option(names = "--snapshots", description = "How many are taken (default: ${DEFAULT-VALUE}).")
    private int snapshots = 5;

    @Mixin
    private JvmRelauncher jvm = new JvmRelauncher();

    /** Runs the command. */
    public static void main(String[] args) {
        new StreamMemory().runAndExit(args);
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (jvm.isHere()) {
            return (minutes > 0 ? SlowSinkRun.run(rate, minutes) : SnapshotPauseRun.run(keys, snapshots)) ? 0 : 1;
        }
        System.out.println(jvm.describe());
        int status = 0;
        if (minutes > 0) {
            status = jvm.run(StreamMemory.class, List.of("--minutes=" + minutes, "--rate=" + rate));
        }
        if (keys > 0) {
            List<String> arguments = List.of("--minutes=0", "--keys=" + keys, "--snapshots=" + snapshots);
            status = Math.max(status, jvm.run(StreamMemory.class, arguments));
        }
        return status;
    }
}
