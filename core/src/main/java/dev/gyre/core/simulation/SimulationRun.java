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

/**
 * One run of a {@link Simulation}. A {@link Scenario} uses it to create clients, schedule actions in virtual time,
 * inject faults and register checks.
 *
 * <pre>{@code
 * run.whenSettled(() -> run.nodeIds().forEach(node -> {
 *     var reply = client.call(node, new Msg.Read(), SECOND);
 *     run.check(() -> assertThat(((Msg.ReadOk) reply.outcome().orThrow()).elements())
 *             .containsAll(acknowledged));
 * }));
 * }</pre>
 *
 * <p>All actions, callbacks and checks run on the thread that runs the simulation, so they can share ordinary
 * collections. They must not block, and any exception that they throw fails the run.
 *
 * @param <M> the payload type of the service
 */
public final class SimulationRun<M> {
    private static final String PARTITION = "partition";

    /** Nodes that are down again after this fraction (one tenth) of the settling phase are restarted once more. */
    private static final int RESTART_SHARE = 10;

    /** The time allowed for replies to the final requests. */
    private static final Duration LAST_REPLIES = Duration.ofSeconds(5);

    private final PayloadTypes<M> types;
    private final RunLog log;
    private final StepBudget budget;
    private final Timeline timeline;
    private final SimulatedNetwork network;
    private final RandomStreams streams;
    private final RecordingRandom random;
    private final List<String> founders;
    /** The founders and the nodes that may join, without auxiliary services. */
    private final List<String> machines;

    private final Optional<ReplicaComparison> replicas;
    private Optional<SimulatedOperator> operator = Optional.empty();
    private final Map<String, SimulatedNode<?, ?>> nodes = new TreeMap<>();
    private final List<Runnable> whenSettled = new ArrayList<>();
    private final List<Runnable> checks = new ArrayList<>();
    private final List<SimulatedNetwork.Observer> observers = new ArrayList<>();
    private final long chaosNanos;
    private final Simulation<M, ?> simulation;
    private int clients;
    /** The number of {@link #every} actions that have become due. */
    private int due;

    private boolean isFinished;

    SimulationRun(Simulation<M, ?> simulation, RandomStreams streams, RunLog log) {
        this.simulation = simulation;
        this.types = PayloadTypes.of(simulation.payloads());
        this.log = log;
        this.timeline = log.timeline();
        this.budget = new StepBudget(timeline, simulation.stepBudget());
        this.observers.add(log);
        this.observers.add(budget);
        this.streams = streams;
        this.random = new RecordingRandom(streams.fork("clients"));
        this.founders = simulation.nodeIds();
        this.machines = simulation.machines();
        this.replicas = simulation.checksReplicas() ? Optional.of(log.newReplicaComparison()) : Optional.empty();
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

    /**
     * Returns the random generator for the scenario. Use it for every random decision, so that the run can be replayed.
     */
    public RandomGenerator random() {
        return random;
    }

    /** Returns the virtual time since the start of the run, in nanoseconds. Clock faults do not affect it. */
    public long nowNanos() {
        return timeline.nowNanos();
    }

    /** Creates a client that uses the service's protocol. Clients are named {@code c1}, {@code c2} and so on. */
    public SimulatedClient<M> client() {
        return new SimulatedClient<>("c" + ++clients, types, timeline, network, log.summary());
    }

    /** Returns a new client that speaks another protocol of the nodes, such as that of an embedded service. */
    public <P> SimulatedClient<P> client(Class<P> payloads) {
        return new SimulatedClient<>("c" + ++clients, PayloadTypes.of(payloads), timeline, network, log.summary());
    }

    /** Schedules {@code action} to run once, after {@code delay} of virtual time. */
    public void after(Duration delay, Runnable action) {
        timeline.after(delay.toNanos(), action);
    }

    /**
     * Schedules {@code action} to run once per {@code period} until the chaos phase ends, for the first time after one
     * period. When {@link Simulation#test} shrinks a failure it skips some of these executions, so a check must not
     * assume that all of them ran.
     *
     * @param period the virtual time between executions; must be positive
     */
    public void every(Duration period, Runnable action) {
        timeline.after(period.toNanos(), () -> {
            if (timeline.nowNanos() <= chaosNanos) {
                simulation.action(due++).ifPresent(known -> random.during(known, action));
                every(period, action);
            }
        });
    }

    /**
     * Registers an action that runs at the end of the settling phase, typically to send the final requests. The run
     * continues for five virtual seconds afterwards, so that they can be answered.
     */
    public void whenSettled(Runnable action) {
        whenSettled.add(action);
    }

    /**
     * Registers an assertion that runs at the very end of the run, after the final requests. If it throws, the run
     * fails.
     */
    public void check(Runnable assertion) {
        checks.add(assertion);
    }

    /**
     * Asserts that {@code condition} is true at least once, in some seed of the sweep. Use it to make sure that a test
     * reaches the situation that it is meant for, and does not pass because nothing happened:
     *
     * <pre>{@code
     * run.check(() -> run.sometimes("an add is acknowledged", !acknowledged.isEmpty()));
     * }</pre>
     *
     * <p>{@link Simulation#sweep} and {@link Simulation#test} fail after their last seed if the assertion never held,
     * unless they run only one seed. An assertion that is never evaluated is unknown to them, so if it stands on a path
     * that may not be taken, also call this method with {@code false} at the start of the scenario. A service makes
     * such assertions through {@link dev.gyre.core.SimulationHooks#sometimes}, and shares their names with the scenario.
     *
     * @param name a constant that identifies the assertion in reports
     */
    public void sometimes(String name, boolean condition) {
        log.summary().sometimes().record(name, condition);
    }

    /**
     * Registers an observer of all messages, including those of clients. Call this method from {@link Scenario#play}. A
     * fault that is {@linkplain #inject injected} from {@link SimulatedNetwork.Observer#taken} takes effect before any
     * other event, so a test can crash a node right after a particular message.
     */
    public void observe(SimulatedNetwork.Observer observer) {
        observers.add(observer);
    }

    /**
     * Ends the current phase early. If called during the chaos or settling phase, all faults are healed and the final
     * requests are sent immediately, without time to settle. If called while the final requests are pending, the checks
     * run immediately.
     */
    public void finish() {
        isFinished = true;
    }

    /** Returns the {@link #every} actions that have been executed. */
    List<Action> actions() {
        return random.actions();
    }

    /**
     * Applies a fault immediately, in addition to the planned ones. Faults that are injected after the chaos phase are
     * not healed automatically.
     *
     * @throws IllegalArgumentException if a process, clock or disk fault names an unknown node
     */
    public void inject(Fault fault) {
        log.injected(fault);
        apply(fault);
    }

    /** Applies a repair that every run has, and that the story of a failure therefore omits. */
    private void heal(Fault repair) {
        log.event("fault", repair.toString());
        apply(repair);
    }

    private void apply(Fault fault) {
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
                machines.forEach(id -> node(id).loseWork(probability)); // auxiliary services are not affected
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
            throw new IllegalArgumentException(id + " is not one of the nodes " + nodes.keySet());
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
    void play(Scenario<M> scenario, FaultPlan plan, Duration chaos, Duration settle) {
        for (var step : plan.steps()) {
            if (step.at().compareTo(chaos) < 0) {
                timeline.at(step.at().toNanos(), () -> inject(step.fault()));
            }
        }
        scenario.play(this);
        advance(chaos);
        healAll();
        operator.ifPresent(SimulatedOperator::windUp);
        advance(chaos.plus(settle.dividedBy(RESTART_SHARE)));
        restartStopped();
        advance(chaos.plus(settle));
        if (!isFinished) {
            operator.ifPresent(SimulatedOperator::requireRecovered);
        }
        isFinished = false; // finish() may be called again during the final requests
        List.copyOf(whenSettled).forEach(Runnable::run);
        advance(Duration.ofNanos(timeline.nowNanos()).plus(LAST_REPLIES));
        List.copyOf(checks).forEach(Runnable::run);
        log.summary().administered(administered().size());
    }

    /** Advances virtual time, and fails as soon as a node has failed or the step budget is exceeded. */
    private void advance(Duration until) {
        do {
            log.requireNoNodeFailure();
            budget.exceeded().ifPresent(livelock -> {
                throw new Livelock(livelock);
            });
        } while (!isFinished && timeline.runNext(until.toNanos()));
        if (!isFinished) {
            timeline.advanceTo(until.toNanos());
        }
    }

    /** Heals all faults and restarts crashed nodes. */
    private void healAll() {
        heal(new Fault.HealLinks());
        heal(new Fault.Loss(0));
        heal(new Fault.Duplication(0));
        for (var id : List.copyOf(nodes.keySet())) {
            heal(new Fault.MendDisk(id));
            // A resumed node may stop on a pending disk error, so restart it after resuming.
            heal(new Fault.Resume(id));
            heal(new Fault.Restart(id));
            heal(new Fault.Clock(id, Duration.ZERO, 1));
        }
    }

    /** Restarts nodes that stopped after the faults were healed, because they learned late of a failed sync. */
    private void restartStopped() {
        nodes.forEach((id, node) -> {
            if (!node.isUp() && !node.isSwitchedOff()) {
                heal(new Fault.Restart(id));
            }
        });
    }

    /** Attaches all participants and then starts them, because a service may send messages from its factory. */
    void start(List<Simulation.Part<?, ?>> parts) {
        parts.forEach(this::add);
        machines.stream().filter(id -> !founders.contains(id)).forEach(id -> {
            network.nameNode(id);
            node(id).switchOff();
        });
        parts.forEach(part -> node(part.id()).start());
    }

    /** Adds an operator who carries out {@code plan}. */
    void administer(AdminPlan plan, List<String> arguments) {
        var cluster = new TreeMap<>(nodes);
        cluster.keySet().retainAll(machines);
        operator = Optional.of(new SimulatedOperator(timeline, cluster, founders, arguments, plan, log::operated));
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
        node.limitSignals(simulation.stepBudget());
        network.attach(part.id(), node);
        nodes.put(part.id(), node);
    }

    /** Forwards network events to the trace and to the scenario's observers. */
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
            log.failed(node, failure);
        }

        @Override
        public void sometimes(String name, boolean condition) {
            SimulationRun.this.sometimes(name, condition);
        }

        @Override
        public void stopped(String node, StorageException failure) {
            log.event("stopped", node + ": " + failure.getMessage());
        }

        @Override
        public void disk(String node, String what) {
            log.event("disk", node + " " + what);
        }
    }
}
