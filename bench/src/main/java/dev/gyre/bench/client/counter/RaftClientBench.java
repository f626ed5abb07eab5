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
import picocli.CommandLine.Command;

/** The program {@code bench/run raft-client}. */
@Command(
        name = "bench/run raft-client",
        description = {
            "Compares a counter on Replica with one on Aeron Cluster. The contenders are:",
            "  replica: Replica with default JVM options, and ReplicaClient",
            "  replica-prepared: the same with the JVM options for servers and an AOT cache",
            "  submit-leader, submit-follower: Replica.submit at a member with that role,",
            "    which runs in the client's JVM and counts towards the client's CPU time",
            "  aeron-yield, aeron-sleep, aeron-backoff: Aeron with that idle strategy, and",
            "    four polling threads per member",
            "  aeron-3-yield, aeron-3-sleep, aeron-3-backoff: the same with three threads",
            "Each target compares replica with the best of the Aeron variants that ran."
        })
public final class RaftClientBench extends ClientBench {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final Suite SUITE = new Suite(
            List.of(
                    "replica",
                    "replica-prepared",
                    "submit-leader",
                    "submit-follower",
                    "aeron-backoff",
                    "aeron-yield",
                    "aeron-sleep",
                    "aeron-3-backoff",
                    "aeron-3-yield",
                    "aeron-3-sleep"),
            List.of(Row.COLD_64, Row.WARM_64, Row.WARM_1024, Row.WARM_1, Row.FIXED_RATE),
            List.of(
                    new Target(Row.WARM_1, Quantity.RATE, "replica", "aeron", 1),
                    new Target(Row.WARM_64, Quantity.RATE, "replica", "aeron", 1.5),
                    new Target(Row.WARM_1024, Quantity.RATE, "replica", "aeron", 2),
                    new Target(Row.COLD_64, Quantity.RATE, "replica", "aeron", 1)),
            new Defaults(
                    List.of(
                            "replica",
                            "replica-prepared",
                            "submit-leader",
                            "submit-follower",
                            "aeron-yield",
                            "aeron-sleep",
                            "aeron-3-yield",
                            "aeron-3-sleep"),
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
            case "replica" -> new ReplicaCounter(/* preparedJvm= */ null);
            case "replica-prepared" -> ReplicaCounter.train(new Scratch().dir());
            case "submit-leader", "submit-follower" -> new EmbeddedCounter(name.equals("submit-leader"));
            default -> aeron(name);
        };
    }

    private static Contender aeron(String name) throws IOException {
        // Aeron keeps its buffers there by default. The folder is deleted when this process ends.
        var buffers = Files.isDirectory(SHARED_MEMORY) ? new Scratch(SHARED_MEMORY) : new Scratch();
        return AeronCounter.variants(buffers.dir()).stream()
                .filter(variant -> variant.name().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
