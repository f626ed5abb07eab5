package dev.gyre.bench.client;

import dev.gyre.bench.OwnAndForeignCpuMeter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** The measurements on one cluster, from its start until it is stopped. Progress is printed to standard error. */
final class ClusterRun {
    /** The load during a warm-up. */
    private static final int WARM_UP_OUTSTANDING = 64;

    /** An unmeasured load before a warm row, since another load takes other paths, which have to be compiled. */
    private static final Duration TRANSITION = Duration.ofSeconds(2);

    /** The load before a leader is killed, so that it dies in a cluster whose members have all joined. */
    private static final Duration BEFORE_KILL = Duration.ofSeconds(1);

    private final Servers servers;
    private final Client client;
    private final long spawnedNanos;
    private final LoadDriver driver;
    private final List<Sample> samples = new ArrayList<>();

    ClusterRun(Servers servers, Client client, long spawnedNanos) {
        this.servers = servers;
        this.client = client;
        this.spawnedNanos = spawnedNanos;
        driver = new LoadDriver(client, System::nanoTime);
    }

    /** Puts the cluster under load without measuring. */
    void warmUpClient(Duration length) throws IOException, InterruptedException {
        System.err.println("  warming up the client for " + length.toSeconds() + " s");
        driver.writeOnce();
        client.prefer(awaitLeader());
        driver.closedLoop(WARM_UP_OUTSTANDING, length);
    }

    /**
     * Measures the given rows of load, and the start and the failover if the plan has them.
     *
     * @throws WrongResult if the state of the cluster does not match the acknowledged writes
     */
    List<Sample> measure(List<Row> rows, Plan plan) throws IOException, InterruptedException {
        driver.writeOnce();
        double startMillis = millisSince(spawnedNanos);
        int leader = awaitLeader();
        System.err.println("  new servers, led by " + Layout.id(leader));
        client.prefer(leader);
        if (plan.rows().contains(Row.START)) {
            add(Row.START, Quantity.TIME, startMillis);
            printProgress(Row.START);
        }
        boolean isWarm = false;
        for (var row : rows) {
            if (row.isWarm() && !isWarm) {
                System.err.println("    warming up for " + plan.warmUp().toSeconds() + " s");
                warmUp(plan.warmUp());
                isWarm = true;
            }
            measure(row, plan);
            printProgress(row);
        }
        verify();
        if (plan.rows().contains(Row.FAIL_OVER)) {
            measureFailOver();
            printProgress(Row.FAIL_OVER);
            verify();
        }
        return samples;
    }

    /** Code that runs once per batch is called most often with one write outstanding, so a third of the time has that. */
    private void warmUp(Duration length) {
        var single = length.dividedBy(3);
        driver.closedLoop(1, single);
        driver.closedLoop(WARM_UP_OUTSTANDING, length.minus(single));
    }

    private void measure(Row row, Plan plan) throws IOException, InterruptedException {
        if (row == Row.MEMORY) {
            add(row, Quantity.RSS, servers.memoryMebibytes("Rss"));
            add(row, Quantity.PSS, servers.memoryMebibytes("Pss"));
            return;
        }
        if (row.isWarm()) {
            client.prefer(awaitLeader());
            load(row, plan, TRANSITION);
        }
        measureLoad(row, () -> load(row, plan, row.isCold() ? plan.coldWindow() : plan.window()));
    }

    private LoadDriver.Result load(Row row, Plan plan, Duration length) {
        return row == Row.FIXED_RATE
                ? driver.fixedRate(plan.rate(), length)
                : driver.closedLoop(row.outstanding, length);
    }

    private void measureLoad(Row row, Supplier<LoadDriver.Result> load) {
        var cpu = new OwnAndForeignCpuMeter();
        long serverCpuBefore = servers.cpuNanos();
        var result = load.get();
        double serverNanos = (double) (servers.cpuNanos() - serverCpuBefore);
        if (result.failed() > 0) {
            System.err.println("    " + result.failed() + " writes failed, the last with " + driver.lastFailure());
        }
        var latencies = result.latencies();
        add(row, Quantity.RATE, result.acknowledged() * 1e9 / result.nanos());
        add(row, Quantity.P50, latencies.getValueAtPercentile(50) / 1e6);
        add(row, Quantity.P99, latencies.getValueAtPercentile(99) / 1e6);
        add(row, Quantity.P999, latencies.getValueAtPercentile(99.9) / 1e6);
        add(row, Quantity.MAX, latencies.getMaxValue() / 1e6);
        add(row, Quantity.SERVER_CPU, serverNanos / 1e3 / result.acknowledged());
        add(row, Quantity.CLIENT_CPU, cpu.ownProcessors() * result.nanos() / 1e3 / result.acknowledged());
        add(row, Quantity.FAILED, (double) result.failed());
        add(row, Quantity.OTHERS, Math.max(0, cpu.processors() - serverNanos / result.nanos()));
    }

    private void measureFailOver() throws IOException, InterruptedException {
        client.prefer((awaitLeader() + 1) % Layout.SERVERS);
        driver.closedLoop(1, BEFORE_KILL);
        int leader = awaitLeader();
        long killed = System.nanoTime();
        servers.kill(leader);
        driver.probe();
        add(Row.FAIL_OVER, Quantity.TIME, millisSince(killed));
    }

    private int awaitLeader() throws IOException, InterruptedException {
        long start = System.nanoTime();
        var leader = client.leader();
        for (; leader.isEmpty(); leader = client.leader()) {
            if (millisSince(start) > Client.TIMEOUT.toMillis()) {
                throw new IOException("the cluster has had no leader for " + Client.TIMEOUT.toSeconds() + " s");
            }
            Thread.sleep(Servers.POLL_INTERVAL);
        }
        return leader.getAsInt();
    }

    private void verify() throws IOException, InterruptedException {
        client.verify(driver.acknowledged(), driver.sent());
    }

    private void add(Row row, Quantity quantity, double value) {
        samples.add(new Sample(row, quantity, value));
    }

    private void printProgress(Row row) {
        var first = samples.stream()
                .filter(sample -> sample.row() == row)
                .findFirst()
                .orElseThrow();
        System.err.printf("    %s: %s %s%n", row.title, first.quantity().format(first.value()), first.quantity().title);
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }
}
