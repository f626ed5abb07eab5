package dev.gyre.bench.client;

import dev.gyre.bench.ChildJvm;
import dev.gyre.bench.Scratch;
import java.io.IOException;
import java.io.Serializable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * All measurements of one contender in one round, taken in the client's JVM.
 *
 * <p>The first cluster only warms up the client, so that the figures of cold servers do not include the client's class
 * loading and compilation. Each cold row then gets new servers on empty folders, and the warm rows continue on the last
 * of these clusters.
 *
 * @param folder the parent of the servers' folders
 */
record Trial(Contender contender, Plan plan, String folder) implements ChildJvm.Task {
    @FunctionalInterface
    private interface Script {
        void run(ClusterRun run) throws IOException, InterruptedException;
    }

    @Override
    public void run(Consumer<Serializable> results) throws IOException, InterruptedException {
        if (plan.clientWarmUp().isPositive() && !plan.rows().stream().allMatch(Row::isWarm)) {
            onNewCluster(List.of(), run -> run.warmUpClient(plan.clientWarmUp()));
        }
        for (var rows : rowsByCluster()) {
            onNewCluster(plan.jvmOptions(), run -> run.measure(rows, plan).forEach(results));
        }
    }

    /** Returns the rows of load for each cluster. A cluster without any serves for the start and the failover. */
    private List<List<Row>> rowsByCluster() {
        List<List<Row>> clusters = new ArrayList<>();
        for (var row : plan.rows()) {
            if (row.isCold() || (row.isWarm() && clusters.isEmpty())) {
                clusters.add(new ArrayList<>(List.of(row)));
            } else if (row.isWarm()) {
                clusters.getLast().add(row);
            }
        }
        if (plan.rows().contains(Row.START) || plan.rows().contains(Row.FAIL_OVER)) {
            while (clusters.size() < plan.starts()) {
                clusters.add(List.of());
            }
        }
        return clusters;
    }

    private void onNewCluster(List<String> jvmOptions, Script script) throws IOException, InterruptedException {
        var layout = Layout.withFreePorts(Files.createTempDirectory(Path.of(folder), contender.name()), jvmOptions);
        try (var servers = new Servers(contender, layout)) {
            long spawned = System.nanoTime();
            servers.start();
            try (var client = contender.connect(servers)) {
                script.run(new ClusterRun(servers, client, spawned));
            } catch (IOException | RuntimeException e) {
                servers.printLogs();
                throw e;
            }
            if (!jvmOptions.isEmpty()) {
                servers.stopGracefully();
            }
        } finally {
            Scratch.delete(layout.folder());
        }
    }
}
