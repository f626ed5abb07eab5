package dev.gyre.bench.client.counter;

import dev.gyre.bench.Scratch;
import dev.gyre.bench.client.ClientBench;
import dev.gyre.bench.client.Contender;
import dev.gyre.bench.client.Quantity;
import dev.gyre.bench.client.Row;
import dev.gyre.bench.client.Target;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;

/** The program {@code bench/run raft-client}. */
@Command(
        name = "bench/run raft-client",
        description = {
            "Compares a counter on RaftService with one on Aeron Cluster. The contenders are:",
            "  raw: default JVM options, and JSON lines on a socket to the leader",
            "  netclient: default JVM options, and NetClient",
            "  prepared: the JVM options for servers, an AOT cache, and NetClient",
            "  aeron-yield, aeron-sleep, aeron-backoff: Aeron with that idle strategy"
        })
public final class RaftClientBench extends ClientBench {
    private static final String AERON = "aeron-";
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final Suite SUITE = new Suite(
            List.of("raw", "netclient", "prepared", "aeron-backoff", "aeron-yield", "aeron-sleep"),
            List.of(Row.COLD_64, Row.WARM_64, Row.WARM_1024, Row.WARM_1, Row.FIXED_RATE),
            List.of(
                    new Target(Row.COLD_64, Quantity.RATE, "raw", "aeron", 1),
                    new Target(Row.WARM_1, Quantity.RATE, "raw", "aeron", 1),
                    new Target(Row.WARM_64, Quantity.RATE, "raw", "aeron", 1.5),
                    new Target(Row.WARM_1024, Quantity.RATE, "raw", "aeron", 1.5),
                    new Target(Row.WARM_64, Quantity.RATE, "netclient", "raw", 0.9),
                    new Target(Row.WARM_1024, Quantity.RATE, "netclient", "raw", 0.9),
                    new Target(Row.COLD_64, Quantity.RATE, "prepared", "aeron", 1),
                    new Target(Row.WARM_1, Quantity.RATE, "prepared", "aeron", 1),
                    new Target(Row.WARM_64, Quantity.RATE, "prepared", "aeron", 1.5),
                    new Target(Row.WARM_1024, Quantity.RATE, "prepared", "aeron", 1.5)),
            new Defaults(
                    List.of("raw", "netclient", "prepared", "aeron-yield"),
                    /* seconds= */ 5,
                    /* warmUp= */ 45,
                    /* clientWarmUp= */ 5,
                    /* rate= */ 10_000));

    private RaftClientBench() {
        super(SUITE);
    }

    /** Runs the comparison. */
    public static void main(String[] args) {
        new RaftClientBench().runAndExit(args);
    }

    @Override
    protected Contender contender(String name) throws IOException, InterruptedException {
        return switch (name) {
            case "raw", "netclient" -> new GyreCounter(name.equals("raw"));
            case "prepared" -> PreparedCounter.train(new Scratch().dir());
            default -> aeron(name);
        };
    }

    private static Contender aeron(String name) throws IOException {
        var idle = AeronCounter.Idle.valueOf(name.substring(AERON.length()).toUpperCase(Locale.ROOT));
        // Aeron keeps its buffers there by default. The folder is deleted when this process ends.
        var buffers = Files.isDirectory(SHARED_MEMORY) ? new Scratch(SHARED_MEMORY) : new Scratch();
        return new AeronCounter(idle, buffers.dir().toString());
    }
}
