package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.PayloadTypes;
import dev.gyre.core.harness.Draws;
import dev.gyre.core.harness.Minority;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.nemesis.Agenda;
import dev.gyre.core.nemesis.FaultTarget;
import dev.gyre.core.simulation.RecordingRandom.Action;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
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
    /** Nodes that are down again after this fraction (one tenth) of the settling phase are restarted once more. */
    private static final int RESTART_SHARE = 10;

    /** The time for which a run always continues after its final requests. */
    private static final Duration LAST_REPLIES = Duration.ofSeconds(5);

    /** The further time for which it waits for open calls and actions, which covers the usual timeouts of clients. */
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** More rounds of checks that register further checks are taken for an endless recursion. */
    private static final int CHECK_ROUNDS_MAX = 1_000;

    private final Simulation<M, ?> simulation;
    private final PayloadTypes<M> types;
    private final RunLog log;
    private final Timeline timeline;
    private final StepBudget budget;
    private final SimulatedCluster cluster;
    private final ScenarioWorld world;
    private final Agenda agenda;
    private final long chaosNanos;
    private final Map<Integer, Action> keptActions = new TreeMap<>();
    private final PendingWork pending;
    private final RandomStreams streams;
    private final RecordingRandom random;
    private final List<Runnable> whenSettled = new ArrayList<>();
    private final List<Runnable> checks = new ArrayList<>();
    private final List<Runnable> safetyChecks = new ArrayList<>();
    private final List<Function<String, ? extends Promise<?>>> probes = new ArrayList<>();
    /** The number of {@link #every} actions that have become due. */
    private int due;

    private long steps;
    private long stepsMax = Long.MAX_VALUE;
    private boolean isSettled;
    private boolean isPhaseOver;
    private boolean hasFinishedEarly;

    SimulationRun(
            Simulation<M, ?> simulation,
            ScenarioWorld world,
            SimulatedCluster cluster,
            RandomStreams streams,
            RunLog log) {
        this.simulation = simulation;
        this.types = PayloadTypes.of(simulation.payloads());
        this.log = log;
        this.timeline = log.timeline();
        this.budget = new StepBudget(timeline, simulation.stepBudget());
        this.cluster = cluster;
        this.world = world;
        this.agenda = cluster.agenda();
        this.chaosNanos = world.script().timeLimitNanos();
        world.script().actions().forEach(action -> keptActions.put(action.number(), action));
        this.pending = new PendingWork(timeline);
        this.streams = streams;
        this.random = new RecordingRandom(streams.fork("clients"));
        cluster.observe(budget);
    }

    /** Returns the ids of the nodes. With administration, these are the voters that the operator confirmed last. */
    public List<String> nodeIds() {
        return cluster.members(simulation.roles().ownName());
    }

    /**
     * Returns one of the nodes, drawn from the clients' random numbers. With administration, it is any node that the
     * operator has not stopped, so it may be one that has been removed or has yet to be added.
     */
    public String anyNode() {
        return Draws.oneOf(random, cluster.switchedOn(simulation.roles().ownName()));
    }

    /** Returns the steps of administration that have been completed so far, role by role, in the order of their completion. */
    public List<AdminPlan.Step> administered() {
        return cluster.operators().completed();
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
        return new SimulatedClient<>(cluster.addClient(), types, pending, cluster.network(), log);
    }

    /** Returns a new client that speaks another protocol of the nodes, such as that of an embedded service. */
    public <P> SimulatedClient<P> client(Class<P> payloads) {
        return new SimulatedClient<>(cluster.addClient(), PayloadTypes.of(payloads), pending, cluster.network(), log);
    }

    /**
     * Returns a new client for a library that repeats its requests, and that the fault {@code clients} may therefore strike in
     * any simulation.
     *
     * @hidden
     * @since 0.5.0
     */
    @Internal
    public <P> SimulatedClient<P> retryingClient(Class<P> payloads) {
        var client = client(payloads);
        cluster.expose(client.id());
        return client;
    }

    /**
     * Returns a new client that speaks the protocol of a role.
     *
     * @throws IllegalArgumentException if the simulation has no such role
     * @since 0.5.0
     */
    public <P> SimulatedClient<P> client(SimulatedRole<P, ?> role) {
        var unused = simulation.roles().find(role);
        return client(role.firstVersion().payloads());
    }

    /**
     * Returns the ids of the nodes of a role, as {@link #nodeIds()} does.
     *
     * @throws IllegalArgumentException if the simulation has no such role
     * @since 0.5.0
     */
    public List<String> nodeIds(SimulatedRole<?, ?> role) {
        return cluster.members(simulation.roles().find(role).name());
    }

    /**
     * Returns one of the nodes of a role, as {@link #anyNode()} does.
     *
     * @throws IllegalArgumentException if the simulation has no such role
     * @since 0.5.0
     */
    public String anyNode(SimulatedRole<?, ?> role) {
        return Draws.oneOf(
                random, cluster.switchedOn(simulation.roles().find(role).name()));
    }

    /**
     * Creates an empty history, in which the scenario records the operations of its clients for a checker.
     *
     * @param <I> the type of the inputs
     * @param <O> the type of the results
     * @since 0.6.0
     */
    public <I, O> SimulatedHistory<I, O> history() {
        return new SimulatedHistory<>(this);
    }

    /**
     * Returns the service of a running node, a service that it embeds, or a machine that it hosts, so that a check can read
     * it. The caller must not change it, or keep it beyond a restart of the node.
     *
     * <pre>{@code
     * run.check(() ->
     *         assertThat(run.service("bank", BankStub.class).charges).doesNotHaveDuplicates());
     * }</pre>
     *
     * @throws IllegalArgumentException if the node is unknown
     * @throws IllegalStateException if it is down, or has no object of that class
     * @since 0.5.0
     */
    public <T> T service(String node, Class<T> type) {
        var running = cluster.node(node);
        checkReads(List.of(node));
        return running.parts().values().stream()
                .flatMap(part -> part.get().stream())
                .filter(type::isInstance)
                .map(type::cast)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(node
                        + (running.isUp()
                                ? " runs no " + type.getName()
                                : " is down. Read a service in a check, when all nodes have been restarted")));
    }

    /**
     * Shuts a node down gracefully, as a deployment does, and starts it again when it has ended. It is killed if that takes
     * more than six seconds.
     *
     * @throws IllegalArgumentException if the node is unknown
     * @since 0.5.0
     */
    public void restart(String node) {
        cluster.restartGracefully(node, "is restarted");
    }

    /**
     * {@linkplain #restart Restarts} a node with the {@linkplain SimulatedRole#upgradesTo newer version} of its role.
     *
     * @throws IllegalArgumentException if the node is unknown, or has no newer version
     * @since 0.5.0
     */
    public void upgrade(String node) {
        cluster.upgrade(node);
        cluster.restartGracefully(node, "is upgraded");
    }

    /**
     * Schedules {@code action} to run once, after {@code delay} of virtual time. If the run would end before that, the action
     * still runs, after the checks.
     */
    public void after(Duration delay, Runnable action) {
        var unused = cancellableAfter(delay, action);
    }

    /**
     * Schedules an action as {@link #after} does, and returns the function that cancels it.
     *
     * @hidden
     */
    @Internal
    public Runnable cancellableAfter(Duration delay, Runnable action) {
        long dueNanos = timeline.nowNanos() + delay.toNanos();
        return pending.schedule(delay.toNanos(), () -> "an action at " + Wording.time(dueNanos), action)::cancel;
    }

    /**
     * Schedules {@code action} to run once per {@code period} until the chaos phase ends, for the first time after one
     * period. When {@link Simulation#test} shrinks a failure it skips some of these executions, so a check must not
     * assume that all of them ran. If the chaos phase is already over, the action runs for five seconds, and at least once.
     *
     * @param period the virtual time between executions
     * @throws IllegalArgumentException if {@code period} is not positive, or if the action would never run
     */
    public void every(Duration period, Runnable action) {
        if (!period.isPositive()) {
            throw new IllegalArgumentException("the period of an action must be positive, but was " + period);
        }
        if (isSettled || agenda.nowNanos() > chaosNanos) {
            pending.runAsFinal(() -> repeat(period, LAST_REPLIES.dividedBy(period), action));
        } else if (!world.isFixed() && agenda.nowNanos() + period.toNanos() > chaosNanos) {
            throw new IllegalArgumentException("an action with the period " + period + " would never run, because the"
                    + " chaos phase ends at " + Wording.time(chaosNanos) + "; shorten the period");
        } else {
            repeatDuringChaos(period, action);
        }
    }

    private void repeat(Duration period, long times, Runnable action) {
        after(period, () -> {
            action.run();
            if (times > 1) {
                repeat(period, times - 1, action);
            }
        });
    }

    private void repeatDuringChaos(Duration period, Runnable action) {
        agenda.after(period.toNanos(), () -> {
            if (agenda.nowNanos() <= chaosNanos) {
                var known = world.isFixed() ? keptActions.get(due) : new Action(due, agenda.nowNanos());
                due++;
                if (known != null) {
                    random.during(known, action);
                }
                repeatDuringChaos(period, action);
            }
        });
    }

    /**
     * Registers an action that runs at the end of the settling phase, typically to send the final requests. If that phase
     * is over, the action runs immediately.
     *
     * <p>The run continues for five virtual seconds, and then until the calls and delayed actions that follow from these
     * actions have completed. After another minute, those that remain time out or run early. If they still lead to further
     * ones, as in a loop that retries a failing request, the run fails. Call {@link #finish} to end such a loop on purpose.
     */
    public void whenSettled(Runnable action) {
        if (isSettled) {
            pending.runAsFinal(action);
        } else {
            whenSettled.add(action);
        }
    }

    /**
     * Registers an assertion that runs at the end of the run, after the final requests. If it throws, the run fails. An
     * assertion may make calls and register further assertions, which run when those calls have completed.
     */
    public void check(Runnable assertion) {
        checks.add(() -> {
            timeline.recorder().ifPresent(recorder -> recorder.checkBegins());
            assertion.run();
        });
    }

    /**
     * Requires every node to serve again after the faults. When the final requests have completed, {@code probe} is called
     * for each node, and again until the node has served it or the {@linkplain Simulation#recoveryLimit limit} has passed:
     *
     * <pre>{@code
     * run.requireService(node -> client.call(node, new Msg.Add(0), SECOND));
     * }</pre>
     *
     * <p>A request is served if it succeeds, or fails with an error that describes the stored value: {@code KEY_DOES_NOT_EXIST},
     * {@code KEY_ALREADY_EXISTS} or {@code PRECONDITION_FAILED}. Register a probe for each path that can get stuck, such as
     * one for reads and one for writes. With {@link Simulation#healMajorityFirst}, the probes also run before the final
     * requests, so the checks must allow for what they write.
     *
     * @param probe sends a request to the given node
     * @since 0.3.0
     */
    public void requireService(Function<String, ? extends Promise<?>> probe) {
        if (isSettled) {
            check(() -> requireRecovery(probe, List.of()));
        } else {
            probes.add(probe);
        }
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
        log.totals().sometimes().record(name, condition);
    }

    /**
     * Registers an observer of all messages, including those of clients. Call this method from {@link Scenario#play}. A
     * fault that is {@linkplain #inject injected} from {@link SimulatedNetwork.Observer#taken} takes effect before any
     * other event, so a test can crash a node right after a particular message.
     */
    public void observe(SimulatedNetwork.Observer observer) {
        cluster.observe(observer);
    }

    /**
     * Ends the current phase early. If called during the chaos or settling phase, all faults are healed and the final
     * requests are sent immediately, without time to settle. If called while the final requests are pending, the checks
     * run immediately. The run does not wait for calls and delayed actions that are open at this moment.
     */
    public void finish() {
        isPhaseOver = true;
        hasFinishedEarly = true;
        pending.abandon();
    }

    /** Registers a check that a correct system passes at any time, even before it has settled. */
    void checkSafety(Runnable assertion) {
        check(assertion);
        safetyChecks.add(assertion);
    }

    /** Reports a finding of a check, which fails the run only if the test forbids it. */
    void found(Problem problem) {
        timeline.audit().report(problem, "", false, null).ifPresent(finding -> {
            throw finding;
        });
    }

    /** Records that the current check depends on the final state, and on that of the given nodes in particular. */
    void checkReads(List<String> nodes) {
        timeline.recorder().ifPresent(recorder -> recorder.checkReads(nodes));
    }

    /** Returns the time of the script, which stands still during a long outage. */
    long scriptNanos() {
        return agenda.nowNanos();
    }

    long steps() {
        return steps;
    }

    /** Returns the script that repeats this run. */
    ScenarioScript script() {
        return world.script().withFaults(cluster.strikes()).withActions(random.actions());
    }

    /**
     * Applies a fault immediately, in addition to the planned ones. Faults that are injected after the chaos phase are
     * not healed automatically.
     *
     * @throws IllegalArgumentException if the fault names an unknown node
     */
    public void inject(Fault fault) {
        cluster.scripted().inject(fault);
    }

    /**
     * Gives the disk of a node a fixed size, of which the files of other programs take {@code otherBytes}.
     *
     * @hidden
     * @since 0.6.0
     */
    @Internal
    public void resizeDisk(String node, long totalBytes, long otherBytes) {
        cluster.node(node).resizeDisk(totalBytes, otherBytes);
    }

    /** Goes through the phases of a run: faults, the time to settle, the last requests, and the checks. It fails after so many steps. */
    void play(Scenario<M> scenario, long stepLimit) {
        stepsMax = stepLimit;
        cluster.startFaults();
        scenario.play(this);
        do {
            advance(chaosNanos + agenda.lagNanos());
            advanceWhile(() -> !isPhaseOver && agenda.isSuspended(), Long.MAX_VALUE);
        } while (!isPhaseOver && agenda.nowNanos() < chaosNanos);
        if (!world.script().settles()) {
            cluster.healAll();
            pending.awaitOpen();
            advanceWhile(pending::isAwaiting, timeline.nowNanos() + LAST_REPLIES.toNanos());
            safetyChecks.forEach(Runnable::run);
            return;
        }
        if (simulation.healsMajorityFirst()) {
            requireMajorityToServe();
        }
        settle(simulation.settleTime().plusNanos(agenda.backoffNanos()));

        isSettled = true;
        isPhaseOver = false; // finish() may be called again during the final requests
        whenSettled.forEach(pending::runAsFinal);
        advance(timeline.nowNanos() + LAST_REPLIES.toNanos());
        completeAwaited();
        long probesFromNanos = timeline.nowNanos();
        probes.forEach(probe -> requireRecovery(probe, List.of()));
        if (!probes.isEmpty()) {
            timeline.recorder().ifPresent(recorder -> recorder.probesPassed(probesFromNanos));
        }
        runChecks();

        // The rest comes after the checks, which it might otherwise disturb with a late fault or write.
        if (!hasFinishedEarly) {
            pending.awaitOpen();
            completeAwaited();
            runChecks();
        }
        if (world.script().isAdministered()) {
            log.totals().injected("administration", administered().size());
        }
    }

    private void settle(Duration settle) {
        long healedNanos = timeline.nowNanos();
        cluster.healAll();
        cluster.operators().windUp();
        advance(healedNanos + settle.toNanos() / RESTART_SHARE);
        cluster.restartStopped(List.of());
        advance(healedNanos + settle.toNanos());
        if (!isPhaseOver) {
            requireOperatorsToFinish("the settling time");
        }
    }

    private void requireOperatorsToFinish(String limit) {
        cluster.operators().unfinished().ifPresent(missing -> {
            throw new NoRecovery("the cluster has not recovered within " + limit + ": " + missing);
        });
    }

    /** Heals a majority of each role, and keeps the others out of service until the probes have decided. */
    private void requireMajorityToServe() {
        if (probes.isEmpty()) {
            throw new IllegalStateException(
                    "healMajorityFirst needs probes: call requireService before the cluster has settled");
        }
        var groups = world.script().groups().stream()
                .map(ScenarioScript.Group::founders)
                .filter(group -> group.size() >= FaultTarget.QUORUM_GROUP_MIN)
                .filter(group -> !cluster.outagesOf(group.getFirst()).isEmpty())
                .toList();
        if (groups.isEmpty() || world.script().isAdministered()) {
            throw new IllegalStateException("healMajorityFirst needs at least 3 nodes in a role that allows faults, and"
                    + " cannot be combined with administration, which changes what a majority is");
        }
        if (!cluster.operators().isEmpty()) { // a minority can be spared only when all members are back
            cluster.healAll();
            cluster.operators().windUp();
            advance(timeline.nowNanos() + LAST_REPLIES.toNanos());
            cluster.restartStopped(List.of());
            advanceWhile(
                    () -> cluster.operators().unfinished().isPresent(),
                    timeline.nowNanos() + simulation.recoveryLimitNanos() + agenda.backoffNanos());
            requireOperatorsToFinish("the recovery limit");
        }
        var chance = streams.fork("minority");
        var faulty = groups.stream()
                .flatMap(group -> Minority.draw(group, leaderAmong(group), chance).stream())
                .toList();
        cluster.healAll();
        faulty.forEach(node -> cluster.scripted().begin(Draws.oneOf(chance, cluster.outagesOf(node)), node));
        advance(timeline.nowNanos() + LAST_REPLIES.toNanos());
        cluster.restartStopped(faulty);
        probes.forEach(probe -> requireRecovery(probe, faulty));
    }

    private Optional<String> leaderAmong(List<String> group) {
        return cluster.activity()
                .leader()
                .filter(group::contains)
                .or(() -> group.stream()
                        .filter(node -> cluster.node(node).leadsSince().isPresent())
                        .findFirst());
    }

    private void requireRecovery(Function<String, ? extends Promise<?>> probe, List<String> faulty) {
        long limitNanos = simulation.recoveryLimitNanos();
        log.totals().setProbing(true);
        var verdict = RecoveryCheck.start(new Probing(probe), nodeIds(), faulty, limitNanos);
        advanceWhile(() -> !verdict.isDone(), timeline.nowNanos() + limitNanos + PATIENCE.toNanos());
        log.totals().setProbing(false);
        if (!verdict.isDone()) {
            throw new NoRecovery("The cluster does not recover: a probe of requireService is still open at "
                    + Wording.time(timeline.nowNanos()));
        }
        verdict.outcome().orThrow().ifPresent(violation -> {
            throw new NoRecovery(violation.description());
        });
    }

    private void runChecks() {
        for (int round = 0; !checks.isEmpty(); round++) {
            if (round == CHECK_ROUNDS_MAX) {
                throw new AssertionError("the checks still register further checks after " + round + " rounds");
            }
            var batch = List.copyOf(checks);
            checks.clear();
            RpcError.trace(() -> batch.forEach(pending::runAsFinal), () -> {});
            completeAwaited();
        }
    }

    /** Continues until the awaited calls and actions have completed, if necessary by making them due early. */
    private void completeAwaited() {
        advanceWhile(pending::isAwaiting, timeline.nowNanos() + PATIENCE.toNanos());
        pending.hurry();
        advanceWhile(pending::isAwaiting, timeline.nowNanos() + LAST_REPLIES.toNanos());
        pending.oldestFinal().ifPresent(open -> {
            throw new AssertionError("the final requests do not end: " + open + " is still open at "
                    + Wording.time(timeline.nowNanos()) + ", so the assertions that follow it have not run."
                    + " If this loop is meant to be endless, call run.finish() to end the run");
        });
        pending.abandon();
    }

    /** Advances virtual time to the end of a phase, unless the scenario finishes it early. */
    private void advance(long untilNanos) {
        advanceWhile(() -> !isPhaseOver, untilNanos);
    }

    /** Advances virtual time, and fails as soon as a node has failed or the step budget is exceeded. */
    private void advanceWhile(BooleanSupplier continues, long untilNanos) {
        do {
            log.requireNoNodeFailure();
            if (++steps >= stepsMax) {
                throw new Livelock("the run has reached its limit of " + stepsMax + " steps");
            }
            budget.exceeded().ifPresent(livelock -> {
                timeline.recorder().ifPresent(recorder -> recorder.aborted(livelock));
                throw new Livelock(livelock);
            });
        } while (continues.getAsBoolean() && timeline.runNext(untilNanos));
        if (continues.getAsBoolean()) {
            timeline.advanceTo(untilNanos);
        }
    }

    /** The failure of a run whose nodes do not serve again. Its type keeps the shrinker from mistaking another for it. */
    private static final class NoRecovery extends AssertionError {
        private static final long serialVersionUID = 1;

        NoRecovery(String message) {
            super(message);
        }
    }

    private final class Probing implements RecoveryCheck.Cluster {
        private final Function<String, ? extends Promise<?>> probe;

        Probing(Function<String, ? extends Promise<?>> probe) {
            this.probe = probe;
        }

        @Override
        public long nowNanos() {
            return timeline.nowNanos();
        }

        @Override
        public void after(long delayNanos, Runnable action) {
            timeline.after(delayNanos, action);
        }

        @Override
        public Promise<?> probe(String node) {
            return probe.apply(node);
        }

        @Override
        public boolean reportsReady(String node) {
            return cluster.node(node).reportsReady();
        }
    }
}
