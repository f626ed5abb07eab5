package dev.gyre.bench.raft.groups;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.OtherProcesses;
import dev.gyre.bench.Scratch;
import dev.gyre.bench.raft.groups.GroupsNode.Call;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.host.LocalClient;
import dev.gyre.core.host.LocalHost;
import dev.gyre.core.host.LocalSettings;
import dev.gyre.core.host.Syncs;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code bench/run raft-groups}: what many groups cost at the start, while they are idle, and under writes. */
@Command(
        name = "bench/run raft-groups",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description =
                "Runs many durable Raft groups on three nodes of one JVM, with 512 MB a node; a new JVM for each row.")
public final class RaftGroupsBench implements Callable<Integer> {
    private static final int NODES = 3;
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(50);

    @Option(names = "--groups", split = ",", description = "A row for each number (default: 1,1000).")
    private List<Integer> counts = List.of(1, 1_000);

    @Option(
            names = "--outstanding",
            description = "Writes of 256 bytes under way, in all groups together (default: 16000).")
    private int outstanding = 16_000;

    @Option(names = "--seconds", description = "Of each measurement (default: 5).")
    private int seconds = 5;

    @Option(names = "--warm-up", description = "Seconds of writes before they are measured (default: 30).")
    private int warmUpSeconds = 30;

    @Option(names = "--jvm", paramLabel = "OPTION", description = "One more option for each JVM; may be repeated.")
    private List<String> options = List.of();

    @Option(names = "--row", hidden = true)
    private int groups;

    /** Runs the benchmark. */
    public static void main(String[] args) {
        System.exit(new CommandLine(new RaftGroupsBench()).execute(args));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (groups > 0) {
            measure();
            return 0;
        }
        System.out.println(ChildJvm.machine());
        System.out.println("groups  all led after  elections  idle, all nodes   writes/s  elections under load");
        var jvm = new ArrayList<>(List.of("-Xmx" + NODES * 512 + "m"));
        jvm.addAll(options);
        int status = 0;
        for (int count : counts) {
            var arguments = List.of(
                    "--row=" + count,
                    "--outstanding=" + outstanding,
                    "--seconds=" + seconds,
                    "--warm-up=" + warmUpSeconds);
            var command = new ProcessBuilder(ChildJvm.command(jvm, RaftGroupsBench.class, arguments));
            status |=
                    ChildJvm.run(command.inheritIO(), PATIENCE.plusSeconds(3L * seconds + warmUpSeconds), result -> {});
        }
        return status;
    }

    private void measure() throws IOException, InterruptedException {
        try (var scratch = new Scratch(Path.of(System.getProperty("java.io.tmpdir")));
                var host = LocalHost.of(
                        NODES, LocalSettings.defaults().dataIn(scratch.dir()).syncing(Syncs.THREAD))) {
            long begin = System.nanoTime();
            ServiceFactory<Call, GroupsNode.OfGroup> factory = node -> new GroupsNode(node, groups);
            host.startAll(Call.class, factory);
            var client = host.client(Call.class);
            while (ask(client, 0).leads() < groups) {
                Thread.sleep(POLL);
            }
            System.out.printf(
                    "%,6d %12.1f s %,10d",
                    groups, (System.nanoTime() - begin) / 1e9, ask(client, 0).elections());

            Thread.sleep(Duration.ofSeconds(seconds));
            var idle = new OtherProcesses();
            Thread.sleep(Duration.ofSeconds(seconds));
            System.out.printf("%8.1f %% of CPU", 100 * idle.ownProcessors());

            var warm = load(client, warmUpSeconds);
            begin = System.nanoTime();
            var end = load(client, seconds);
            double rate = (end.applied() - warm.applied()) * 1e9 / (System.nanoTime() - begin);
            System.out.printf("%,11.0f %,21d%n", rate, end.elections() - warm.elections());
            host.nodeIds().forEach(host::kill);
        }
    }

    private Call.Counts load(LocalClient<Call> client, int seconds) throws InterruptedException {
        int each = Math.max(1, outstanding / groups);
        for (long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos(); System.nanoTime() - end < 0; ) {
            ask(client, each);
            Thread.sleep(POLL);
        }
        return ask(client, each);
    }

    /** Sums of all nodes; of the writes, those that the slowest node has applied. */
    private static Call.Counts ask(LocalClient<Call> client, int each) {
        var sum = new Call.Counts(0, 0, Long.MAX_VALUE);
        for (int node = 0; node < NODES; node++) {
            var one = (Call.Counts) client.call("n" + node, new Call.Load(each), PATIENCE)
                    .join()
                    .orThrow();
            sum = new Call.Counts(
                    sum.leads() + one.leads(),
                    sum.elections() + one.elections(),
                    Math.min(sum.applied(), one.applied()));
        }
        return sum;
    }
}
