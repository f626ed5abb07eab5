package dev.gyre.bench.client.counter;

import dev.gyre.bench.Certificates;
import dev.gyre.bench.PreparedJvm;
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
import picocli.CommandLine.Option;

/** The program {@code bench/run raft-client}. */
@Command(
        name = "bench/run raft-client",
        description = {
            "Compares a counter on Replica with one on Aeron Cluster. The contenders are:",
            "  replica: Replica with server.options and an AOT cache, and ReplicaClient",
            "  replica-tls: the same with TLS between all processes",
            "  replica-no-cache: the same as replica without the AOT cache",
            "  replica-default: the same as replica with default JVM options and no cache",
            "  submit-leader, submit-follower: Replica.submit at a member with that role,",
            "    which runs in the client's JVM and counts towards the client's CPU time",
            "  aeron-yield, aeron-sleep, aeron-backoff: Aeron with that idle strategy, and",
            "    four polling threads per member",
            "  aeron-3-yield, aeron-3-sleep, aeron-3-backoff: the same with three threads",
            "A target compares replica with the best of the Aeron variants that ran.",
            "The rows snapshots-rate and restart compare replicas that keep a map of records:",
            "  small-map, large-map: a FreezableMap with 1,000 entries, and with --entries",
            "  large-hash-map: a HashMap with --entries",
            "  large-map-g1: large-map without the ZGC that the other large ones have"
        })
public final class RaftClientBench extends ClientBench {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");
    private static final int SMALL_MAP_ENTRIES = 1_000;
    private static final Suite SUITE = new Suite(
            List.of(
                    "replica",
                    "replica-tls",
                    "replica-no-cache",
                    "replica-default",
                    "small-map",
                    "large-map",
                    "large-map-g1",
                    "large-hash-map",
                    "submit-leader",
                    "submit-follower",
                    "aeron-backoff",
                    "aeron-yield",
                    "aeron-sleep",
                    "aeron-3-backoff",
                    "aeron-3-yield",
                    "aeron-3-sleep"),
            List.of(
                    Row.START,
                    Row.COLD_64,
                    Row.WARM_64,
                    Row.WARM_1024,
                    Row.WARM_1,
                    Row.FIXED_RATE,
                    Row.CONNECTIONS_64,
                    Row.CLIENTS_64,
                    Row.QUERY_CLIENTS_64,
                    Row.QUERIES_64,
                    Row.WATCHES,
                    Row.SNAPSHOTS_RATE,
                    Row.MEMORY,
                    Row.RESTART),
            List.of(
                    new Target(Row.START, Quantity.TIME, "replica", "aeron", 1),
                    new Target(Row.COLD_64, Quantity.RATE, "replica", "aeron", 0.6),
                    new Target(Row.WARM_1, Quantity.RATE, "replica", "aeron", 1),
                    new Target(Row.WARM_64, Quantity.RATE, "replica", "aeron", 1.5),
                    new Target(Row.CONNECTIONS_64, Quantity.RATE, "replica", "aeron", 1.3),
                    new Target(Row.WARM_1, Quantity.RATE, "replica-no-cache", "aeron", 1),
                    new Target(Row.WARM_64, Quantity.RATE, "replica-no-cache", "aeron", 1.5),
                    new Target(Row.CONNECTIONS_64, Quantity.RATE, "replica-no-cache", "aeron", 1.3),
                    new Target(Row.CLIENTS_64, Quantity.RATE, "replica", "aeron", 1.2),
                    new Target(Row.SNAPSHOTS_RATE, Quantity.P999, "large-map", "small-map", 2),
                    new Target(Row.SNAPSHOTS_RATE, Quantity.P999, "large-hash-map", "small-map", 8),
                    new Target(Row.RESTART, Quantity.TIME, "large-map", "small-map", 1.5),
                    new Target(Row.RESTART, Quantity.TIME, "large-hash-map", "small-map", 1.5)),
            new Defaults(
                    List.of(
                            "replica",
                            "replica-tls",
                            "small-map",
                            "large-map",
                            "large-hash-map",
                            "aeron-yield",
                            "aeron-3-yield",
                            "aeron-3-sleep"),
                    /* seconds= */ 5,
                    /* warmUp= */ 45,
                    /* clientWarmUp= */ 5,
                    /* rate= */ 20_000));

    @Option(names = "--entries", description = "The entries of a large map. Default: 1000000.")
    private int entries = 1_000_000;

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
            case "replica" ->
                new ReplicaCounter(name, Application.COUNTER.prepare(), List.of(), /* certificates= */ null);
            case "replica-no-cache" ->
                new ReplicaCounter(
                        name,
                        /* preparedJvm= */ null,
                        List.of("@" + PreparedJvm.SERVER_OPTIONS),
                        /* certificates= */ null);
            case "replica-default" ->
                new ReplicaCounter(name, /* preparedJvm= */ null, List.of(), /* certificates= */ null);
            case "replica-tls" -> {
                var folder = new Scratch().dir();
                Certificates.create(folder);
                yield new ReplicaCounter(name, Application.COUNTER.prepare(), List.of(), folder.toString());
            }
            case "submit-leader", "submit-follower" -> new EmbeddedCounter(name.equals("submit-leader"));
            case "small-map" -> map(name, Application.FREEZABLE_MAP, SMALL_MAP_ENTRIES);
            case "large-map", "large-map-g1" -> map(name, Application.FREEZABLE_MAP, entries);
            case "large-hash-map" -> map(name, Application.HASH_MAP, entries);
            default -> aeron(name);
        };
    }

    private Contender map(String name, Application application, int size) throws IOException, InterruptedException {
        if (size < 1) {
            throw usageError("--entries must be positive, but was " + size);
        }
        return new ReplicaMap(
                name,
                application,
                size,
                List.of("large-map", "large-hash-map").contains(name)
                        ? application.prepareForLargeState()
                        : application.prepare());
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
