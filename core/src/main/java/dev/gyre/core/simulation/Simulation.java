package dev.gyre.core.simulation;

import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.RecordingRandom.Action;
import dev.gyre.core.simulation.SimulationRun.Note;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A cluster of services in one thread, under virtual time and faults, drawn from a seed.
 *
 * <p>The {@linkplain dev.gyre.core.simulation package's page} shows how it is used.
 *
 * <p>A run has two phases. In the first, faults strike: those of a plan, or a swarm drawn from the seed. Then all
 * is mended, and after a time to settle the scenario makes its last requests and checks what must hold. An exception from a
 * service that is not an answer fails the run, as does a broken invariant.
 *
 * <p>An object of this class says what is run; it may be run any number of times, but is not to be changed meanwhile.
 *
 * @param <M> the payloads of the nodes
 * @param <S> their local signals
 */
public final class Simulation<M, S> {
    private static final Logger log = LoggerFactory.getLogger(Simulation.class);

    private final Class<M> payloads;
    private final ServiceFactory<M, S> factory;
    private final List<Part<?, ?>> services = new ArrayList<>();
    private final Set<FaultKind> kinds = EnumSet.copyOf(FaultKind.USUAL);
    private List<String> nodeIds = List.of("n0", "n1", "n2");
    private List<String> arguments = List.of();
    private Latency latency = Latency.exponential(Duration.ofMillis(10));
    private Duration chaos = Duration.ofSeconds(30);
    private Duration settle = Duration.ofSeconds(10);
    private FaultPlan plan = FaultPlan.NONE;
    private boolean isPlanned;
    private final Set<AdminKind> adminKinds = EnumSet.noneOf(AdminKind.class);
    private Optional<AdminPlan> adminPlan = Optional.empty();
    private boolean takesEarlySnapshots = true;
    private boolean checksReplicas = true;
    private List<Long> seeds = LongStream.rangeClosed(1, 100).boxed().toList();
    /** The actions of {@link SimulationRun#every} that are carried out, by number; empty for all. */
    private Optional<SortedMap<Integer, Action>> actions = Optional.empty();

    /** One participant: a node of the cluster, or a service beside it. */
    record Part<P, T>(String id, Class<P> payloads, ServiceFactory<P, T> factory, List<String> arguments) {}

    private Simulation(Class<M> payloads, ServiceFactory<M, S> factory) {
        this.payloads = payloads;
        this.factory = factory;
    }

    /** A simulation of three nodes with this service, for 30 s of the {@linkplain FaultKind#USUAL usual} faults and 10 s to settle. */
    public static <M, S> Simulation<M, S> of(Class<M> payloads, ServiceFactory<M, S> factory) {
        return new Simulation<>(payloads, factory);
    }

    /** With this many nodes, at least 1: {@code n0}, {@code n1}, …. */
    public Simulation<M, S> nodes(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("a cluster has at least 1 node, not " + count);
        }
        nodeIds = IntStream.range(0, count).mapToObj(i -> "n" + i).toList();
        return this;
    }

    /** With these arguments for each node. */
    public Simulation<M, S> arguments(String... newArguments) {
        arguments = List.of(newArguments);
        return this;
    }

    /** With a service beside the cluster, such as {@code lin-kv}: faults leave it and its links alone. */
    public <P, T> Simulation<M, S> with(String id, Class<P> servicePayloads, ServiceFactory<P, T> serviceFactory) {
        services.add(new Part<>(id, servicePayloads, serviceFactory, List.of()));
        return this;
    }

    /** With messages between nodes that take this long. */
    public Simulation<M, S> latency(Latency newLatency) {
        latency = newLatency;
        return this;
    }

    /** With faults for this long. */
    public Simulation<M, S> chaos(Duration duration) {
        chaos = duration;
        return this;
    }

    /** With this much time between the end of all faults and the last requests. */
    public Simulation<M, S> settle(Duration duration) {
        settle = duration;
        return this;
    }

    /** With a swarm of these kinds of faults only; of none, if the set is empty. */
    public Simulation<M, S> faults(Set<FaultKind> allowed) {
        kinds.clear();
        kinds.addAll(allowed);
        isPlanned = false;
        return this;
    }

    /** With exactly these faults. */
    public Simulation<M, S> faults(FaultPlan newPlan) {
        plan = newPlan;
        isPlanned = true;
        return this;
    }

    /**
     * Adds an operator who changes the cluster while the other faults strike, with procedures of these kinds drawn from
     * the seed. The empty set, which is the default, means no operator. See {@link #administration(AdminPlan)} for the
     * operator's rules.
     *
     * <pre>{@code
     * Simulation.of(Msg.class, MyReplicatedNode::new).administration(AdminKind.ALL).test(scenario);
     * }</pre>
     */
    public Simulation<M, S> administration(Set<AdminKind> allowed) {
        adminKinds.clear();
        adminKinds.addAll(allowed);
        adminPlan = Optional.empty();
        return this;
    }

    /**
     * Adds an operator who carries out exactly this plan while the other faults strike. The service must offer an {@link
     * dev.gyre.core.Administration}, as every service that embeds a {@code RaftService} does.
     *
     * <p>The operator knows only what running nodes report, and follows these rules:
     *
     * <ul>
     *   <li>One change of members is made at a time, and is repeated until the cluster confirms it.
     *   <li>A member's disk is wiped, or a member is stopped for good before its removal, only when every other member
     *       has caught up since it was founded, added or wiped.
     *   <li>The only voter is never wiped or removed.
     *   <li>A node that founded the cluster alone is restarted with {@code --join} after a wipe.
     *   <li>A {@link Fault.FlippedBit} strikes only where a wipe would be allowed, and the disk is wiped afterwards.
     * </ul>
     *
     * <p>The run fails unless, by the end of the time to settle, the cluster has confirmed its members and each of them
     * has caught up.
     */
    public Simulation<M, S> administration(AdminPlan newPlan) {
        adminPlan = Optional.of(newPlan);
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

    /** With these seeds in {@link #test}; 1 to 100 unless said otherwise. */
    public Simulation<M, S> seeds(List<Long> newSeeds) {
        seeds = List.copyOf(newSeeds);
        return this;
    }

    /** A simulation of other nodes, with all that was set for these. */
    public <N, T> Simulation<N, T> running(Class<N> newPayloads, ServiceFactory<N, T> newFactory) {
        var other = new Simulation<>(newPayloads, newFactory);
        other.services.addAll(services);
        other.kinds.clear();
        other.kinds.addAll(kinds);
        other.nodeIds = nodeIds;
        other.arguments = arguments;
        other.latency = latency;
        other.chaos = chaos;
        other.settle = settle;
        other.plan = plan;
        other.isPlanned = isPlanned;
        other.adminKinds.addAll(adminKinds);
        other.adminPlan = adminPlan;
        other.takesEarlySnapshots = takesEarlySnapshots;
        other.checksReplicas = checksReplicas;
        other.seeds = seeds;
        other.actions = actions;
        return other;
    }

    Simulation<M, S> copy() {
        return running(payloads, factory);
    }

    Simulation<M, S> actions(List<Action> kept) {
        var byNumber = new TreeMap<Integer, Action>();
        kept.forEach(action -> byNumber.put(action.number(), action));
        actions = Optional.of(byNumber);
        return this;
    }

    List<Action> actions() {
        return actions.map(kept -> List.copyOf(kept.values())).orElse(List.of());
    }

    /** An action that is due; empty if it is left out. */
    Optional<Action> action(int number) {
        return actions.isEmpty()
                ? Optional.of(new Action(number, List.of()))
                : Optional.ofNullable(actions.get().get(number));
    }

    FaultPlan plan() {
        return plan;
    }

    Optional<AdminPlan> adminPlan() {
        return adminPlan;
    }

    boolean takesEarlySnapshots() {
        return takesEarlySnapshots;
    }

    boolean checksReplicas() {
        return checksReplicas;
    }

    /** Returns the founders, followed by the nodes that may join. Faults may name any of them. */
    List<String> machines() {
        var machines = new LinkedHashSet<>(nodeIds);
        if (adminPlan.isPresent() || !adminKinds.isEmpty()) {
            machines.addAll(AdminSwarm.spareNames(nodeIds));
        }
        adminPlan.ifPresent(known -> machines.addAll(participants(known)));
        return List.copyOf(machines);
    }

    /** Returns the founders, followed by the nodes that a plan adds. */
    List<String> participants(AdminPlan administration) {
        var added = administration.steps().stream()
                .map(AdminPlan.Step::fault)
                .filter(AdminFault.Add.class::isInstance)
                .map(AdminFault::node);
        return Stream.concat(nodeIds.stream(), added).distinct().toList();
    }

    Class<M> payloads() {
        return payloads;
    }

    List<String> nodeIds() {
        return nodeIds;
    }

    Latency latency() {
        return latency;
    }

    long chaosNanos() {
        return chaos.toNanos();
    }

    /**
     * Runs one seed.
     *
     * @throws SimulationFailure when the run does not hold
     */
    public Report run(long seed, Scenario<M> scenario) {
        return run(new RandomStreams(seed), scenario);
    }

    /** All that chance decides in the run of a seed, whether it holds or not. */
    public Choices record(long seed, Scenario<M> scenario) {
        var choices = new Choices();
        try {
            run(new RandomStreams(seed).recordingTo(choices), scenario);
        } catch (SimulationFailure failure) {
            log.info("seed {} does not hold; {} choices were recorded", seed, choices.size());
        }
        return choices;
    }

    /**
     * Runs what chance decided in another run, or what somebody made of it.
     *
     * @throws SimulationFailure when the run does not hold
     */
    public Report replay(Choices choices, Scenario<M> scenario) {
        return run(RandomStreams.replaying(choices), scenario);
    }

    /**
     * Runs a number of seeds, from the first one on.
     *
     * @throws SimulationFailure of the first run that does not hold
     */
    public void sweep(long firstSeed, int count, Scenario<M> scenario) {
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            run(seed, scenario);
        }
    }

    /**
     * Runs each {@linkplain #seeds seed}, as a test does. When a run does not hold, parts of it are taken away as long as the same check fails.
     *
     * @throws SimulationFailure when a run does not hold: it tells what is left of it
     */
    public void test(Scenario<M> scenario) {
        for (long seed : seeds) {
            try {
                run(seed, scenario);
            } catch (SimulationFailure failure) {
                throw ScenarioShrinker.shrink(this, scenario, failure);
            }
        }
    }

    /**
     * A run that may fail.
     *
     * @param actions the actions of {@link SimulationRun#every} that were carried out
     * @param journal what the operator did
     */
    record Attempt(Plans plans, List<Action> actions, List<Note> journal, Optional<Throwable> failure) {}

    /** The faults of a run, and its administration if it has an operator. */
    record Plans(FaultPlan faults, Optional<AdminPlan> administration) {}

    /** Runs one seed; its messages are told to a story. */
    Attempt attempt(long seed, Scenario<M> scenario, Optional<MessageStory> story) {
        var timeline = new Timeline();
        var streams = new RandomStreams(seed);
        var struck = struck(streams);
        var run = new SimulationRun<>(this, streams, new Trace(timeline, false));
        story.ifPresent(told -> run.observe(new Listener(timeline, told)));
        try {
            play(scenario, run, struck);
            return new Attempt(struck, run.actions(), run.journal(), Optional.empty());
        } catch (Exception | AssertionError e) {
            return new Attempt(struck, run.actions(), run.journal(), Optional.of(e));
        }
    }

    private Plans struck(RandomStreams streams) {
        var administration = adminPlan.isPresent() || adminKinds.isEmpty()
                ? adminPlan
                : Optional.of(AdminSwarm.draw(adminKinds, nodeIds, chaos, streams));
        var targets = administration.map(this::participants).orElse(nodeIds);
        return new Plans(isPlanned ? plan : FaultKind.swarm(kinds, targets, chaos, streams), administration);
    }

    private record Listener(Timeline timeline, MessageStory story) implements SimulatedNetwork.Observer {
        @Override
        public void sent(long number, Letter letter) {
            story.sent(timeline.nowNanos(), number, letter);
        }

        @Override
        public void received(long number, Letter letter) {
            story.received(timeline.nowNanos(), number, letter);
        }

        @Override
        public void dropped(long number, Letter letter, String reason) {
            story.dropped(number, reason);
        }
    }

    /**
     * Runs a seed twice, and compares all events, the payloads of all messages, and the states that replicas report.
     *
     * @throws SimulationFailure when the runs differ, naming the first event that does; or when one does not hold
     */
    public Report verify(long seed, Scenario<M> scenario) {
        var first = Trace.withContents(new Timeline());
        var report = run(new RandomStreams(seed), scenario, first);
        var second = Trace.withContents(new Timeline());
        run(new RandomStreams(seed), scenario, second);
        if (first.hash() != second.hash() || !first.lines().equals(second.lines())) {
            throw new SimulationFailure(seed, differs(seed, first.lines(), second.lines()));
        }
        return report;
    }

    private static String differs(long seed, List<String> first, List<String> second) {
        int same = 0;
        while (same < Math.min(first.size(), second.size()) && first.get(same).equals(second.get(same))) {
            same++;
        }
        return "seed " + seed + " is not deterministic: event " + same + " is \"" + line(first, same)
                + "\" in one run and \"" + line(second, same) + "\" in the next";
    }

    private static String line(List<String> lines, int index) {
        return index < lines.size() ? lines.get(index) : "the end";
    }

    private Report run(RandomStreams streams, Scenario<M> scenario) {
        return run(streams, scenario, new Trace(new Timeline(), false));
    }

    private Report run(RandomStreams streams, Scenario<M> scenario, Trace trace) {
        long seed = streams.seed();
        var struck = struck(streams);
        var run = new SimulationRun<>(this, streams, trace);
        try {
            play(scenario, run, struck);
        } catch (Exception | AssertionError e) {
            throw new SimulationFailure(seed, failed(seed, trace, story(struck.faults, run.journal()), e), e);
        }
        return new Report(
                seed, trace.hash(), trace.events(), Duration.ofNanos(trace.timeline.nowNanos()), struck.faults);
    }

    private void play(Scenario<M> scenario, SimulationRun<M> run, Plans struck) {
        var parts = new ArrayList<>(services);
        machines().forEach(id -> parts.add(new Part<>(id, payloads, factory, arguments)));
        run.start(parts);
        struck.administration.ifPresent(administration -> run.administer(administration, arguments));
        run.play(scenario, struck.faults, chaos, settle);
    }

    /** Returns the faults of a run and the actions of its operator, merged by time if there are any of the latter. */
    static List<Note> story(FaultPlan faults, List<Note> journal) {
        var story = new ArrayList<Note>();
        faults.steps()
                .forEach(step -> story.add(new Note(step.at(), step.fault().toString())));
        if (!journal.isEmpty()) {
            story.addAll(journal);
            story.sort(Comparator.comparing(Note::at));
        }
        return story;
    }

    private static String failed(long seed, Trace trace, List<Note> story, Throwable cause) {
        var message = new StringBuilder("seed %d fails at %.6f s; run(%d, …) replays it (trace hash %016x, %d events)%n"
                .formatted(seed, trace.timeline.nowNanos() / 1e9, seed, trace.hash(), trace.events()));
        message.append(cause.getMessage()).append("\nfaults:");
        story.forEach(note -> message.append("\n  %.3f s %s".formatted(note.at().toNanos() / 1e9, note.text())));
        return message.toString();
    }
}
