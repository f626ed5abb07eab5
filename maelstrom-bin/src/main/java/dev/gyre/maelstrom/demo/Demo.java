package dev.gyre.maelstrom.demo;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.RandomStreams;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.maelstrom.demo.WordCountNodes.Status;
import dev.gyre.maelstrom.engine.ClusterHost;
import dev.gyre.maelstrom.engine.NodeEvent;
import dev.gyre.maelstrom.engine.NodeLifecycle;
import dev.gyre.maelstrom.engine.Nodes;
import dev.gyre.maelstrom.engine.Problems;
import dev.gyre.maelstrom.engine.RunFailure;
import dev.gyre.maelstrom.text.Phrases;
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
 * The script of the demonstration: nodes start and count; a worker is killed and restarted; the job is rescaled from three workers to five;
 * the leader is killed and restarted; the job is rescaled to two workers, and ends; its totals are compared with a plain count. Each step
 * is printed. If the input ends early, the remaining steps are skipped.
 */
public final class Demo {
    /** The nodes. */
    public static final List<String> NODES = List.of("n0", "n1", "n2", "n3", "n4");

    /** The number of workers at first. */
    public static final int WORKERS = 3;

    private static final int MORE_WORKERS = 5;
    private static final int FEW_WORKERS = 2;

    /** The pause between two steps, so that a reader can follow. */
    private static final long PAUSE_NANOS = Duration.ofSeconds(3).toNanos();

    /** How long a killed node stays down. */
    private static final long AWAY_NANOS = Duration.ofSeconds(1).toNanos();

    /** Time-out for each step, long enough for a busy machine. */
    private static final long PATIENCE_NANOS = Duration.ofSeconds(60).toNanos();

    private static final long ANSWER_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long AGAIN_NANOS = Duration.ofMillis(300).toNanos();

    private final Timeline timeline;
    private final Driver driver;
    private final Consumer<String> teller;
    private final Nodes nodes;
    private final NodeLifecycle cluster;
    private final JobStatusPoller watch;
    private String doing = "starting";
    /** The job ended before the script. */
    private boolean isCut;

    private @Nullable RunFailure failure;

    /** Advances the time and delivers node events until a condition holds. */
    @FunctionalInterface
    public interface Driver {
        /**
         * Drives.
         *
         * @param progress says what goes on, in a line, for whoever waits
         */
        void drive(BooleanSupplier isDone, Consumer<NodeEvent> receiver, Supplier<String> progress)
                throws InterruptedException;
    }

    /**
     * The outcome.
     *
     * @param words the number of different words
     * @param differences a sentence per wrong total; empty if all are right
     */
    public record Outcome(int words, List<String> differences) {}

    /**
     * A script that has not begun.
     *
     * @param host runs the nodes, which are told where the input and the output are
     * @param teller is told the story, a line at a time
     */
    public Demo(Timeline timeline, ClusterHost host, Driver driver, Consumer<String> teller) {
        this.timeline = timeline;
        this.driver = driver;
        this.teller = teller;
        var random = new RandomStreams(0);
        var network = new SimulatedNetwork(
                timeline, Latency.constant(Duration.ZERO), random.fork("latency"), new SimulatedNetwork.Observer() {});
        nodes = new Nodes(NODES, host, timeline, network, new Problems(teller), this::broken);
        cluster = nodes.cluster();
        cluster.initTimeout(Duration.ofNanos(PATIENCE_NANOS));
        watch = new JobStatusPoller(timeline, cluster);
    }

    private String progress() {
        var state = watch.status()
                .filter(status -> !status.workers().isEmpty())
                .map(status -> String.format(
                        Locale.ROOT,
                        "; %,d lines read, workers %s, snapshot %d",
                        watch.lines(),
                        String.join(" ", status.workers()),
                        status.snapshot()))
                .orElse("");
        return now() + doing + state;
    }

    /**
     * Runs the script.
     *
     * @param output the folder for the nodes' totals
     * @throws DemoFailure if a node fails, or a step times out
     */
    public Outcome run(TextInput input, Path output) throws InterruptedException, IOException, DemoFailure {
        start();
        kill("a worker", this::isMiddling);
        rescale(MORE_WORKERS);
        kill("the node that decides", node -> node.equals(status().leader()));
        rescale(FEW_WORKERS);
        doing = "counting the rest";
        while (!isComplete()) {
            long from = timeline.nowNanos();
            await("lines to be read, or the job to end", () -> isComplete() || watch.flowsSince(from, 0));
        }
        tell("The job is complete" + (isCut ? ": with a larger text the story is longer" : ""));
        return compare(input, output);
    }

    private void start() throws InterruptedException, DemoFailure {
        tell(names(NODES) + " start");
        doing = "starting";
        var isUp = new AtomicReference<>(false);
        cluster.start(() -> isUp.set(true));
        await("all nodes to answer init", isUp::get);
        watch.start();
        await("lines to be read", () -> watch.flowsSince(0, 0) || isComplete());
        tell("Lines are read by " + names(status().workers()) + "; " + status().leader() + " decides");
    }

    /** Whether a node is a worker and not the leader; and not the last worker, whose loss would change least. */
    private boolean isMiddling(String node) {
        return status().workers().contains(node) && !node.equals(status().leader()) && !node.equals(NODES.getLast());
    }

    private void kill(String what, Predicate<String> chosen) throws InterruptedException, DemoFailure {
        if (!goOn()) {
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
        var alsoWorked = worked && victim.equals(before.leader()) ? "; it worked, too" : "";
        tell(what.substring(0, 1).toUpperCase(Locale.ROOT) + what.substring(1) + ", " + victim + ", is killed (kill -9)"
                + alsoWorked);
        cluster.kill(victim);
        watch.forget(victim);
        doing = victim + " is down";
        timeline.after(AWAY_NANOS, () -> {
            cluster.restart(victim);
            tell(victim + " is started again");
        });
        long generation = before.generation() + (worked ? 1 : 0);
        await(
                "lines to be read again without " + victim,
                () -> isComplete()
                        || (watch.flowsSince(killedNanos, generation)
                                && !status().leader().isEmpty()
                                && !(status().leader().equals(victim)
                                        && !cluster.live().contains(victim))));
        tell("Lines are read again, " + Phrases.seconds(timeline.nowNanos() - killedNanos, 1) + " after the kill, by "
                + names(status().workers()) + "; " + status().leader() + " decides");
        await(victim + " to be up again", () -> cluster.live().contains(victim));
    }

    private void rescale(int workers) throws InterruptedException, DemoFailure {
        if (!goOn()) {
            return;
        }
        int before = status().workers().size();
        doing = "rescaling from " + before + " to " + workers;
        long askedNanos = timeline.nowNanos();
        var asking = new Rescaling(workers);
        asking.ask();
        await("the job to be rescaled to " + workers + " workers", () -> isComplete() || asking.isDone);
        if (!asking.isDone) {
            isCut = true;
            return;
        }
        long doneNanos = timeline.nowNanos();
        await(
                "lines to be read by " + workers + " workers",
                () -> isComplete() || (status().workers().size() == workers && watch.flowsSince(doneNanos, 0)));
        tell("Rescaled from " + before + " workers to " + workers + " while it counts, in "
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
            cluster.ask(node, WordCountNodes.askRescale(workers), ANSWER_NANOS, this::answered);
        }

        private void answered(Optional<ObjectNode> reply) {
            isDone = reply.filter(WordCountNodes::isRescaled).isPresent();
            if (!isDone) {
                var why = reply.map(body -> body.path("text").asText(body.toString()))
                        .orElse("no answer");
                doing = "rescaling to " + workers + " (" + why + ")";
                timeline.after(AGAIN_NANOS, this::ask);
            }
        }
    }

    /** Waits for a while. Returns false if the job has ended. */
    private boolean goOn() throws InterruptedException, DemoFailure {
        doing = "counting";
        long until = timeline.nowNanos() + PAUSE_NANOS;
        timeline.at(until, () -> {});
        await("time to pass", () -> isComplete() || timeline.nowNanos() >= until);
        isCut |= isComplete();
        return !isComplete();
    }

    private Outcome compare(TextInput input, Path output) throws IOException, DemoFailure {
        var counted = WordCountNodes.totals(output);
        var plain = input.plainCount();
        long sum = plain.values().stream().mapToLong(Long::longValue).sum();
        var differences = TextInput.differences(plain, counted);
        if (differences.isEmpty()) {
            tell("The totals of all " + number(plain.size()) + " different words are those of a plain count: "
                    + number(sum) + " words, each counted once");
        } else {
            tell("The totals of " + number(differences.size()) + " of " + number(plain.size())
                    + " different words are not those of a plain count");
        }
        return new Outcome(plain.size(), differences);
    }

    private Status status() {
        return watch.status().orElse(new Status("", "", List.of(), 0, 0, 0));
    }

    private boolean isComplete() {
        return status().isComplete();
    }

    private void await(String what, BooleanSupplier condition) throws InterruptedException, DemoFailure {
        long deadline = timeline.nowNanos() + PATIENCE_NANOS;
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
                    "timed out after " + Duration.ofNanos(PATIENCE_NANOS).toSeconds() + " s waiting for " + what + " ("
                            + doing + "). " + state() + " The logs of the nodes may tell why");
        }
    }

    private String state() {
        return watch.status()
                .map(status -> String.format(
                        Locale.ROOT,
                        "The last that was heard: phase \"%s\", generation %d, workers %s, leader \"%s\", %,d lines read.",
                        status.phase(),
                        status.generation(),
                        names(status.workers()),
                        status.leader(),
                        watch.lines()))
                .orElse("No node told how the job stands.");
    }

    private void broken(RunFailure why) {
        if (failure == null) {
            failure = why;
        }
    }

    private void tell(String text) {
        teller.accept(now() + text);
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
