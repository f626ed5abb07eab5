package dev.gyre.bench.stream.measure;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code bench/run stream-memory}: what is kept behind a slow sink, and what snapshots of a large state cost. */
@Command(
        name = "bench/run stream-memory",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description =
                "Puts a slow sink behind a fast source, and sees that memory stays bounded; then takes snapshots of a large state at full load.")
public final class StreamMemory implements Callable<Integer> {
    @Option(
            names = "--minutes",
            description = "How long the sink is slow; 0: not at all (default: ${DEFAULT-VALUE}).",
            defaultValue = "1")
    private int minutes;

    @Option(
            names = "--rate",
            description = "Records a second that the slow sink takes (default: ${DEFAULT-VALUE}).",
            defaultValue = "1000")
    private double rate;

    @Option(
            names = "--keys",
            description = "Keys of the large state; 0: none (default: ${DEFAULT-VALUE}).",
            defaultValue = "5000000")
    private int keys;

    @Option(names = "--snapshots", description = "How many are taken (default: ${DEFAULT-VALUE}).", defaultValue = "5")
    private int snapshots;

    @Mixin
    private JvmRelauncher jvm = new JvmRelauncher();

    /** Runs the command. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new StreamMemory()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (jvm.isHere()) {
            return (minutes > 0 ? SlowSinkRun.run(rate, minutes) : BigStateRun.run(keys, snapshots)) ? 0 : 1;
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
