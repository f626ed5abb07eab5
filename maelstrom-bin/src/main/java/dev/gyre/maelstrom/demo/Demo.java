package dev.gyre.maelstrom.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Layout;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.maelstrom.demo.WordCountNodes.Status;
import dev.gyre.workloads.engine.ClusterHost;
import dev.gyre.workloads.engine.NodeEvent;
import dev.gyre.workloads.engine.NodeLifecycle;
import dev.gyre.workloads.engine.Nodes;
import dev.gyre.workloads.engine.Problems;
import dev.gyre.workloads.engine.RunFailure;
import dev.gyre.workloads.text.Phrases;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The script of the demo. It starts a word count, kills and restarts a worker, rescales from three workers to five,
 * kills and restarts the leader, and rescales to two workers. When the job completes, it compares the totals with a
 * sequential count. Each step is printed. If the input ends early, the remaining steps are skipped.
 */
public final class Demo {
    /** The ids of the nodes. */
    public static final List<String> NODES = List.of("n0", "n1", "n2", "n3", "n4");

    /** The initial number of workers. */
    public static final int WORKERS = 3;

    private static final int MORE_WORKERS = 5;
    private static final int FEW_WORKERS = 2;

    /** The pause between two steps, so that a reader can follow. */
    private static final long PAUSE_NANOS = Duration.ofSeconds(3).toNanos();

    /** How long a killed node stays down. */
    private static final long DOWNTIME_NANOS = Duration.ofSeconds(1).toNanos();

    /** The timeout of each step, long enough for a busy machine. */
    private static final long STEP_TIMEOUT_NANOS = Duration.ofSeconds(60).toNanos();

    private static final long REQUEST_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long RETRY_NANOS = Duration.ofMillis(300).toNanos();

    private final Timeline timeline;
    private final Driver driver;
    private final Consumer<String> narrator;
    private final Nodes nodes;
    private final NodeLifecycle cluster;
    private final JobStatusPoller poller;
    private String activity = "starting";
    /** True if the job completed before the script did. */
    private boolean endedEarly;

    private @Nullable RunFailure failure;

    /** Advances the time and delivers node events until a condition holds. */
    @FunctionalInterface
    public interface Driver {
        /**
         * Delivers events to {@code receiver} until {@code isDone} returns true.
         *
         * @param progress supplies a line that describes the current step
         */
        void drive(BooleanSupplier isDone, Consumer<NodeEvent> receiver, Supplier<String> progress)
                throws InterruptedException;
    }

    /**
     * The result of the demo.
     *
     * @param words the number of distinct words
     * @param differences one sentence per wrong total; empty if all are correct
     */
    public record Outcome(int words, List<String> differences) {}

    /**
     * Creates the demo without starting it.
     *
     * @param host runs nodes that are configured with the input and output folders
     * @param narrator receives the narration, one line at a time
     */
    public Demo(Timeline timeline, ClusterHost host, Driver driver, Consumer<String> narrator) {
        this.timeline = timeline;
        this.driver = driver;
        this.narrator = narrator;
        var random = new RandomStreams(0);
        var network = new SimulatedNetwork(
                timeline, Latency.constant(Duration.ZERO), random.fork("latency"), new SimulatedNetwork.Observer() {});
        nodes = new Nodes(Layout.of(NODES), host, timeline, network, new Problems(narrator), this::broken);
        cluster = nodes.cluster();
        cluster.initTimeout(Duration.ofNanos(STEP_TIMEOUT_NANOS));
        poller = new JobStatusPoller(timeline, cluster);
    }

    private String progress() {
        var state = poller.status()
                .filter(status -> !status.workers().isEmpty())
                .map(status -> String.format(
                        Locale.ROOT,
                        "; %,d lines read, workers %s, snapshot %d",
                        poller.lines(),
                        String.join(" ", status.workers()),
                        status.snapshot()))
                .orElse("");
        return now() + activity + state;
    }

    /**
     * Runs the script.
     *
     * @param output the folder for the nodes' totals
     * @throws DemoFailure if a node fails, or a step times out
     */
    public Outcome run(TextInput input, Path output) throws InterruptedException, IOException, DemoFailure {
        start();
        kill("a worker", this::isOrdinaryWorker);
        rescale(MORE_WORKERS);
        kill("the leader", node -> node.equals(status().leader()));
        rescale(FEW_WORKERS);
        activity = "counting the rest";
        while (!isComplete()) {
            long from = timeline.nowNanos();
            await("lines to be read, or the job to end", () -> isComplete() || poller.hasReadSince(from, 0));
        }
        narrate("The job is complete" + (endedEarly ? "; use a larger input to see the remaining steps" : ""));
        return compare(input, output);
    }

    private void start() throws InterruptedException, DemoFailure {
        narrate("Starting nodes " + names(NODES));
        activity = "starting";
        var isUp = new AtomicReference<>(false);
        cluster.start(() -> isUp.set(true));
        await("all nodes to answer init", isUp::get);
        poller.start();
        await("lines to be read", () -> poller.hasReadSince(0, 0) || isComplete());
        narrate("The job is running on workers " + names(status().workers()) + "; the leader is " + status().leader());
    }

    /** Returns whether a node is a worker, not the leader, and not the last node, whose loss would change least. */
    private boolean isOrdinaryWorker(String node) {
        return status().workers().contains(node) && !node.equals(status().leader()) && !node.equals(NODES.getLast());
    }

    private void kill(String what, Predicate<String> chosen) throws InterruptedException, DemoFailure {
        if (!pause()) {
            return;
        }
        await(
                "a node that is " + what,
                () -> isComplete() || cluster.live().stream().anyMatch(chosen));
        var candidate = cluster.live().stream().filter(chosen).findFirst();
        if (candidate.isEmpty() || isComplete()) {
            return;
        }
        var victim = candidate.get();
        var before = status();
        boolean worked = before.workers().contains(victim);
        long killedNanos = timeline.nowNanos();
        var alsoWorked = worked && victim.equals(before.leader()) ? "; it is also a worker" : "";
        narrate("Killing " + what + ", " + victim + ", with kill -9" + alsoWorked);
        cluster.kill(victim);
        poller.forget(victim);
        activity = victim + " is down";
        timeline.after(DOWNTIME_NANOS, () -> {
            cluster.restart(victim);
            narrate("Restarting " + victim);
        });
        long generation = before.generation() + (worked ? 1 : 0);
        await(
                "lines to be read again without " + victim,
                () -> isComplete()
                        || (poller.hasReadSince(killedNanos, generation)
                                && !status().leader().isEmpty()
                                && !(status().leader().equals(victim)
                                        && !cluster.live().contains(victim))));
        narrate("The job resumed " + Phrases.seconds(timeline.nowNanos() - killedNanos, 1)
                + " after the kill, on workers " + names(status().workers()) + "; the leader is " + status().leader());
        await(victim + " to be up again", () -> cluster.live().contains(victim));
    }

    private void rescale(int workers) throws InterruptedException, DemoFailure {
        if (!pause()) {
            return;
        }
        int before = status().workers().size();
        activity = "rescaling from " + before + " to " + workers;
        long askedNanos = timeline.nowNanos();
        var asking = new Rescaling(workers);
        asking.ask();
        await("the job to be rescaled to " + workers + " workers", () -> isComplete() || asking.isDone);
        if (!asking.isDone) {
            endedEarly = true;
            return;
        }
        long doneNanos = timeline.nowNanos();
        await(
                "lines to be read by " + workers + " workers",
                () -> isComplete() || (status().workers().size() == workers && poller.hasReadSince(doneNanos, 0)));
        narrate("Rescaled from " + before + " workers to " + workers + " without stopping the job, in "
                + Phrases.seconds(doneNanos - askedNanos, 1) + ": " + names(status().workers()));
    }

    /** Repeats a rescale request until it succeeds: a node may refuse while it recovers. */
    private final class Rescaling {
        private final int workers;
        private boolean isDone;

        Rescaling(int workers) {
            this.workers = workers;
        }

        void ask() {
            var live = cluster.live();
            var node = live.stream()
                    .filter(it -> !it.equals(status().leader()))
                    .findFirst()
                    .orElse(NODES.getFirst());
            cluster.ask(node, WordCountNodes.askRescale(workers), REQUEST_TIMEOUT_NANOS, this::answered);
        }

        private void answered(Optional<ObjectNode> reply) {
            isDone = reply.filter(WordCountNodes::isRescaled).isPresent();
            if (!isDone) {
                var why = reply.map(body -> body.path("text").asText(body.toString()))
                        .orElse("no answer");
                activity = "rescaling to " + workers + " (" + why + ")";
                timeline.after(RETRY_NANOS, this::ask);
            }
        }
    }

    /** Pauses between two steps. Returns false if the job has completed. */
    private boolean pause() throws InterruptedException, DemoFailure {
        activity = "counting";
        long until = timeline.nowNanos() + PAUSE_NANOS;
        timeline.at(until, () -> {});
        await("time to pass", () -> isComplete() || timeline.nowNanos() >= until);
        endedEarly |= isComplete();
        return !isComplete();
    }

    private Outcome compare(TextInput input, Path output) throws IOException, DemoFailure {
        var counted = WordCountNodes.totals(output);
        var plain = input.plainCount();
        long sum = plain.values().stream().mapToLong(Long::longValue).sum();
        var differences = TextInput.differences(plain, counted);
        if (differences.isEmpty()) {
            narrate("The totals of all " + number(plain.size()) + " distinct words match a sequential count: "
                    + number(sum) + " words, each counted once");
        } else {
            narrate("The totals of " + number(differences.size()) + " of " + number(plain.size())
                    + " distinct words differ from a sequential count");
        }
        return new Outcome(plain.size(), differences);
    }

    private Status status() {
        return poller.status().orElse(new Status("", "", List.of(), 0, 0, 0));
    }

    private boolean isComplete() {
        return status().isComplete();
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException, DemoFailure {
        long deadline = timeline.nowNanos() + STEP_TIMEOUT_NANOS;
        timeline.at(deadline, () -> {});
        driver.drive(
                () -> condition.getAsBoolean() || failure != null || timeline.nowNanos() >= deadline,
                nodes::accept,
                this::progress);
        if (failure != null) {
            throw new DemoFailure(failure.sentence(), failure.logTail());
        }
        if (!condition.getAsBoolean()) {
            throw new DemoFailure(
                    "timed out after " + Duration.ofNanos(STEP_TIMEOUT_NANOS).toSeconds() + " s waiting for " + what
                            + " (" + activity + "). " + state() + " Check the node logs for the cause");
        }
    }

    private String state() {
        return poller.status()
                .map(status -> String.format(
                        Locale.ROOT,
                        "Last status: phase \"%s\", generation %d, workers %s, leader \"%s\", %,d lines read.",
                        status.phase(),
                        status.generation(),
                        names(status.workers()),
                        status.leader(),
                        poller.lines()))
                .orElse("No node reported the job's status.");
    }

    private void broken(RunFailure why) {
        if (failure == null) {
            failure = why;
        }
    }

    private void narrate(String text) {
        narrator.accept(now() + text);
    }

    private String now() {
        return "%7s  ".formatted(Phrases.seconds(timeline.nowNanos(), 1));
    }

    private static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private static String names(List<String> names) {
        return String.join(" ", names);
    }
}
