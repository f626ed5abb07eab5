package dev.gyre.workloads.engine;

import dev.gyre.core.audit.Resource;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.nemesis.Nemesis;
import dev.gyre.core.search.World;
import dev.gyre.core.simulation.Layout;
import dev.gyre.core.simulation.Operators;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.operator.AdminRequests;
import dev.gyre.workloads.operator.Rescaler;
import dev.gyre.workloads.spec.Generator;
import dev.gyre.workloads.spec.WorkloadSpec;
import dev.gyre.workloads.text.Phrases;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a workload on a cluster. It has these phases: start the nodes; send the workload's greeting, if it has
 * one; run workers and faults until the time limit; wait for outstanding operations; heal all faults; extend a
 * standalone run in which a kind of operation has not succeeded yet; if the workload has final reads, wait for recovery
 * and read; and check that every node serves. A protocol violation by a node aborts the run immediately.
 *
 * <p>A driver advances the timeline and delivers node events until the run is done. Not thread-safe.
 */
public final class Run<I, O> {
    /** The wait between healing and probing, because the return of a node can itself be what gets a cluster stuck. */
    private static final long PROBE_DELAY_NANOS = 2_000_000_000L;

    /** A standalone run lacks a majority for at most a third of its time at once, so that most of it tests the nodes. */
    private static final int MAJORITY_LOSS_DIVISOR = 3;

    /** The step by which a run is extended. The whole history is examined after each. */
    private static final long EXTENSION_STEP_NANOS = 1_000_000_000L;

    /** The interval at which a healed run checks whether its operators have finished. */
    private static final long OPERATOR_POLL_NANOS = 100_000_000L;

    private final RunPlan plan;
    private final Layout layout;
    private final ClusterHost host;
    private final WorkloadSpec<I, O> workload;
    private final Timeline timeline;
    private final RunObserver observer;
    private final NetworkEventRecorder traffic;
    private final SimulatedNetwork network;
    private final Problems problems;
    private final Nodes nodes;
    private final HistoryRecorder<I, O> recorder;
    private final NodeLifecycle cluster;
    private final Nemesis nemesis;
    private final Rescaler rescaler;
    private final List<ClientWorker<I, O>> workers = new ArrayList<>();
    private final Operators operators;
    private Phase phase;
    private Runnable whenFreed = () -> {};
    private Optional<Script> schedule = Optional.empty();
    private long workingFromNanos;
    private boolean hadMajority = true;
    private Optional<RecoveryCheck.Violation> stall = Optional.empty();
    private @Nullable RunFailure failure;

    private record Phase(String name, long beganNanos, long limitNanos) {}

    /**
     * Creates a run without starting it.
     *
     * @param timeline a timeline at time 0
     * @param host runs the nodes
     */
    public Run(RunPlan plan, WorkloadSpec<I, O> workload, Timeline timeline, ClusterHost host, RunObserver observer) {
        this.plan = plan;
        this.host = host;
        this.workload = workload;
        this.timeline = timeline;
        this.observer = observer;
        traffic = new NetworkEventRecorder(timeline, observer);
        if (host.connectsNodes()) {
            traffic.counts().leaveOutServers();
        }
        network = new SimulatedNetwork(timeline, plan.latency(), plan.random().dice("latency"), traffic);
        layout = plan.layout();
        layout.configure(network);
        problems = new Problems(observer::note);
        recorder = new HistoryRecorder<>(timeline, workload, observer::event);
        nodes = new Nodes(layout, host, timeline, network, problems, this::abort);
        cluster = nodes.cluster();
        cluster.initTimeout(plan.conditions().initLimit());
        operators = new Operators(cluster, action -> observer.note("the operator " + action), this::nemesisStep);
        cluster.allow(plan.faults().allowed(), operators::toleratesCorruption);
        traffic.addListener(cluster.activity());
        host.watchSteps(cluster.activity()::stepped);
        nemesis = new Nemesis(cluster, plan.faults().intervalNanos(), this::nemesisStep);
        rescaler = new Rescaler(
                timeline,
                cluster,
                plan.faults().intervalNanos(),
                plan.random().fork("fault " + Rescaler.NAME),
                this::nemesisStep);
        phase = new Phase("starting", 0, plan.conditions().initLimit().toNanos());
    }

    /**
     * Makes the run follow the faults and operations of a script instead of drawing them from its seed. Call before
     * {@link #start}.
     */
    public void follow(Script given) {
        schedule = Optional.of(given);
    }

    /** Adds a listener for the messages of the run. Call before {@link #start}. */
    public void addListener(SimulatedNetwork.Observer listener) {
        traffic.addListener(listener);
    }

    /** Returns the script that repeats this run. Call after the run is done. */
    public Script script() {
        var load = plan.load();
        long limitNanos = load.timeLimitNanos();
        var requests = Script.requestsOf(
                recorder.events(), load.workers(), cluster.agenda(), workingFromNanos, workingFromNanos + limitNanos);
        return new Script(
                plan.nodes(), load.workers(), limitNanos, plan.faults().rescales(), nemesis.strikes(), requests);
    }

    /** Starts the nodes, and with them the run. */
    public void start() {
        BuiltInServices.attach(timeline, network, plan.random());
        cluster.start(this::findOperators);
    }

    /** Returns whether the run is over. */
    public boolean isDone() {
        return phase.name.equals("done");
    }

    /** Delivers an event of a node. Has no effect after the end of the run. */
    public void accept(NodeEvent event) {
        if (!isDone()) {
            nodes.accept(event);
        }
    }

    /** Aborts the run for a reason that the driver has found. Has no effect after the end of the run. */
    public void abort(RunFailure why) {
        if (!isDone()) {
            failure = why;
            recorder.abandon();
            done();
        }
    }

    /** Sets the listener for the first few invalid replies of each node. It receives the node and a sentence. */
    public void onInvalidReply(BiConsumer<String, String> listener) {
        problems.listen(listener);
    }

    /** Returns the current progress. */
    public Progress progress() {
        return new Progress(
                phase.name,
                timeline.nowNanos() - phase.beganNanos,
                phase.limitNanos,
                recorder.counts(),
                Stream.concat(
                                nemesis.active().entrySet().stream()
                                        .map(entry -> entry.getKey() + ": " + entry.getValue()),
                                rescaler.active().stream().map(asked -> Rescaler.NAME + ": " + asked))
                        .toList());
    }

    /** Returns a hash of all messages and faults so far. In a simulation, it depends only on the seed. */
    public long traceHash() {
        return traffic.trace().hash();
    }

    /** Returns the result. Call after the run is done. */
    public RunResult<I, O> result() {
        return new RunResult<>(
                workload,
                recorder.history(),
                recorder.events(),
                traffic.counts(),
                problems,
                Optional.ofNullable(failure),
                hadMajority,
                workers.stream().map(ClientWorker::node).toList(),
                stall,
                FaultCounts.of(plan.faults(), recorder.events(), host.firedFaultPoints()));
    }

    /**
     * Gives each role that can be administered an operator, if the test allows faults that need one. It does so whether or not this seed
     * has drawn them, so that the first seed reports nodes that support neither.
     */
    private void findOperators() {
        var needed = Operators.FAULTS.stream()
                .filter(fault -> cluster.allows(fault)
                        || schedule.stream()
                                .flatMap(given -> given.faults().stream())
                                .anyMatch(strike -> strike.fault().equals(fault)))
                .toList();
        var roles = new ArrayList<>(layout.administrable(needed));
        roles.removeIf(operators::addIfOffered);
        if (!operators
                .isEmpty()) { // a simulated role that does not serve the request would be reported for refusing it
            roles.clear();
        }
        var asked = new NodeLifecycle.Countdown(roles.size(), () -> {
            if (needed.isEmpty() || !operators.isEmpty()) {
                greet();
            } else {
                cluster.breakOff(
                        plan.nodes().getFirst(),
                        "The nodes do not support the fault " + needed.getFirst()
                                + ", because they do not serve raft_status; remove it, or embed a RaftService and its GroupAdmin");
            }
        });
        for (var role : roles) {
            var requests = new AdminRequests(timeline, cluster, role);
            requests.probe(plan.conditions().initLimit().toNanos(), isServed -> {
                if (isServed) {
                    if (needed.contains(Faults.WIPE)) {
                        role.forEach(requests::wiped); // they begin as empty as wiped nodes
                    }
                    operators.add(role, requests);
                }
                asked.countDown();
            });
        }
    }

    private void greet() {
        enter("greeting", plan.conditions().initLimit().toNanos());
        var shared = new ClientWorker.Shared<>(
                workload, nodes.clients(), recorder, problems, plan.load().workers(), () -> whenFreed.run());
        for (int i = 0; i < plan.load().workers(); i++) {
            workers.add(new ClientWorker<>(
                    shared, i, plan.nodes().get(i % plan.nodes().size())));
        }
        var ready = new NodeLifecycle.Countdown(workload.greeting().isPresent() ? workers.size() : 0, this::work);
        workload.greeting().ifPresent(greeting -> {
            cluster.greetWith(greeting);
            for (var worker : workers) {
                cluster.ask(
                        worker.client(), worker.node(), greeting.request(), greeting.reply()::check, ready::countDown);
            }
        });
    }

    private void work() {
        long limit = plan.load().timeLimitNanos();
        enter("running", limit);
        workingFromNanos = timeline.nowNanos();
        var operations = operations();
        workers.forEach(worker -> worker.setPatience(plan.load().patienceNanos()));
        whenFreed = operations::freed;
        cluster.agenda().after(limit, () -> {
            operations.stop();
            workers.forEach(worker -> worker.setPatience(Long.MAX_VALUE));
            hadMajority = nemesis.leftMajority();
            drain(() -> repair(operations));
        });
        if (plan.conditions().isStandalone()) {
            nemesis.limitMajorityLoss(limit / MAJORITY_LOSS_DIVISOR);
        }
        startFaults(operations);
        if (plan.faults().rescales()) {
            timeline.audit().faultBegan(Rescaler.NAME, Resource.NODES);
            rescaler.start();
        }
        operations.start();
    }

    private void startFaults(OperationScheduler operations) {
        var kinds = plan.faults().faults().stream().map(operators::bind).toList();
        if (schedule.isPresent()) {
            nemesis.healInOrderOf(kinds);
            nemesis.follow(schedule.get().faults(), name -> operators.bind(Operators.named(name)));
            return;
        }
        boolean mayStraggle = !World.isEarly(plan.random());
        switch (plan.faults().guidance()) {
            case NONE -> nemesis.start(kinds, plan.random());
            case FAULTS -> nemesis.startGuided(kinds, plan.random(), mayStraggle, node -> {});
            case FAULTS_AND_REQUESTS -> nemesis.startGuided(kinds, plan.random(), mayStraggle, operations::prompt);
        }
    }

    private OperationScheduler operations() {
        if (schedule.isPresent()) {
            return new ReplayOperationScheduler<>(
                    cluster.agenda(),
                    List.copyOf(workers),
                    workload,
                    schedule.get().requests());
        }
        var random = plan.random().fork("operations");
        var generator = plan.faults().guidance() == RunPlan.Guidance.NONE
                ? workload.generator(random)
                : workload.revealingGenerator(random);
        return new RandomOperationScheduler<>(
                cluster.agenda(), List.copyOf(workers), generator, plan.random().fork("pauses"), plan.load());
    }

    /** Runs {@code next} when no operation is outstanding, which takes at most a client timeout. */
    private void drain(Runnable next) {
        enter("finishing", WorkloadSpec.CLIENT_TIMEOUT_NANOS);
        whenFreed = () -> {
            if (workers.stream().noneMatch(ClientWorker::isBusy)) {
                whenFreed = () -> {};
                next.run();
            }
        };
        whenFreed.run();
    }

    /** Heals all faults and restarts the nodes. Only then does it wait for a pending rescale and the operators, which may need them. */
    private void repair(OperationScheduler operations) {
        enter("healing", plan.faults().intervalNanos());
        nemesis.stop();
        cluster.restartAll(() -> rescaler.stop(() -> {
            operators.windUp();
            long limitNanos = plan.conditions().recoveryLimit().toNanos()
                    + cluster.agenda().backoffNanos();
            awaitOperators(timeline.nowNanos() + limitNanos, () -> extendOrRecover(operations));
        }));
    }

    private void awaitOperators(long untilNanos, Runnable next) {
        var unfinished = operators.unfinished().filter(any -> isRecoveryChecked());
        if (unfinished.isEmpty()) {
            next.run();
        } else if (timeline.nowNanos() < untilNanos) {
            timeline.after(OPERATOR_POLL_NANOS, () -> {
                cluster.restartStopped();
                awaitOperators(untilNanos, next);
            });
        } else {
            stalled(new RecoveryCheck.Violation(
                    RecoveryCheck.NO_RECOVERY, "The cluster does not recover: " + unfinished.get() + "."));
            done();
        }
    }

    private void extendOrRecover(OperationScheduler operations) {
        boolean mayExtend =
                plan.conditions().isStandalone() && schedule.isEmpty() && hasFaults() && isRecoveryChecked();
        if (mayExtend && hasUnservedFunction()) {
            observer.note("a kind of operation has not succeeded yet, so the workers continue without faults");
            extend(operations, timeline.nowNanos());
        } else {
            recover();
        }
    }

    /**
     * Runs the workers on the healed cluster until each kind of operation has succeeded, or the recovery limit has passed.
     * No schedule of faults can ensure that success: a few timeouts may occupy all workers for most of a short run.
     */
    private void extend(OperationScheduler operations, long healedAtNanos) {
        enter("running", EXTENSION_STEP_NANOS);
        whenFreed = operations::freed;
        timeline.after(EXTENSION_STEP_NANOS, () -> {
            operations.stop();
            drain(() -> {
                long healedForNanos = timeline.nowNanos() - healedAtNanos;
                hadMajority |= healedForNanos >= Nemesis.QUIET_MIN_NANOS;
                if (hasUnservedFunction()
                        && healedForNanos < plan.conditions().recoveryLimit().toNanos()) {
                    extend(operations, healedAtNanos);
                } else {
                    recover();
                }
            });
        });
        operations.start();
    }

    private boolean hasUnservedFunction() {
        var served = new TreeMap<String, Boolean>();
        for (var operation : recorder.history()) {
            served.merge(workload.function(operation.input()), operation.isOk(), Boolean::logicalOr);
        }
        return served.containsValue(false);
    }

    private void recover() {
        var last = workload.finalGenerator();
        if (last.isPresent()) {
            waitFor(plan.load().finalWaitNanos(), () -> runFinalReads(last.get()));
        } else if (plan.conditions().healsOnlyMajority()) {
            probeMajority();
        } else {
            waitFor(hasFaults() && isRecoveryChecked() ? PROBE_DELAY_NANOS : 0, this::probeAfterHealing);
        }
    }

    private void waitFor(long nanos, Runnable next) {
        enter("recovering", nanos);
        timeline.after(nanos / 2, cluster::restartStopped);
        timeline.after(nanos + cluster.agenda().backoffNanos(), next);
    }

    private void runFinalReads(Generator<I> generator) {
        long limitNanos = plan.conditions().recoveryLimit().toNanos();
        enter("final reads", Math.max(limitNanos, WorkloadSpec.CLIENT_TIMEOUT_NANOS));
        new FinalReads<I, O>(timeline, generator, limitNanos).run(workers, unread -> {
            if (unread.isEmpty() && plan.conditions().healsOnlyMajority()) {
                probeMajority();
            } else if (unread.isEmpty()) {
                probeAfterHealing();
            } else {
                stalled(new RecoveryCheck.Violation(
                        RecoveryCheck.NO_RECOVERY,
                        "The cluster does not recover: " + String.join(", ", unread) + " did not serve the final reads"
                                + " for " + Phrases.seconds(limitNanos, 0) + ", although all faults were healed."));
                done();
            }
        });
    }

    /** Takes a minority out of service for good, and probes. Final reads must come first, because they need every node. */
    private void probeMajority() {
        var faulty = nemesis.abandonMinority(plan.random().fork("minority"));
        waitFor(PROBE_DELAY_NANOS, () -> probe(workers, faulty));
    }

    /** Probes every node. Without faults, the history shows which nodes serve, and only those that stopped are probed. */
    private void probeAfterHealing() {
        probe(
                workers.stream()
                        .filter(it -> hasFaults() || it.isNoLongerServed())
                        .toList(),
                List.of());
    }

    /** Checks that the nodes of some workers serve, except for the faulty ones that do not claim to, and ends the run. */
    private void probe(List<ClientWorker<I, O>> suspects, List<String> faulty) {
        if (!isRecoveryChecked() || suspects.isEmpty()) {
            done();
            return;
        }
        long limitNanos = plan.conditions().recoveryLimit().toNanos();
        enter("probing", limitNanos);
        var unrecorded = new HistoryRecorder<>(timeline, workload, event -> {});
        var shared =
                new ClientWorker.Shared<>(workload, nodes.clients(), unrecorded, problems, workers.size(), () -> {});
        var probers = new TreeMap<String, ClientWorker<I, O>>();
        suspects.forEach(
                it -> probers.computeIfAbsent(it.node(), node -> new ClientWorker<>(shared, it.index(), node)));
        var probes = new ServiceProbes<>(
                timeline, host, workload, plan.random().fork("probes"), List.copyOf(probers.values()));
        RecoveryCheck.start(probes, List.copyOf(probers.keySet()), faulty, limitNanos)
                .whenDone(verdict -> {
                    verdict.orThrow().ifPresent(this::stalled);
                    done();
                });
    }

    private void stalled(RecoveryCheck.Violation violation) {
        stall = Optional.of(violation);
    }

    private boolean isRecoveryChecked() {
        return plan.conditions().recoveryLimit().isPositive() && plan.load().ratePerSecond() > 0;
    }

    private boolean hasFaults() {
        return !plan.faults().names().isEmpty();
    }

    private void done() {
        whenFreed = () -> {};
        enter("done", 0);
    }

    private void enter(String name, long limitNanos) {
        phase = new Phase(name, timeline.nowNanos(), limitNanos);
    }

    private void nemesisStep(Nemesis.Step step) {
        host.followLinks(network);
        recorder.nemesis(step);
        traffic.trace().event(step.begins() ? "fault" : "mended", step.fault() + step.description());
        var description = step.description().isEmpty() ? "" : " " + step.description();
        var error = step.error().map(text -> " (" + text + ")").orElse("");
        observer.note((step.begins() ? "fault begins: " : "fault ends: ") + step.fault() + description + error);
    }
}
