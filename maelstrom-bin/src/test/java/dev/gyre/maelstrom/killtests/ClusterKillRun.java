package dev.gyre.maelstrom.killtests;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Layout;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.maelstrom.process.ProcessClusterHost;
import dev.gyre.maelstrom.process.ProcessDriver;
import dev.gyre.maelstrom.process.ProcessSpec;
import dev.gyre.workloads.engine.Nodes;
import dev.gyre.workloads.engine.Problems;
import dev.gyre.workloads.json.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A run of a request-serving job on five processes. It kills workers one after another, and measures the time until all
 * keys are served again. It then kills a majority of the nodes for a while, during which nothing may be acknowledged
 * and memory must stay bounded.
 */
final class ClusterKillRun {
    static final List<String> NODES = List.of("n0", "n1", "n2", "n3", "n4");
    private static final int KEYS = 64;
    private static final long PATIENCE_NANOS = Duration.ofSeconds(60).toNanos();
    private static final long CALM_NANOS = Duration.ofSeconds(1).toNanos();
    /** The grace period in which requests in flight may still be answered after the quorum is lost. */
    private static final long DYING_NANOS = Duration.ofSeconds(3).toNanos();

    private static final double NANOS_PER_SECOND = 1e9;

    private final Timeline timeline = new Timeline();
    private final Consumer<String> progress;
    private final ProcessClusterHost host;
    private final ProcessDriver driver;
    private final Nodes nodes;
    private final Questioner questioner;
    private final RandomGenerator random;
    private @Nullable String failure;

    /**
     * The parameters of a run.
     *
     * @param command the command that starts a node
     * @param kills the number of workers to kill
     * @param withoutQuorum the duration of the phase without a quorum, in seconds; 0 skips it
     * @param seed determines which nodes are killed, and when
     */
    record Settings(List<String> command, int kills, int withoutQuorum, long seed) {}

    /**
     * The results of a run.
     *
     * @param recoveries the times from each kill until all keys were served, in nanoseconds, sorted
     * @param heaps the live heap of each surviving node, in bytes, at the start and the end of the quorum loss
     * @param late the adds that were acknowledged without a quorum
     * @param returnNanos the time from restarting the missing nodes until all keys were served
     */
    record Report(
            List<Long> recoveries,
            List<Long> heaps,
            long late,
            long returnNanos,
            long acknowledged,
            List<String> violations) {
        long medianNanos() {
            return recoveries.isEmpty() ? 0 : recoveries.get(recoveries.size() / 2);
        }
    }

    private ClusterKillRun(Settings settings, Path folder, Consumer<String> progress) throws IOException {
        this.progress = progress;
        var random = new RandomStreams(settings.seed());
        var network = new SimulatedNetwork(
                timeline, Latency.constant(Duration.ZERO), random.fork("latency"), new SimulatedNetwork.Observer() {});
        host = new ProcessClusterHost(new ProcessSpec(
                settings.command(),
                folder,
                Files.createDirectories(folder.resolve("node-logs")),
                folder.resolve("node-data").toAbsolutePath(),
                Optional.empty()));
        driver =
                new ProcessDriver(host.events(), timeline, Duration.ofSeconds(1).toNanos());
        nodes = new Nodes(
                Layout.of(NODES), host, timeline, network, new Problems(line -> {}), why -> failure = why.sentence());
        nodes.cluster().initTimeout(Duration.ofNanos(PATIENCE_NANOS));
        questioner = new Questioner(timeline, nodes.cluster(), KEYS);
        this.random = random.fork("victims");
    }

    static Report run(Settings settings, Path folder, Consumer<String> progress)
            throws IOException, InterruptedException {
        var run = new ClusterKillRun(settings, folder, progress);
        try {
            return run.run(settings);
        } finally {
            run.host.close();
        }
    }

    private Report run(Settings settings) throws IOException, InterruptedException {
        var isUp = new boolean[1];
        nodes.cluster().start(() -> isUp[0] = true);
        await("all nodes to start", () -> isUp[0]);
        questioner.start();
        await("all keys to be answered", () -> questioner.isAnsweredSince(0));
        var recoveries = new ArrayList<Long>();
        for (int i = 0; i < settings.kills(); i++) {
            recoveries.add(kill(i));
        }
        Collections.sort(recoveries);
        return settings.withoutQuorum() > 0
                ? loseQuorum(
                        recoveries, Duration.ofSeconds(settings.withoutQuorum()).toNanos())
                : report(recoveries, List.of(), 0, 0);
    }

    private Report loseQuorum(List<Long> recoveries, long nanos) throws IOException, InterruptedException {
        var lost = NODES.subList(2, NODES.size());
        lost.forEach(nodes.cluster()::kill);
        pause(DYING_NANOS);
        long before = questioner.acknowledged();
        var heaps = new ArrayList<>(heapsOfLive());
        pause(nanos);
        heaps.addAll(heapsOfLive());
        long late = questioner.acknowledged() - before;
        long from = timeline.nowNanos();
        lost.forEach(nodes.cluster()::restart);
        await("all keys to be answered again", () -> questioner.isAnsweredSince(from));
        return report(recoveries, heaps, late, timeline.nowNanos() - from);
    }

    private Report report(List<Long> recoveries, List<Long> heaps, long late, long returnNanos) {
        return new Report(
                recoveries, heaps, late, returnNanos, questioner.acknowledged(), List.copyOf(questioner.violations()));
    }

    private long kill(int number) throws InterruptedException {
        pause(CALM_NANOS + random.nextLong(CALM_NANOS));
        var workers = new ArrayList<String>();
        nodes.cluster()
                .ask(
                        nodes.cluster().live().getFirst(),
                        Json.body("job_status"),
                        CALM_NANOS,
                        reply -> addWorkers(reply, workers));
        await("a node to tell who works", () -> !workers.isEmpty());
        var victim = workers.get(random.nextInt(workers.size()));
        long killedNanos = timeline.nowNanos();
        nodes.cluster().kill(victim);
        await("all keys to be answered after the death of " + victim, () -> questioner.isAnsweredSince(killedNanos));
        long recovery = timeline.nowNanos() - killedNanos;
        progress.accept(String.format(
                Locale.ROOT,
                "%d: %s is killed, answers after %.2f s",
                number + 1,
                victim,
                recovery / NANOS_PER_SECOND));
        nodes.cluster().restart(victim);
        await(victim + " to be back", () -> nodes.cluster().live().contains(victim));
        return recovery;
    }

    private static void addWorkers(Optional<ObjectNode> reply, List<String> workers) {
        reply.ifPresent(body -> body.path("workers").forEach(worker -> workers.add(worker.asText())));
    }

    private void pause(long nanos) throws InterruptedException {
        long until = timeline.nowNanos() + nanos;
        timeline.at(until, () -> {});
        drive(() -> timeline.nowNanos() >= until);
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException {
        long deadline = timeline.nowNanos() + PATIENCE_NANOS;
        timeline.at(deadline, () -> {});
        drive(() -> condition.getAsBoolean() || timeline.nowNanos() >= deadline);
        if (!condition.getAsBoolean()) {
            throw new IllegalStateException("waited a minute for " + what + ", in vain");
        }
    }

    private void drive(BooleanSupplier isOver) throws InterruptedException {
        driver.drive(() -> isOver.getAsBoolean() || failure != null, nodes::accept, () -> {});
        if (failure != null) {
            throw new IllegalStateException(failure);
        }
    }

    /** Returns the live heap of each running node after a full collection, in bytes. */
    private List<Long> heapsOfLive() throws IOException, InterruptedException {
        var heaps = new ArrayList<Long>();
        for (var node : nodes.cluster().live()) {
            heaps.add(livingBytes(host.pid(node)));
        }
        return heaps;
    }

    private static long livingBytes(long pid) throws IOException, InterruptedException {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        var process = new ProcessBuilder(jcmd, Long.toString(pid), "GC.class_histogram")
                .redirectErrorStream(true)
                .start();
        var out = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!process.waitFor(30, TimeUnit.SECONDS)) {
            throw new IOException("jcmd does not end");
        }
        var total = out.lines().filter(line -> line.startsWith("Total")).findFirst();
        var words = total.orElseThrow(() -> new IOException("jcmd said: " + out))
                .trim()
                .split("\\s+", -1);
        return Long.parseLong(words[2]);
    }
}
