package dev.gyre.core.simulation;

import dev.gyre.core.Internal;
import dev.gyre.core.ProblemCode;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.audit.FindingRules;
import dev.gyre.core.explain.Breakpoint;
import dev.gyre.core.explain.Reporting;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.harness.SecondJvm;
import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.nemesis.Faults;
import dev.gyre.core.search.ClusterSpec;
import dev.gyre.core.search.FaultSelection;
import dev.gyre.core.search.PassReport;
import dev.gyre.core.search.Program;
import dev.gyre.core.search.Subject;
import dev.gyre.core.search.Sweep;
import dev.gyre.core.search.Trial;
import dev.gyre.core.simulation.ScenarioScript.Group;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The configuration of a simulated cluster, and the entry point for running it. All nodes run on the calling thread in
 * virtual time, and a seed determines every fault, delay and random number.
 *
 * <pre>{@code
 * private final Simulation<Msg, Tick> cluster =
 *         Simulation.of(Msg.class, GossipSet::right).nodes(5).nemesis("without-crashes");
 * // …
 * cluster.sweep(1, 20, nothingAcknowledgedIsLost);
 * }</pre>
 *
 * <p>The {@linkplain dev.gyre.core.simulation package documentation} has the complete example. A run has four phases:
 *
 * <ol>
 *   <li><b>Chaos.</b> Faults are injected while the {@link Scenario} sends requests.
 *   <li><b>Settling.</b> All faults are healed, crashed nodes are restarted, and the cluster has time to recover.
 *   <li><b>Final requests.</b> The {@link SimulationRun#whenSettled} actions run, and the run waits for their replies.
 *       Then each node must serve the probes of {@link SimulationRun#requireService}.
 *   <li><b>Checks.</b> The {@link SimulationRun#check} assertions run.
 * </ol>
 *
 * <p>A run fails if the scenario throws, if a service throws anything other than an {@link dev.gyre.core.RpcError} or a
 * {@link dev.gyre.core.StorageException}, if {@linkplain #compareReplicas replicas diverge}, if it has a
 * {@linkplain SimulationProblem finding} that no fault explains, or if it exceeds its
 * {@linkplain #stepBudget(int) step budget}. After a fault of its disk, a {@code StorageException} only crashes a node. If a node calls
 * {@link System#exit}, the seed, the node and its stack are printed, and the JVM ends with status 1.
 *
 * <p>The configuration methods modify and return this object, except for {@link #running}. A simulation can be run any
 * number of times, each time with new nodes and empty disks, but must not be modified during a run.
 *
 * @param <M> the payload type of the service
 * @param <S> the signal type of the service
 */
public final class Simulation<M, S> {
    private static final Logger log = LoggerFactory.getLogger(Simulation.class);

    /** Repeating one seed in this many adds a few percent to the time of a sweep. */
    private static final int REPEAT_EVERY = 50;

    /** Keeps shrinking within seconds, since a run typically takes milliseconds. */
    private static final int SHRINK_RUNS = 500;

    private static final Duration DEFAULT_CHAOS = Duration.ofSeconds(30);
    private static final long PROGRESS_EVERY_NANOS = 5_000_000_000L;

    private final Class<M> payloads;
    private final ServiceFactory<M, S> factory;
    private final List<AddedService> services = new ArrayList<>();
    private final List<Invariants<?>> invariants = new ArrayList<>();
    private Optional<List<String>> nodeIds = Optional.empty();
    private List<String> arguments = List.of();
    private Roles roles = Roles.NONE;
    private FindingRules findingRules = FindingRules.DEFAULT;
    private PassReport passReport = new PassReport(log::info);

    /** The findings that single runs have printed, so that further ones do not repeat them. */
    private Set<String> printedFindings = new ConcurrentSkipListSet<>();

    private Optional<Latency> latency = Optional.empty();
    private final List<LinkLatency> linkLatencies = new ArrayList<>();
    private Optional<Duration> chaos = Optional.empty();
    private Duration settle = Duration.ofSeconds(10);
    private Duration recoveryLimit = Duration.ofSeconds(RecoveryCheck.DEFAULT_LIMIT_SECONDS);
    private boolean healsMajorityFirst;
    private FaultSelection faults = FaultSelection.parse(FaultSelection.ALL);
    private Optional<FaultPlan> plan = Optional.empty();

    /** The operators by the name of their role, which is empty for the simulation's own. */
    private final Map<String, Procedures> operators = new TreeMap<>();

    private boolean takesEarlySnapshots = true;
    private boolean checksReplicas = true;
    private boolean encodesMessages = true;
    private List<Long> seeds = LongStream.rangeClosed(1, 100).boxed().toList();
    private Duration budget = Duration.ZERO;
    private boolean isReplay;
    private int repeatEvery = REPEAT_EVERY;
    private int shrinkRuns = SHRINK_RUNS;
    private Duration shrinkTime = Duration.ofSeconds(ShrinkBudget.DEFAULT_SECONDS);
    private int stepBudget = StepBudget.DEFAULT_STEPS;
    private LongConsumer runListener = seed -> {};
    private final List<Consumer<SweepSummary>> summaryListeners = new ArrayList<>();
    private Optional<Transcription> transcription = Optional.empty();
    private Optional<LongFunction<String>> replayCommand = Optional.empty();
    private Reporting reporting = Reporting.ofProperties();

    /** An auxiliary service. */
    record AddedService(String id, SimulatedRole.Version<?, ?> version) {}

    /** The plan of an operator, or else the kinds from which each seed draws one. */
    private record Procedures(Set<AdminKind> kinds, Optional<AdminPlan> plan) {}

    /** A request for the transcripts of the first seeds of each sweep. */
    private record Transcription(Consumer<List<String>> listener, boolean endsSweep) {}

    private Simulation(Class<M> payloads, ServiceFactory<M, S> factory) {
        this.payloads = payloads;
        this.factory = factory;
    }

    /**
     * Creates a simulation with 30 seconds of {@linkplain #nemesis all faults} and 10 seconds to settle.
     *
     * @param payloads the sealed interface of the service's payloads
     * @param factory creates the service, at every start and restart of a node
     */
    public static <M, S> Simulation<M, S> of(Class<M> payloads, ServiceFactory<M, S> factory) {
        return new Simulation<>(payloads, factory);
    }

    /**
     * Creates a simulation of a whole application. Its own nodes are those of one role, usually the one that clients call, and
     * {@link #with(SimulatedRole)} adds the others.
     *
     * @since 0.5.0
     */
    public static <M, S> Simulation<M, S> of(SimulatedRole<M, S> role) {
        return of(role.firstVersion().payloads(), role.firstVersion().factory()).running(role);
    }

    /**
     * Creates a simulation of all roles of an application. A call that the application does not {@linkplain ServiceRole#calling declare}
     * fails the run. To limit the faults of a role or to upgrade it, pass a {@linkplain SimulatedRole#of(ServiceRole) variant} of it to
     * {@link #with(SimulatedRole)}, or to {@link #running(SimulatedRole)} if it is the simulation's own.
     *
     * @param own the role of the simulation's own nodes, usually the one that clients call
     * @throws IllegalArgumentException if the application has no role of that name
     * @since 0.6.0
     */
    public static <M, S> Simulation<M, S> of(Application application, ServiceRole<M, S> own) {
        return of(own.payloads(), own.factory()).running(application, own);
    }

    /**
     * Sets the number of nodes, which are named {@code n0}, {@code n1} and so on. By default each seed draws 3 to 5,
     * and a {@link FaultPlan} has 3.
     *
     * @throws IllegalArgumentException if {@code count} is less than 1
     * @throws IllegalStateException if the nodes are those of a role
     */
    public Simulation<M, S> nodes(int count) {
        roles.own().ifPresent(role -> {
            throw new IllegalStateException(
                    "the nodes are those of the role " + role.name() + "; call its method nodes");
        });
        if (count < 1) {
            throw new IllegalArgumentException("a cluster must have at least 1 node, but the count was " + count);
        }
        nodeIds = Optional.of(numbered(count));
        return this;
    }

    /**
     * Sets the value of {@link dev.gyre.core.NodeContext#arguments} on the simulation's own nodes. By default there are no
     * arguments. Those of other roles come from {@link SimulatedRole#arguments}.
     */
    public Simulation<M, S> arguments(String... newArguments) {
        arguments = List.of(newArguments);
        return this;
    }

    /**
     * Adds an auxiliary service that the nodes can call, such as a {@code lin-kv} store. It is not listed in
     * {@code nodeIds()}, and of the generated faults only {@code services} affects its links. A
     * {@linkplain SimulatedRole#stub stub} suffers more.
     *
     * @param id the id under which the service is reached; it must not start with {@code c} or {@code n} and a
     *     digit, because those denote clients and nodes
     */
    public <P, T> Simulation<M, S> with(String id, Class<P> servicePayloads, ServiceFactory<P, T> serviceFactory) {
        services.add(new AddedService(id, new SimulatedRole.Version<>(servicePayloads, serviceFactory)));
        return this;
    }

    /**
     * Adds the nodes of a role. With roles, the faults of {@code nemesis("all")} include graceful restarts.
     *
     * @throws IllegalArgumentException if the simulation has a role of that name, other than one of its {@link Application}
     * @since 0.5.0
     */
    public Simulation<M, S> with(SimulatedRole<?, ?> role) {
        roles = roles.with(role);
        return this;
    }

    /**
     * Allows findings that would otherwise fail a run, because the services or the scenario cause them on purpose. They are
     * still reported.
     *
     * @since 0.5.0
     */
    public Simulation<M, S> allow(ProblemCode... codes) {
        findingRules =
                findingRules.allowing(Stream.of(codes).map(ProblemCode::id).toList());
        return this;
    }

    /**
     * Makes findings fail the test that would otherwise only be reported, such as {@link SimulationProblem#REPLICAS_NOT_COMPARED}
     * or {@link dev.gyre.core.ServiceProblem#DIRECT_IO}. Those about the code of a service fail a sweep at its end.
     *
     * @since 0.5.0
     */
    public Simulation<M, S> forbid(ProblemCode... codes) {
        findingRules =
                findingRules.forbidding(Stream.of(codes).map(ProblemCode::id).toList());
        return this;
    }

    /**
     * Sets the latency of messages between nodes. By default each seed draws a distribution with a mean of up to 30 ms. With a
     * {@link FaultPlan} it is exponential with a mean of 10 ms. Messages to and from clients have no latency.
     */
    public Simulation<M, S> latency(Latency newLatency) {
        latency = Optional.of(newLatency);
        return this;
    }

    /**
     * Sets the latency between two parts of the system, in both directions and for the whole run, as between two regions. A later call
     * for the same link replaces an earlier one.
     *
     * @param one the name of a role, or the id of a node, an added service or a client
     * @param other likewise; a role that is named twice stands for the links among its nodes
     * @since 0.6.0
     */
    public Simulation<M, S> latency(String one, String other, Latency linkLatency) {
        linkLatencies.add(new LinkLatency(one, other, linkLatency));
        return this;
    }

    /** Sets the virtual duration of the chaos phase, in which faults are injected. The default is 30 seconds. */
    public Simulation<M, S> chaos(Duration duration) {
        chaos = Optional.of(duration);
        return this;
    }

    /** Sets the virtual time between the healing of all faults and the final requests. The default is 10 seconds. */
    public Simulation<M, S> settle(Duration duration) {
        settle = duration;
        return this;
    }

    /**
     * Sets the virtual time within which each node must serve a probe of {@link SimulationRun#requireService}. The default
     * is 30 seconds.
     *
     * @throws IllegalArgumentException if {@code limit} is not positive
     * @since 0.3.0
     */
    public Simulation<M, S> recoveryLimit(Duration limit) {
        recoveryLimit = positive(limit, "the recovery limit");
        return this;
    }

    /**
     * Makes each run heal only a majority of the nodes of each role when the chaos phase ends. Each of the others suffers an
     * {@link Outage} that the faults of its role permit, for however long the majority takes to serve the probes of
     * {@link SimulationRun#requireService}. A faulty node fails the run if it {@linkplain dev.gyre.core.Monitoring#ready
     * reports that it is ready} throughout the {@linkplain #recoveryLimit limit} and does not serve. Afterwards all nodes are
     * healed, and the run continues with its settling phase.
     *
     * <p>This finds services that make progress only because every fault ends. It cannot be combined with
     * {@linkplain #administration(Set) administration}.
     *
     * @since 0.3.0
     */
    public Simulation<M, S> healMajorityFirst() {
        healsMajorityFirst = true;
        return this;
    }

    /**
     * Selects the faults, as {@code maelstrom simulate --nemesis} does. The default is {@code all}. Each seed draws some of
     * the given faults, their rhythm and, unless they are set, the number of nodes and the latency.
     *
     * <p>Unless the length of the {@linkplain #chaos(Duration) chaos phase} is set, a few seeds prolong it by an outage
     * of minutes or hours, in which no {@link SimulationRun#every} action runs.
     *
     * <p>This replaces any {@link FaultPlan}. An unknown name is refused when the simulation runs. So are {@code membership} and
     * {@code wipe} unless some role can be {@linkplain #administration(AdminPlan) administered}.
     *
     * @param names {@code all}; {@code without-crashes}, for a service that keeps its state only in memory; or faults
     *     such as {@code partition} and {@code kill}, which the manual lists. A minus sign leaves a fault out, as in
     *     {@code nemesis("all", "-clock")}. Without a name there are no faults.
     * @since 0.4.0
     */
    public Simulation<M, S> nemesis(String... names) {
        faults = FaultSelection.parse(String.join(",", names));
        plan = Optional.empty();
        return this;
    }

    /**
     * Injects exactly the faults of a plan instead of those of the {@link #nemesis}. The seed still determines the delay of each
     * message and other random choices. A run fails if a fault is planned beyond the chaos phase.
     */
    public Simulation<M, S> faults(FaultPlan newPlan) {
        plan = Optional.of(newPlan);
        return this;
    }

    /**
     * Adds an operator who changes the membership of the cluster during the chaos phase. The procedures are generated
     * from the seed, using only the given kinds. The empty set, which is the default, means no operator. See
     * {@link #administration(AdminPlan)} for the operator's rules.
     *
     * <pre>{@code
     * Simulation.of(KvMsg.class, KvNode::new).administration(AdminKind.ALL).sweep(1, 10, noPutIsLost);
     * }</pre>
     */
    public Simulation<M, S> administration(Set<AdminKind> allowed) {
        return administration("", allowed);
    }

    /**
     * Adds an operator for a role, as {@link #administration(Set)} does for the simulation's own. Each role can have one. A new node
     * takes the next number, as in {@code store3}. Other roles know only the founders of a role that they call, so its first node
     * is never removed.
     *
     * @param role the name of the role. It is refused when the simulation runs if it is unknown, a stub, or has peers in other roles
     * @since 0.6.0
     */
    public Simulation<M, S> administration(String role, Set<AdminKind> allowed) {
        operators.put(role, new Procedures(new TreeSet<>(allowed), Optional.empty()));
        return this;
    }

    /**
     * Adds an operator who carries out exactly this plan while the other faults strike. The service must offer an
     * {@link dev.gyre.core.Administration}, as every service that embeds a {@code RaftService} does.
     *
     * <p>The operator knows only what running nodes report, and follows these rules:
     *
     * <ul>
     *   <li>One change of members is made at a time, and is repeated until the cluster confirms it.
     *   <li>A member's disk is wiped, or a member is stopped permanently before its removal, only when every other
     *       member has caught up since it was founded, added or wiped.
     *   <li>The only voter is never wiped or removed.
     *   <li>A node that founded the cluster alone is restarted with {@code --cluster-state=existing} after a wipe.
     *   <li>A {@link Fault.FlippedBit} strikes only where a wipe would be allowed, and the disk is wiped afterwards.
     * </ul>
     *
     * <p>The run fails unless, by the end of the settling phase, the cluster has confirmed its members and each of them
     * has caught up.
     */
    public Simulation<M, S> administration(AdminPlan newPlan) {
        return administration("", newPlan);
    }

    /**
     * Adds an operator who carries out exactly this plan in a role, as {@link #administration(AdminPlan)} does in the simulation's own.
     *
     * @param role the name of the role, as for {@link #administration(String, Set)}
     * @since 0.6.0
     */
    public Simulation<M, S> administration(String role, AdminPlan newPlan) {
        operators.put(role, new Procedures(new TreeSet<>(), Optional.of(newPlan)));
        return this;
    }

    /**
     * Sets whether replicated services take a snapshot after a few kilobytes of log, instead of at their production
     * threshold. They do by default.
     */
    public Simulation<M, S> earlySnapshots(boolean isEnabled) {
        takesEarlySnapshots = isEnabled;
        return this;
    }

    /**
     * Sets whether a run fails when two replicas {@linkplain dev.gyre.core.SimulationHooks#applied report} different
     * states for the same index. It does by default.
     */
    public Simulation<M, S> compareReplicas(boolean isEnabled) {
        checksReplicas = isEnabled;
        return this;
    }

    /**
     * Sets whether some seeds encode the messages between nodes as JSON and decode them again, as processes do. They do by
     * default. Turn this off only for nodes that always share a JVM.
     *
     * @since 0.6.0
     */
    public Simulation<M, S> encodeMessages(boolean isEnabled) {
        encodesMessages = isEnabled;
        return this;
    }

    /** Sets the seeds that {@link #test} runs, in order. The default is 1 to 100. */
    public Simulation<M, S> seeds(List<Long> newSeeds) {
        seeds = List.copyOf(newSeeds);
        isReplay = false;
        return this;
    }

    /**
     * Makes a sweep go on after its seeds, until it has taken this much real time. The further seeds count up from the
     * last.
     *
     * @param limit the time, or zero to run only the seeds of the sweep, which is the default
     * @return this simulation
     * @throws IllegalArgumentException if {@code limit} is negative
     * @since 0.5.0
     */
    public Simulation<M, S> budget(Duration limit) {
        if (limit.isNegative()) {
            throw new IllegalArgumentException("the budget of a sweep must not be negative, but was " + limit);
        }
        budget = limit;
        return this;
    }

    /**
     * Makes {@link #test} and {@link #sweep} replay one seed instead of running theirs. The nodes' log is then printed,
     * and the seed is run a second time to check that it is deterministic. A later call of {@link #seeds} ends this.
     */
    public Simulation<M, S> replaying(long seed) {
        seeds = List.of(seed);
        isReplay = true;
        return this;
    }

    /**
     * Sets the share of a sweep's seeds that run twice, to check that the service and the scenario are deterministic.
     * The first seed is repeated, and then one in every {@code seedCount}. The default is 50. A sweep of a single seed
     * repeats nothing.
     *
     * @param seedCount 1 to repeat every seed, or 0 to repeat none
     * @throws IllegalArgumentException if {@code seedCount} is negative
     */
    public Simulation<M, S> repeatEvery(int seedCount) {
        repeatEvery = atLeast(0, seedCount, "the number of seeds per repetition");
        return this;
    }

    /**
     * Sets the number of further runs that {@link #test} may use to shrink a failure. The default is 500.
     *
     * @throws IllegalArgumentException if {@code runs} is negative
     */
    public Simulation<M, S> shrinkRuns(int runs) {
        shrinkRuns = atLeast(0, runs, "the number of runs for shrinking");
        return this;
    }

    /**
     * Sets the real time after which {@link #test} stops shrinking a failure, and reports the smallest run so far. The default
     * is 30 seconds. Progress is logged every five seconds.
     *
     * @throws IllegalArgumentException if {@code limit} is not positive
     * @since 0.3.0
     */
    public Simulation<M, S> shrinkTime(Duration limit) {
        shrinkTime = positive(limit, "the time for shrinking");
        return this;
    }

    /**
     * Sets how many steps, such as deliveries and timers, may run at one instant of virtual time, and how many may be
     * waiting. A run that exceeds the budget fails as a livelock, and the failure lists the circling messages. The
     * default is 1,000,000.
     *
     * @throws IllegalArgumentException if {@code steps} is less than 1
     */
    public Simulation<M, S> stepBudget(int steps) {
        stepBudget = atLeast(1, steps, "the step budget");
        return this;
    }

    /**
     * Adds invariants that are checked after every step of the cluster's nodes, besides those that the service's class
     * {@linkplain Invariants#declaredBy declares}. They apply to each service and machine of their class, in any role. A sweep
     * fails if there is none.
     *
     * @since 0.4.0
     */
    public Simulation<M, S> invariants(Invariants<?> added) {
        invariants.add(added.requireRules());
        return this;
    }

    Program<M, S> program() {
        return new Program<>(
                payloads, factory, arguments, List.copyOf(invariants), stepBudget, findingRules, runListener);
    }

    private static Duration positive(Duration value, String what) {
        if (!value.isPositive()) {
            throw new IllegalArgumentException(what + " must be positive, but was " + value);
        }
        return value;
    }

    private static int atLeast(int min, int value, String what) {
        if (value < min) {
            throw new IllegalArgumentException(what + " must be at least " + min + ", but was " + value);
        }
        return value;
    }

    /**
     * Adds a listener that is called with the seed before the nodes of each run start, including runs that repeat or
     * shrink another. Use it to reset state that the nodes share with the scenario.
     */
    public Simulation<M, S> beforeEachRun(LongConsumer listener) {
        runListener = runListener.andThen(listener);
        return this;
    }

    /**
     * Adds a listener that receives the summary when all seeds of {@link #sweep} or {@link #test} have passed. The
     * summary of more than one seed is also logged.
     */
    public Simulation<M, S> onSummary(Consumer<SweepSummary> listener) {
        summaryListeners.add(listener);
        return this;
    }

    /**
     * Makes {@code test} and {@code sweep} write a page for a failure, {@code seed-N.html}, on which the run can be
     * stepped through. The default is the system property {@code gyre.pages}, or the build's folder in a
     * {@code @SimulationTest}. Without either, no page is written.
     *
     * @param folder the folder, which is created when it is needed
     * @since 0.4.0
     */
    public Simulation<M, S> pages(Path folder) {
        reporting = reporting.withPages(folder);
        return this;
    }

    /**
     * Chooses a step of the failure's report at which a debugger can stop. Just before that step, the simulator throws
     * and catches {@code dev.gyre.core.explain.StepReached}, and during it {@link #isAtStep} is true. Shrinking then
     * has no time limit. The default is the system property {@code gyre.step}.
     *
     * @throws IllegalArgumentException if {@code step} is less than 1
     * @since 0.4.0
     */
    public Simulation<M, S> stopAtStep(int step) {
        reporting = reporting.withStep(atLeast(1, step, "the number of a step"));
        return this;
    }

    /**
     * Returns whether the calling thread is running the step that {@link #stopAtStep} or {@code maelstrom replay
     * --stop-at} has chosen. Use it as the condition of a breakpoint in a service.
     *
     * @since 0.4.0
     */
    public static boolean isAtStep() {
        return Breakpoint.isAtStep();
    }

    /** Sets the function that gives the command that replays a seed. The message of a failure ends with that command. */
    public Simulation<M, S> replayCommand(LongFunction<String> command) {
        replayCommand = Optional.of(command);
        return this;
    }

    /**
     * Passes the transcripts of the first few seeds of each sweep to a listener, for comparison with another JVM.
     *
     * @param endsSweep whether a sweep runs only these seeds
     * @hidden
     */
    @Internal
    public Simulation<M, S> transcribeFirstSeeds(Consumer<List<String>> listener, boolean endsSweep) {
        transcription = Optional.of(new Transcription(listener, endsSweep));
        return this;
    }

    /**
     * Sets the receiver of the text that sums up a sweep, which by default is logged.
     *
     * @hidden
     * @since 0.5.0
     */
    @Internal
    public Simulation<M, S> printSummariesTo(Consumer<String> console) {
        passReport = new PassReport(console);
        return this;
    }

    /**
     * Returns a new simulation with the same settings whose own nodes are those of a role, as with {@link #of(SimulatedRole)}.
     * This simulation is not modified.
     *
     * @since 0.5.0
     */
    public <N, T> Simulation<N, T> running(SimulatedRole<N, T> role) {
        var other = running(role.firstVersion().payloads(), role.firstVersion().factory());
        other.roles = other.roles.withOwn(Optional.of(role));
        other.nodeIds = Optional.of(role.nodeIds());
        other.arguments = role.nodeArguments();
        return other;
    }

    /**
     * Returns a new simulation with the same settings that runs all roles of an application, as {@link #of(Application, ServiceRole)}
     * describes. They replace any earlier roles. This simulation is not modified.
     *
     * @param own the role of the simulation's own nodes, usually the one that clients call
     * @throws IllegalArgumentException if the application has no role of that name
     * @since 0.6.0
     */
    public <N, T> Simulation<N, T> running(Application application, ServiceRole<N, T> own) {
        var simulation = running(SimulatedRole.of(own));
        simulation.roles = Roles.of(application, own);
        return simulation;
    }

    /** Returns a new simulation with the same settings that runs another service. This simulation is not modified. */
    public <N, T> Simulation<N, T> running(Class<N> newPayloads, ServiceFactory<N, T> newFactory) {
        var other = new Simulation<>(newPayloads, newFactory);
        other.services.addAll(services);
        other.invariants.addAll(invariants);
        other.nodeIds = nodeIds;
        other.arguments = arguments;
        other.roles = roles.withOwn(Optional.empty());
        other.findingRules = findingRules;
        other.passReport = passReport;
        other.printedFindings = printedFindings;
        other.latency = latency;
        other.linkLatencies.addAll(linkLatencies);
        other.chaos = chaos;
        other.settle = settle;
        other.recoveryLimit = recoveryLimit;
        other.healsMajorityFirst = healsMajorityFirst;
        other.plan = plan;
        other.faults = faults;
        other.operators.putAll(operators);
        other.takesEarlySnapshots = takesEarlySnapshots;
        other.checksReplicas = checksReplicas;
        other.encodesMessages = encodesMessages;
        other.seeds = seeds;
        other.budget = budget;
        other.isReplay = isReplay;
        other.repeatEvery = repeatEvery;
        other.shrinkRuns = shrinkRuns;
        other.shrinkTime = shrinkTime;
        other.transcription = transcription;
        other.stepBudget = stepBudget;
        other.runListener = runListener;
        other.summaryListeners.addAll(summaryListeners);
        other.replayCommand = replayCommand;
        other.reporting = reporting;
        return other;
    }

    Simulation<M, S> copy() {
        var copy = running(payloads, factory);
        copy.roles = roles;
        return copy;
    }

    Class<M> payloads() {
        return payloads;
    }

    private static List<String> numbered(int count) {
        return IntStream.range(0, count).mapToObj(i -> "n" + i).toList();
    }

    Roles roles() {
        return roles;
    }

    List<AddedService> services() {
        return services;
    }

    FindingRules findingRules() {
        return findingRules;
    }

    PassReport passReport() {
        return passReport;
    }

    /** Returns the faults of the nemesis, which has none if there is a plan. */
    FaultSelection faults() {
        return plan.isPresent() ? new FaultSelection(List.of()) : faults;
    }

    Optional<FaultPlan> plan() {
        return plan;
    }

    /** Returns the outages of a single node that the faults permit, or just an isolation if there are none. */
    List<Outage> outages() {
        var allowed = faults.allowed();
        boolean mayCrash = allowed.stream().anyMatch(Faults::mayCrash);
        var outages = Stream.of(Outage.values())
                .filter(it -> mayCrash || it.faultNames().allMatch(allowed::contains))
                .toList();
        return outages.isEmpty() ? List.of(Outage.ISOLATED) : outages;
    }

    /** Returns the faults that apply to this simulation, among those that a seed draws by themselves. */
    List<String> furtherFaults() {
        // A service that was written for a simulation without roles need not expect the end of its input.
        return roles.isEmpty()
                ? List.of(Faults.BACKGROUND_WORK, Faults.CLIENTS)
                : List.of(Faults.BACKGROUND_WORK, Faults.CLIENTS, Faults.RESTART);
    }

    /**
     * Returns whether the fault {@code clients} may strike clients that do not retry. Otherwise a test may rely on their
     * requests reaching every running node.
     */
    boolean exposesAllClients() {
        return !roles.isEmpty() || faults().named().contains(Faults.CLIENTS);
    }

    /** Returns the nodes of each role with the plan of its operator, beginning with the simulation's own. */
    List<Group> drawGroups(int usualNodeCount, RandomStreams streams) {
        for (var name : operators.keySet()) {
            if (!name.isEmpty() && !roles.isCluster(name)) {
                throw new IllegalArgumentException(
                        "administration needs a role that is a cluster of its own and no stub, but " + name
                                + " is none; the roles are " + roles.all().toList());
            }
        }
        var groups = new ArrayList<Group>();
        var own = Optional.ofNullable(operators.getOrDefault(roles.ownName(), operators.get("")));
        var founders = nodeIds.orElseGet(() -> numbered(usualNodeCount));
        groups.add(drawGroup(roles.ownName(), founders, own, streams.fork("swarm administration")));
        for (var role : roles.others()) {
            var procedures = Optional.ofNullable(operators.get(role.name()));
            groups.add(drawGroup(
                    role.name(), role.nodeIds(), procedures, streams.fork("administration of " + role.name())));
        }
        return groups;
    }

    private Group drawGroup(
            String role, List<String> founders, Optional<Procedures> procedures, RandomGenerator random) {
        boolean isCalled = roles.all()
                        .anyMatch(other ->
                                !other.name().equals(role) && !other.isStub() && roles.mayCall(other.name(), role))
                || !role.equals(roles.ownName());
        var drawn = procedures.flatMap(it -> it.kinds.isEmpty()
                ? it.plan
                : Optional.of(AdminSwarm.draw(it.kinds, role, founders, isCalled, chaos(), random)));
        return new Group(role, founders, drawn);
    }

    boolean takesEarlySnapshots() {
        return takesEarlySnapshots;
    }

    boolean encodesMessages() {
        return encodesMessages;
    }

    boolean checksReplicas() {
        return checksReplicas;
    }

    boolean healsMajorityFirst() {
        return healsMajorityFirst;
    }

    Optional<Latency> givenLatency() {
        return latency;
    }

    /** The latency between two roles or participants. */
    record LinkLatency(String one, String other, Latency latency) {}

    List<LinkLatency> linkLatencies() {
        return linkLatencies;
    }

    Optional<Duration> givenChaos() {
        return chaos;
    }

    Duration chaos() {
        return chaos.orElse(DEFAULT_CHAOS);
    }

    Duration settleTime() {
        return settle;
    }

    long recoveryLimitNanos() {
        return recoveryLimit.toNanos();
    }

    int stepBudget() {
        return stepBudget;
    }

    LongConsumer runListener() {
        return runListener;
    }

    void publish(SweepSummary summary) {
        summaryListeners.forEach(listener -> listener.accept(summary));
    }

    Optional<String> commandFor(long seed) {
        return replayCommand.map(command -> command.apply(seed));
    }

    /**
     * Runs the scenario with one seed. The same seed, settings and code always produce the same run.
     *
     * @throws SimulationFailure if the run fails
     */
    public Report run(long seed, Scenario<M> scenario) {
        return reportOf(new ScenarioRunner<>(this, scenario)
                .attempt(new RandomStreams(seed), Optional.empty(), RunLog.plain()));
    }

    /**
     * Runs the scenario with {@code count} consecutive seeds, starting at {@code firstSeed}. This is like {@link #test},
     * except that it does not shrink a failure.
     *
     * @throws IllegalArgumentException if {@code count} is less than 1
     * @throws SimulationFailure for the first run that fails or is not deterministic
     * @throws AssertionError if a {@linkplain SimulationRun#sometimes sometimes assertion} held in no seed
     */
    public void sweep(long firstSeed, int count, Scenario<M> scenario) {
        var range = LongStream.range(firstSeed, firstSeed + atLeast(1, count, "the number of seeds"))
                .boxed();
        sweep(isReplay ? seeds : range.toList(), new ScenarioRunner<>(this, scenario), false);
    }

    /**
     * Runs the scenario with each of the configured {@linkplain #seeds seeds}, and shrinks the first failure. Shrinking
     * removes faults, operator procedures, {@link SimulationRun#every} actions, nodes and time for as long as the same
     * check still fails, using up to {@linkplain #shrinkRuns(int) 500} further runs and
     * {@linkplain #shrinkTime(Duration) 30 seconds}.
     *
     * <p>{@linkplain #repeatEvery Some seeds} run twice, so the scenario must not carry state from one run to the next.
     * What the nodes write to the console is not printed; a failure includes the end of it.
     *
     * @throws SimulationFailure if a run fails or is not deterministic; the message has the faults, messages and logs of
     *     the smallest failing run found
     * @throws AssertionError if a {@linkplain SimulationRun#sometimes sometimes assertion} held in no seed
     */
    public void test(Scenario<M> scenario) {
        sweep(seeds, new ScenarioRunner<>(this, scenario), true);
    }

    /**
     * Runs a built-in workload with each of the configured {@linkplain #seeds seeds}, checks its guarantee, and shrinks
     * the first failure. A seed gives the same run as in {@code maelstrom simulate} with the corresponding flags: it
     * draws the load, and also the nodes, the latency and the length of the chaos phase unless they are set. The faults
     * are those of {@link #nemesis}, by default {@code all}. Maelstrom's services, such as {@code lin-kv}, are present.
     * In an {@link Application}, the workload calls the simulation's own role, and faults strike all roles.
     *
     * @throws IllegalStateException if the simulation has a setting that applies only to scenarios
     * @throws SimulationFailure if a run fails or is not deterministic
     * @throws AssertionError if the sweep has tested too little, for example because no write succeeded
     * @since 0.4.0
     */
    public void test(SimulatedWorkload workload) {
        refuseForWorkload(plan.isPresent(), "a FaultPlan", "use nemesis");
        refuseForWorkload(
                operators.values().stream().anyMatch(it -> it.plan.isPresent() || !it.kinds.isEmpty()),
                "administration",
                "add membership and wipe to the nemesis");
        refuseForWorkload(!services.isEmpty(), "with", "remove it, since Maelstrom's services are always present");
        refuseForWorkload(
                !roles.isAsDescribed() || (!roles.isEmpty() && !arguments.isEmpty()),
                "a SimulatedRole, or arguments for a role",
                "describe the roles with an Application alone, or write a scenario");
        refuseForWorkload(!linkLatencies.isEmpty(), "the latency of a link", "write a scenario");
        refuseForWorkload(
                !takesEarlySnapshots || !checksReplicas || !encodesMessages,
                "earlySnapshots, compareReplicas or encodeMessages",
                "write a scenario");
        var phases = new ClusterSpec.Phases(chaos, settle, recoveryLimit, healsMajorityFirst);
        var cluster = new ClusterSpec(
                program(),
                nodeIds,
                roles.application(),
                latency,
                faults,
                phases,
                passReport,
                totals -> publish(new SweepSummary(totals)),
                replayCommand);
        sweep(seeds, workload.on(cluster), true);
    }

    private static void refuseForWorkload(boolean isUsed, String methods, String remedy) {
        if (isUsed) {
            throw new IllegalStateException(
                    "a workload cannot run on a simulation that was configured by " + methods + "; " + remedy);
        }
    }

    private <T extends Trial> void sweep(List<Long> all, Subject<T> subject, boolean shrinks) {
        atLeast(1, all.size(), "the number of seeds");
        var exported = all.subList(0, transcription.isPresent() ? Math.min(all.size(), SecondJvm.SEEDS) : 0);
        int count = transcription.filter(Transcription::endsSweep).isPresent() ? exported.size() : all.size();
        boolean goesOn = budget.isPositive()
                && !isReplay
                && transcription.filter(Transcription::endsSweep).isEmpty();
        long lastSeed = all.getLast();
        var sweep = new Sweep<T>(
                (seed, purpose) -> subject.run(
                        seed,
                        purpose != Sweep.Purpose.SINGLE || exported.contains(seed),
                        isReplay && purpose != Sweep.Purpose.SECOND),
                index -> index < count ? all.get(index) : lastSeed + 1 + index - count,
                new Sweep.Length(count, goesOn ? Integer.MAX_VALUE : count, budget.toNanos()),
                isReplay || goesOn || all.size() > 1 ? repeatEvery : 0);
        sweep.reportProgress(PROGRESS_EVERY_NANOS, log::info);
        var failed = sweep.run(seed -> {
            requireDeterministic(seed);
            if (sweep.passed() < exported.size()) {
                transcription
                        .orElseThrow()
                        .listener
                        .accept(seed.trial().transcript().orElseThrow().lines());
            }
            subject.count(seed);
        });
        if (failed.isPresent()) {
            requireDeterministic(failed.get());
            // A debugger is slow, and must still reach the run whose steps the report has numbered.
            var time = reporting.step() > 0 ? Duration.ofDays(1) : shrinkTime;
            var shrinking =
                    new ShrinkBudget(reporting.shrinkRuns().orElse(shrinkRuns), time, PROGRESS_EVERY_NANOS, log::info);
            throw subject.explain(failed.get(), shrinks ? Optional.of(shrinking) : Optional.empty(), reporting);
        }
        if (count == all.size()) {
            subject.conclude(sweep.passed() > 1);
            if (isReplay) {
                log.info("the replayed seed {} passes", lastSeed);
            }
        }
    }

    private void requireDeterministic(Sweep.Seed<? extends Trial> seed) {
        seed.difference().ifPresent(difference -> {
            throw FailureReport.notDeterministic(
                    seed.number(), seed.trial(), difference + FailureReport.CAUSES, commandFor(seed.number()));
        });
    }

    /**
     * Checks that a run is deterministic. Runs the seed twice and compares all events, the payloads of all messages,
     * and the states that replicas report.
     *
     * @throws SimulationFailure if either run fails, or if the runs differ; the message then names the first event that
     *     differs
     */
    public Report verify(long seed, Scenario<M> scenario) {
        var runner = new ScenarioRunner<>(this, scenario);
        var first = runner.attempt(new RandomStreams(seed), Optional.empty(), RunLog.transcribedWithEveryState());
        var report = reportOf(first);
        var second = runner.attempt(new RandomStreams(seed), Optional.empty(), RunLog.transcribedWithEveryState());
        Sweep.difference(first, second).ifPresent(difference -> {
            throw FailureReport.notDeterministic(seed, second, difference, commandFor(seed));
        });
        return report;
    }

    private Report reportOf(Attempt attempt) {
        var report = attempt.reportOrThrow();
        var failing = attempt.observations().failingFindings(findingRules);
        if (!failing.isEmpty()) {
            throw new AssertionError(String.join("\n", failing));
        }
        PassReport.warn(attempt.observations().newFindingLines(printedFindings));
        return report;
    }
}
