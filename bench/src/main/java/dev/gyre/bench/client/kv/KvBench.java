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
        description = "Compares three kv servers with three etcd servers, each with default flags and its own client.")
public final class KvBench extends ClientBench {
    private static final Suite SUITE = new Suite(
            List.of("gyre", "etcd"),
            List.of(
                    Row.START,
                    Row.COLD_1,
                    Row.COLD_64,
                    Row.WARM_64,
                    Row.WARM_1,
                    Row.FIXED_RATE,
                    Row.MEMORY,
                    Row.FAIL_OVER),
            List.of(
                    new Target(Row.START, Quantity.TIME, "gyre", "etcd", 3),
                    new Target(Row.COLD_1, Quantity.RATE, "gyre", "etcd", 1),
                    new Target(Row.WARM_64, Quantity.RATE, "gyre", "etcd", 8),
                    new Target(Row.WARM_64, Quantity.P999, "gyre", "etcd", 1),
                    new Target(Row.MEMORY, Quantity.RSS, "gyre", "etcd", 1)),
            new Defaults(
                    List.of("gyre", "etcd"),
                    /* seconds= */ 10,
                    /* warmUp= */ 45,
                    /* clientWarmUp= */ 25,
                    /* rate= */ 2_000));

    @Option(names = "--kv", description = "The launcher of kv, such as another checkout's. Default: maelstrom-bin/kv.")
    private Path launcher = Path.of("maelstrom-bin", "kv");

    @Option(names = "--etcd", paramLabel = "FILE", description = "The etcd executable. Default: etcd on the PATH.")
    private String etcd = "etcd";

    private KvBench() {
        super(SUITE);
    }

    /** Runs the comparison. */
    public static void main(String[] args) {
        new KvBench().runAndExit(args);
    }

    @Override
    protected Contender contender(String name) throws IOException, InterruptedException {
        if (name.equals("gyre")) {
            return new GyreKv(launcher.toAbsolutePath().toString()).prepare();
        }
        var contender = new Etcd(etcd);
        try {
            System.out.println(contender.version());
        } catch (IOException e) {
            throw usageError(e.getMessage() + "\nInstall etcd, which is the package etcd-server on Debian and etcd on"
                    + " conda-forge and Homebrew, and put it on the PATH or name it with --etcd FILE. To measure Gyre"
                    + " alone, pass --contenders gyre.");
        }
        return contender;
    }
}
