package dev.gyre.bench.client.kv;

import dev.gyre.bench.client.ClientBench;
import dev.gyre.bench.client.Contender;
import dev.gyre.bench.client.Quantity;
import dev.gyre.bench.client.Row;
import dev.gyre.bench.client.Target;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The program {@code bench/run kv}. */
@Command(
        name = "bench/run kv",
        description = "Compares three kv servers with three etcd servers, each with default flags and its own client."
                + " The large stores are filled first, and have the rows snapshots-64, memory and restart.")
public final class KvBench extends ClientBench {
    private static final Suite SUITE = new Suite(
            List.of("gyre", "etcd", "large-gyre", "large-etcd"),
            List.of(
                    Row.START,
                    Row.COLD_1,
                    Row.COLD_64,
                    Row.WARM_64,
                    Row.WARM_1,
                    Row.FIXED_RATE,
                    Row.SNAPSHOTS_64,
                    Row.MEMORY,
                    Row.RESTART,
                    Row.FAIL_OVER),
            List.of(
                    new Target(Row.START, Quantity.TIME, "gyre", "etcd", 3),
                    new Target(Row.COLD_1, Quantity.RATE, "gyre", "etcd", 1),
                    new Target(Row.WARM_64, Quantity.RATE, "gyre", "etcd", 8),
                    new Target(Row.WARM_64, Quantity.P999, "gyre", "etcd", 1),
                    new Target(Row.MEMORY, Quantity.RSS, "gyre", "etcd", 1)),
            new Defaults(
                    List.of("gyre", "etcd", "large-gyre", "large-etcd"),
                    /* seconds= */ 10,
                    /* warmUp= */ 45,
                    /* clientWarmUp= */ 25,
                    /* rate= */ 2_000));

    @Option(names = "--kv", description = "The launcher of kv, such as another checkout's. Default: maelstrom-bin/kv.")
    private Path launcher = Path.of("maelstrom-bin", "kv");

    @Option(names = "--etcd", paramLabel = "FILE", description = "The etcd executable. Default: etcd on the PATH.")
    private String etcd = "etcd";

    @Option(names = "--keys", description = "The keys of a large store. Default: 1000000.")
    private int largeKeys = 1_000_000;

    private KvBench() {
        super(SUITE);
    }

    /** Runs the comparison. */
    public static void main(String[] args) {
        new KvBench().runAndExit(args);
    }

    @Override
    protected Contender contender(String name) throws IOException, InterruptedException {
        if (largeKeys <= KeyLedger.KEYS) {
            throw usageError("--keys must be above " + KeyLedger.KEYS + ", but was " + largeKeys);
        }
        int keys = name.startsWith("large-") ? largeKeys : KeyLedger.KEYS;
        if (name.endsWith("gyre")) {
            return new GyreKv(name, launcher.toAbsolutePath().toString(), keys).prepare();
        }
        var contender = new Etcd(name, etcd, keys);
        try {
            System.out.println(contender.version());
        } catch (IOException e) {
            throw usageError(e.getMessage() + "\nInstall etcd, which is the package etcd-server on Debian and etcd on"
                    + " conda-forge and Homebrew, and put it on the PATH or name it with --etcd FILE. To measure Gyre"
                    + " alone, pass --contenders gyre.");
        }
        return contender;
    }

    /** Returns whether a row is measured on a store with the given number of keys. */
    static boolean supports(Row row, int keys) {
        boolean isOfLargeStore = row == Row.SNAPSHOTS_64 || row == Row.RESTART;
        return row == Row.MEMORY || isOfLargeStore == (keys > KeyLedger.KEYS);
    }
}
