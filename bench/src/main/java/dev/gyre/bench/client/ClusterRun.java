package dev.gyre.bench.client;

import dev.gyre.bench.OwnAndForeignCpuMeter;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The measurements on one cluster, from its start until it is stopped. Progress is printed to standard error. */
final class ClusterRun {
    /** The load during a warm-up. */
    private static final int WARM_UP_OUTSTANDING = 64;

    /** An unmeasured load before a warm row, since another load takes other paths, which have to be compiled. */
    private static final Duration TRANSITION = Duration.ofSeconds(2);

    /** The load before a leader is killed, so that it dies in a cluster whose members have all joined. */
    private static final Duration BEFORE_KILL = Duration.ofSeconds(1);

    /** The pause between two requests for the servers' status, while a row waits for snapshots. */
    private static final Duration STATUS_INTERVAL = Duration.ofSeconds(1);

    /** Several times what the log of the largest state needs to reach its next snapshot. */
    private static final Duration SNAPSHOT_PATIENCE = Duration.ofMinutes(4);

    private final Servers servers;
    private final Client client;
    private final long spawnedNanos;
    private final LoadDriver driver;

    /** Queries have a driver of their own, since they must not count as writes. */
    private final LoadDriver queryDriver;

    private final List<Sample> samples = new ArrayList<>();

    ClusterRun(Servers servers, Client client, long spawnedNanos) {
        this.servers = servers;
        this.client = client;
        this.spawnedNanos = spawnedNanos;
        driver = new LoadDriver(client, System::nanoTime);
        queryDriver = new LoadDriver(client, System::nanoTime);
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
        if (!rows.isEmpty()) {
            client.fill();
        }
        boolean isWarm = false;
        for (var row : rows) {
            if (row.isWarm() && !isWarm) {
                System.err.println("    warming up for " + plan.warmUp().toSeconds() + " s");
                warmUp(rows, plan);
                isWarm = true;
            }
            measure(row, plan);
            printProgress(row);
        }
        client.select(Shape.ONE_CLIENT);
        verify();
        if (plan.rows().contains(Row.FAIL_OVER)) {
            measureFailOver();
            printProgress(Row.FAIL_OVER);
            verify();
        }
        return samples;
    }

    /**
     * Code that runs once per batch is called most often with one write outstanding, so a third of the time has that.
     * Other shapes of requests share another third. A fixed rate takes paths of its own, and gets the last two thirds.
     */
    private void warmUp(List<Row> rows, Plan plan) throws IOException, InterruptedException {
        var third = plan.warmUp().dividedBy(3);
        var others = rows.stream()
                .filter(row -> row.shape.isQuery() || row.shape.hasManyClients())
                .toList();
        for (var row : others) {
            client.select(row.shape);
            load(row, plan, third.dividedBy(others.size()), () -> true);
        }
        client.select(Shape.ONE_CLIENT);
        driver.closedLoop(1, third);
        if (rows.contains(Row.SNAPSHOTS_RATE)) {
            driver.fixedRate(plan.rate(), third.multipliedBy(2), () -> true);
        } else {
            driver.closedLoop(WARM_UP_OUTSTANDING, others.isEmpty() ? third.multipliedBy(2) : third);
        }
    }

    private void measure(Row row, Plan plan) throws IOException, InterruptedException {
        if (row == Row.MEMORY) {
            add(row, Quantity.RSS, servers.memoryMebibytes("Rss"));
            add(row, Quantity.PSS, servers.memoryMebibytes("Pss"));
            return;
        }
        client.select(row.shape);
        if (row == Row.RESTART) {
            measureRestart();
            return;
        }
        if (row.isWarm()) {
            client.prefer(awaitLeader());
            load(row, plan, TRANSITION, () -> true);
        }
        if (row.spansSnapshots()) {
            measureThroughSnapshots(row, plan);
        } else {
            measureLoad(row, () -> load(row, plan, row.isCold() ? plan.coldWindow() : plan.window(), () -> true));
        }
    }

    private LoadDriver driverOf(Row row) {
        return row.shape.isQuery() ? queryDriver : driver;
    }

    private LoadDriver.Result load(Row row, Plan plan, Duration length, BooleanSupplier mayEnd) {
        return row.outstanding == 0
                ? driverOf(row).fixedRate(plan.rate(), length, mayEnd)
                : driverOf(row).closedLoop(row.outstanding, length, mayEnd);
    }

    private void measureThroughSnapshots(Row row, Plan plan) throws IOException, InterruptedException {
        var window = new SnapshotWindow(client.progress());
        var observer = new FutureTask<>(() -> observe(window, plan.snapshotWindow()));
        Thread.ofPlatform().daemon().name("status").start(observer);
        var result = measureLoad(row, () -> load(row, plan, plan.snapshotWindow(), observer::isDone));
        try {
            if (!observer.get()) {
                throw new IOException("a server has taken no snapshot within " + SNAPSHOT_PATIENCE);
            }
        } catch (ExecutionException e) {
            throw new IOException("the status of the servers cannot be read: " + e.getCause(), e);
        }
        add(row, Quantity.SNAPSHOTS, window.snapshots());
        window.observe(client.progress());
        add(row, Quantity.TERMS, (double) window.terms());
        add(row, Quantity.SILENCE, result.silenceNanos() / 1e6);
        add(row, Quantity.WINDOW, result.nanos() / 1e9);
    }

    /** Polls the servers for at least the given time, and returns whether each has taken a snapshot. */
    private boolean observe(SnapshotWindow window, Duration length) throws IOException, InterruptedException {
        long start = System.nanoTime();
        while (millisSince(start) < (window.isComplete() ? length : length.plus(SNAPSHOT_PATIENCE)).toMillis()) {
            window.observe(client.progress());
            Thread.sleep(STATUS_INTERVAL);
        }
        return window.isComplete();
    }

    private void measureRestart() throws IOException, InterruptedException {
        servers.close();
        long killed = System.nanoTime();
        servers.start();
        servers.awaitListening();
        client.reconnect();
        driver.writeOnce();
        add(Row.RESTART, Quantity.TIME, millisSince(killed));
    }

    private LoadDriver.Result measureLoad(Row row, Supplier<LoadDriver.Result> load) throws IOException {
        double diskBytesBefore = servers.diskBytes();
        long kernelCpuBefore = UnchargedTime.kernelThreadNanos();
        long stolenBefore = UnchargedTime.stolenNanos();
        var cpu = new OwnAndForeignCpuMeter();
        long serverCpuBefore = servers.cpuNanos();
        var result = load.get();
        double serverNanos = (double) (servers.cpuNanos() - serverCpuBefore);
        double clientNanos = cpu.ownProcessors() * result.nanos();
        double foreignNanos = cpu.processors() * result.nanos();
        double kernelNanos =
                (double) Math.max(0, UnchargedTime.kernelThreadNanos() - kernelCpuBefore); // a thread may have ended
        if (result.failed() > 0) {
            System.err.println("    " + result.failed() + " requests failed, the last with "
                    + driverOf(row).lastFailure());
        }
        var latencies = result.latencies();
        add(row, Quantity.RATE, result.acknowledged() * 1e9 / result.nanos());
        add(row, Quantity.P50, latencies.getValueAtPercentile(50) / 1e6);
        add(row, Quantity.P99, latencies.getValueAtPercentile(99) / 1e6);
        add(row, Quantity.P999, latencies.getValueAtPercentile(99.9) / 1e6);
        add(row, Quantity.MAX, latencies.getMaxValue() / 1e6);
        add(row, Quantity.SERVER_CPU, serverNanos / 1e3 / result.acknowledged());
        add(row, Quantity.CLIENT_CPU, clientNanos / 1e3 / result.acknowledged());
        add(row, Quantity.CPU, (serverNanos + clientNanos + kernelNanos) / 1e3 / result.acknowledged());
        add(row, Quantity.KERNEL, kernelNanos / result.nanos());
        add(row, Quantity.FAILED, (double) result.failed());
        add(row, Quantity.OTHERS, Math.max(0, (foreignNanos - serverNanos - kernelNanos) / result.nanos()));
        add(row, Quantity.STOLEN, (double) (UnchargedTime.stolenNanos() - stolenBefore) / result.nanos());
        add(row, Quantity.DISK, (servers.diskBytes() - diskBytesBefore) / result.acknowledged());
        return result;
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
        var figures = samples.stream()
                .filter(sample -> sample.row() == row)
                .map(sample ->
                        sample.quantity().title + ": " + sample.quantity().format(sample.value()))
                .collect(Collectors.joining(" | "));
        System.err.printf("    %s | %s%n", row.title, figures);
    }

    private static double millisSince(long nanos) {
        return (System.nanoTime() - nanos) / 1e6;
    }
}
