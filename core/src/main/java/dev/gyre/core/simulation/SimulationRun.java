package dev.gyre.core.simulation;

import dev.gyre.core.StorageException;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.simulation.RecordingRandom.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One run of a {@link Simulation}, as its {@link Scenario} sees it: the cluster, clients, time and chance. For one thread.
 *
 * @param <M> the payloads of the nodes
 */
public final class SimulationRun<M> {
    private static final String PARTITION = "partition";

    /** When so small a share of the time to settle is over, who has ended meanwhile is started once more. */
    private static final int RESTART_SHARE = 10;

    /** How long the last requests have to be answered. */
    private static final Duration LAST_REPLIES = Duration.ofSeconds(5);

    private final PayloadTypes<M> types;
    private final Trace trace;
    private final Timeline timeline;
    private final SimulatedNetwork network;
    private final RandomStreams streams;
    private final RecordingRandom random;
    private final List<String> founders;
    /** The founders and the nodes that may join, without the services beside the cluster. */
    private final List<String> machines;

    private final List<Note> journal = new ArrayList<>();
    private final Optional<ReplicaComparison> replicas;
    private Optional<SimulatedOperator> operator = Optional.empty();
    private final Map<String, SimulatedNode<?, ?>> nodes = new TreeMap<>();
    private final List<Runnable> whenSettled = new ArrayList<>();
    private final List<Runnable> checks = new ArrayList<>();
    private final List<SimulatedNetwork.Observer> observers = new ArrayList<>();
    private final long chaosNanos;
    private @Nullable Throwable nodeFailure;
    private final Simulation<M, ?> simulation;
    private int clients;
    /** How many actions were due so far. */
    private int due;

    private boolean isFinished;

    /** Something that the operator did. */
    record Note(Duration at, String text) {}

    SimulationRun(Simulation<M, ?> simulation, RandomStreams streams, Trace trace) {
        this.simulation = simulation;
        this.types = PayloadTypes.of(simulation.payloads());
        this.trace = trace;
        this.observers.add(trace);
        this.timeline = trace.timeline;
        this.streams = streams;
        this.random = new RecordingRandom(streams.fork("clients"));
        this.founders = simulation.nodeIds();
        this.machines = simulation.machines();
        this.replicas =
                simulation.checksReplicas() ? Optional.of(new ReplicaComparison(trace::content)) : Optional.empty();
        this.chaosNanos = simulation.chaosNanos();
        this.network = new SimulatedNetwork(timeline, simulation.latency(), streams.fork("network"), new Messages());
    }

    /** Returns the ids of the nodes. With administration, these are the voters that the operator confirmed last. */
    public List<String> nodeIds() {
        return operator.map(SimulatedOperator::voters).orElse(founders);
    }

    /**
     * Returns one of the nodes, drawn from the clients' random numbers. With administration, it is any node that the
     * operator has not stopped, so it may be one that has been removed or has yet to be added.
     */
    public String anyNode() {
        var candidates = operator.isEmpty()
                ? founders
                : machines.stream().filter(id -> !node(id).isSwitchedOff()).toList();
        return candidates.get(random.nextInt(candidates.size()));
    }

    /** Returns the steps of administration that the operator has completed so far, in the order of their completion. */
    public List<AdminPlan.Step> administered() {
        return operator.map(SimulatedOperator::completed).orElse(List.of());
    }

    /** Returns what the operator has done so far. */
    List<Note> journal() {
        return journal;
    }

    /** The clients' random numbers. */
    public RandomGenerator random() {
        return random;
    }

    /** The time since the run began, in nanoseconds. */
    public long nowNanos() {
        return timeline.nowNanos();
    }

    /** A new client. */
    public SimulatedClient<M> client() {
        return new SimulatedClient<>("c" + ++clients, types, timeline, network);
    }

    /** Returns a new client that speaks another protocol of the nodes, such as that of an embedded service. */
    public <P> SimulatedClient<P> client(Class<P> payloads) {
        return new SimulatedClient<>("c" + ++clients, PayloadTypes.of(payloads), timeline, network);
    }

    /** Does something once, after a time. */
    public void after(Duration delay, Runnable action) {
        timeline.after(delay.toNanos(), action);
    }

    /** Does something again and again while faults go on, first after one period. */
    public void every(Duration period, Runnable action) {
        timeline.after(period.toNanos(), () -> {
            if (timeline.nowNanos() <= chaosNanos) {
                simulation.action(due++).ifPresent(known -> random.during(known, action));
                every(period, action);
            }
        });
    }

    /** Does something once all faults are mended and the cluster has had its time to settle: the last requests, most often. */
    public void whenSettled(Runnable action) {
        whenSettled.add(action);
    }

    /** Checks something at the very end, when the last requests have been answered. What it throws fails the run. */
    public void check(Runnable assertion) {
        checks.add(assertion);
    }

    /**
     * Tells somebody else of all messages too, those of clients among them; asked for before the run begins. What is {@linkplain #inject injected} when a message was
     * {@linkplain SimulatedNetwork.Observer#taken taken} strikes before anything else happens: so a node can be ended between two messages.
     */
    public void observe(SimulatedNetwork.Observer observer) {
        observers.add(observer);
    }

    /**
     * Nothing more is to come: at once all is mended that is not, and the last requests are made. Called while these are answered, it ends that too. Without it
     * each phase takes all of its time.
     */
    public void finish() {
        isFinished = true;
    }

    /** The actions of {@link #every} that were carried out. */
    List<Action> actions() {
        return random.actions();
    }

    /** Brings a fault about now. */
    public void inject(Fault fault) {
        trace.event("fault", fault.toString());
        switch (fault) {
            case Fault.Partition(List<List<String>> groups) -> partition(groups);
            case Fault.HealPartition() -> network.mend(PARTITION);
            case Fault.OneWayCut(String src, String dest) -> network.cut(link(src, dest), src, dest);
            case Fault.HealOneWayCut(String src, String dest) -> network.mend(link(src, dest));
            case Fault.SlowLink(String src, String dest, double factor) -> network.slow(src, dest, factor);
            case Fault.ClogLink(String src, String dest) -> network.clog(src, dest);
            case Fault.UnclogLink(String src, String dest) -> network.unclog(src, dest);
            case Fault.HealLinks() -> network.heal();
            case Fault.Loss(double probability) -> {
                network.lose(probability);
                machines.forEach(id -> node(id).loseWork(probability)); // not of services beside the cluster
            }
            case Fault.Duplication(double probability) -> network.duplicate(probability);
            case Fault.Crash(String node) -> node(node).crash();
            case Fault.Restart(String node) -> node(node).start();
            case Fault.Pause(String node) -> node(node).pause();
            case Fault.Resume(String node) -> node(node).resume();
            case Fault.Clock(String node, Duration jump, double rate) ->
                node(node).skew(jump, rate);
            case Fault.SlowDisk(String node, double factor) -> node(node).slowDisk(factor);
            case Fault.FullDisk(String node) -> node(node).fillDisk(true);
            case Fault.FailingDisk(String node) -> node(node).failSyncs(true);
            case Fault.MendDisk(String node) -> mendDisk(node(node));
            case Fault.FlippedBit(String node, double where) -> {
                var victim = node(node);
                if (operator.map(it -> it.toleratesCorruption(node)).orElse(true)) {
                    victim.corruptDisk(where);
                }
            }
        }
    }

    private static void mendDisk(SimulatedNode<?, ?> node) {
        node.slowDisk(1);
        node.fillDisk(false);
        node.failSyncs(false);
    }

    private static String link(String src, String dest) {
        return "one-way cut " + src + " > " + dest;
    }

    private SimulatedNode<?, ?> node(String id) {
        var node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException(id + " is none of the nodes " + nodes.keySet());
        }
        return node;
    }

    private void partition(List<List<String>> groups) {
        for (var src : machines) {
            for (var dest : machines) {
                boolean together = groups.stream().anyMatch(group -> group.contains(src) && group.contains(dest));
                if (!together && !src.equals(dest)) {
                    network.cut(PARTITION, src, dest);
                }
            }
        }
    }

    /** Goes through the phases of a run: faults, the time to settle, the last requests, and the checks. */
    void play(Scenario<M> scenario, FaultPlan struck, Duration chaos, Duration settle) {
        for (var step : struck.steps()) {
            if (step.at().compareTo(chaos) < 0) {
                timeline.at(step.at().toNanos(), () -> inject(step.fault()));
            }
        }
        scenario.play(this);
        advance(chaos);
        healAll();
        operator.ifPresent(SimulatedOperator::windUp);
        advance(chaos.plus(settle.dividedBy(RESTART_SHARE)));
        restartEnded();
        advance(chaos.plus(settle));
        if (!isFinished) {
            operator.ifPresent(SimulatedOperator::requireRecovered);
        }
        isFinished = false; // the last requests may be finished with, too
        List.copyOf(whenSettled).forEach(Runnable::run);
        advance(Duration.ofNanos(timeline.nowNanos()).plus(LAST_REPLIES));
        List.copyOf(checks).forEach(Runnable::run);
    }

    /** Lets time pass, and throws what a node has thrown, if one has. */
    private void advance(Duration until) {
        while (!isFinished && timeline.runNext(until.toNanos())) {
            if (nodeFailure != null) {
                throw new AssertionError("a node failed: " + nodeFailure, nodeFailure);
            }
        }
        if (!isFinished) {
            timeline.advanceTo(until.toNanos());
        }
    }

    /** Mends all that is broken. */
    private void healAll() {
        inject(new Fault.HealLinks());
        inject(new Fault.Loss(0));
        inject(new Fault.Duplication(0));
        for (var id : List.copyOf(nodes.keySet())) {
            inject(new Fault.MendDisk(id));
            // What a paused node learns when it goes on may end it, so it is started last.
            inject(new Fault.Resume(id));
            inject(new Fault.Restart(id));
            inject(new Fault.Clock(id, Duration.ZERO, 1));
        }
    }

    /** Starts who has ended since all was mended: of a sync that had failed before, and was told so late. */
    private void restartEnded() {
        nodes.forEach((id, node) -> {
            if (!node.isUp() && !node.isSwitchedOff()) {
                inject(new Fault.Restart(id));
            }
        });
    }

    /** Adds all participants before the first of them starts: it may send to the others already. */
    void start(List<Simulation.Part<?, ?>> parts) {
        parts.forEach(this::add);
        machines.stream().filter(id -> !founders.contains(id)).forEach(id -> {
            network.nameNode(id);
            node(id).switchOff();
        });
        parts.forEach(part -> node(part.id()).start());
    }

    /** Has an operator carry out a plan. */
    void administer(AdminPlan plan, List<String> arguments) {
        var cluster = new TreeMap<>(nodes);
        cluster.keySet().retainAll(machines);
        operator = Optional.of(new SimulatedOperator(timeline, cluster, founders, arguments, plan, text -> {
            trace.event("operator", text);
            journal.add(new Note(Duration.ofNanos(timeline.nowNanos()), "the operator " + text));
        }));
    }

    private <P, S> void add(Simulation.Part<P, S> part) {
        var identity = new SimulatedNode.Identity(part.id(), founders, part.arguments());
        var node = new SimulatedNode.Builder<>(
                        identity,
                        part.payloads(),
                        part.factory(),
                        streams,
                        new NodeWatcher(machines.contains(part.id())))
                .on(timeline, network::send);
        network.attach(part.id(), node);
        nodes.put(part.id(), node);
    }

    /** What becomes of messages is traced, and told to who asked for it. */
    private final class Messages implements SimulatedNetwork.Observer {
        @Override
        public void sent(long number, Letter letter) {
            observers.forEach(observer -> observer.sent(number, letter));
        }

        @Override
        public void received(long number, Letter letter) {
            observers.forEach(observer -> observer.received(number, letter));
        }

        @Override
        public void taken(long number, Letter letter) {
            observers.forEach(observer -> observer.taken(number, letter));
        }

        @Override
        public void dropped(long number, Letter letter, String reason) {
            observers.forEach(observer -> observer.dropped(number, letter, reason));
        }
    }

    private final class NodeWatcher implements SimulatedNode.Watcher {
        private final boolean isInCluster;

        NodeWatcher(boolean isInCluster) {
            this.isInCluster = isInCluster;
        }

        @Override
        public Optional<ReplicaComparison> replicas() {
            return isInCluster ? replicas : Optional.empty();
        }

        @Override
        public boolean wantsEarlySnapshots() {
            return isInCluster && simulation.takesEarlySnapshots();
        }

        @Override
        public void failed(String node, Throwable failure) {
            trace.event("failed", node);
            if (nodeFailure == null) {
                nodeFailure = failure;
            }
        }

        @Override
        public void stopped(String node, StorageException failure) {
            trace.event("stopped", node + ": " + failure.getMessage());
        }

        @Override
        public void disk(String node, String what) {
            trace.event("disk", node + " " + what);
        }
    }
}
