package dev.gyre.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Service;
import dev.gyre.core.config.Setting;
import dev.gyre.core.config.SettingValues;
import dev.gyre.core.health.Health;
import dev.gyre.core.health.Severity;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.SimulatedClient;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.examples.SharedNodeTest.Add;
import dev.gyre.examples.SharedNodeTest.Counter;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.catalogue.CatalogueRequest;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.group.Group;
import dev.gyre.raft.membership.NodeChange;
import dev.gyre.raft.membership.NodeRequest;
import dev.gyre.raft.node.GroupMultiplexer;
import dev.gyre.raft.shared.GroupCensus;
import dev.gyre.replica.NodeClient;
import dev.gyre.replica.ReplicaProtocol;
import dev.gyre.replica.ReplicaService;
import dev.gyre.replica.ReplicaSpec;
import dev.gyre.stream.ClusterJob;
import dev.gyre.stream.Job;
import dev.gyre.stream.JobSettings;
import dev.gyre.stream.io.Sinks;
import dev.gyre.stream.io.Sources;
import dev.gyre.testsupport.Seeds;
import dev.gyre.testsupport.Slow;
import dev.gyre.testsupport.Sweep;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/**
 * Removes, adds and replaces nodes that have a replica with further groups, a job, and a Raft group of their own. Changes are interrupted,
 * nodes return with their old folders or with empty ones, and a name is used for a new group while a node is away.
 */
class NodeChangeSweepTest {
    private static final List<String> NODES = List.of("n0", "n1", "n2", "n3", "n4");
    private static final ReplicaSpec<Add, Long, Counter> SPEC = ReplicaSpec.of(Counter.class, Counter::new);
    private static final String KIND = "tenant";
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final int RECORDS = 100;
    private static final int CHANGES = 4;

    sealed interface Msg {
        /** Raises the number in the node's own group. */
        record Raise(long number) implements Msg {}
    }

    @Test
    @Sweep
    @Slow
    void everyGroupEndsWithItsVotersAndItsData() {
        Seeds.of(3, 100).pinned(1503061218, 1610067833, 1681335546, 1468667298).forEachInParallel(seed -> {
            var world = new World();
            Simulation.of(Msg.class, world::start)
                    .nodes(NODES.size())
                    .nemesis("all")
                    .shrinkRuns(0)
                    .chaos(Duration.ofSeconds(30))
                    .settle(Duration.ofMinutes(5))
                    .run(seed, run -> new Play(run, world).begin());
        });
    }

    /** What outlasts the nodes. */
    private static final class World {
        final SortedSet<Long> output = new TreeSet<>();
        final SortedSet<String> toWipe = new TreeSet<>();
        final SortedSet<String> joining = new TreeSet<>();

        Service<Msg, RaftEvent<Add>> start(NodeContext<Msg, RaftEvent<Add>> context) {
            if (toWipe.remove(context.nodeId())) {
                context.storage().list().forEach(context.storage()::delete);
                joining.add(context.nodeId());
            }
            return new Host(context, joining.contains(context.nodeId()), output);
        }
    }

    private static final class Host implements Service<Msg, RaftEvent<Add>> {
        private final RaftService<Add> raft;
        private final Map<String, Group<?>> groups;
        private final Health health;
        private long highest;

        Host(NodeContext<Msg, RaftEvent<Add>> node, boolean isJoining, Set<Long> output) {
            if (isJoining) {
                SettingValues.of(node).offer(Setting.CLUSTER_STATE, "existing");
            }
            node.embed(ReplicaProtocol.class, (NodeContext<ReplicaProtocol, Runnable> own) -> {
                var replica = new ReplicaService<>(own, SPEC);
                replica.hostGroups(KIND, SPEC, (name, started) -> {});
                return replica;
            });
            var job = Job.named(
                    "numbers",
                    flow -> flow.source("in", Sources.range(0, RECORDS)).sink("out", Sinks.<Long>forEach(output::add)));
            ClusterJob.embed(node, RaftGroups.embed(node), job, JobSettings.workers(2));
            raft = RaftService.embed(node, RaftOptions.of(Add.class).named("own"), event -> event);
            health = Health.of(node);
            groups = GroupMultiplexer.of(node, GroupCensus.MANY_GROUPS).groups();
        }

        @Override
        public void step(Event<Msg, RaftEvent<Add>> event, Network<Msg> network) {
            if (event instanceof Event.Received<Msg, RaftEvent<Add>>(var message)) {
                raft.submit(new Add(((Msg.Raise) message.payload()).number()))
                        .whenDone(outcome -> network.reply(
                                message,
                                outcome.<Msg>map(index -> new Msg.Raise(highest))
                                        .orThrow()));
            } else if (event instanceof Event.Signal<Msg, RaftEvent<Add>>(var signal)) {
                switch (signal) {
                    case RaftEvent.Committed<Add> committed ->
                        highest = Math.max(highest, committed.entry().amount());
                    case RaftEvent.SnapshotRequested<Add>(long index) ->
                        raft.snapshot(
                                index,
                                ByteBuffer.allocate(Long.BYTES).putLong(highest).array());
                    case RaftEvent.RestoreSnapshot<Add> restore ->
                        highest = ByteBuffer.wrap(restore.state()).getLong();
                    default -> {}
                }
            }
        }
    }

    /** The steps of an operator. Each is repeated until it has succeeded. */
    private static final class Play {
        private final SimulationRun<Msg> run;
        private final World world;
        private final RandomGenerator random;
        private final SimulatedClient<Msg> own;
        private final SimulatedClient<NodeRequest> nodes;
        private final SimulatedClient<CatalogueRequest> catalogue;
        private final List<String> members = new ArrayList<>(NODES);
        private final Deque<Consumer<Runnable>> steps = new ArrayDeque<>();
        private final List<String> history = new ArrayList<>();
        private final SortedMap<String, Long> data = new TreeMap<>();

        private String lastOutcome = "";
        private boolean isComplete;

        Play(SimulationRun<Msg> run, World world) {
            this.run = run;
            this.world = world;
            random = run.random();
            own = run.client();
            nodes = run.client(NodeRequest.class);
            catalogue = run.client(CatalogueRequest.class);
        }

        void begin() {
            add("raise", () -> own.call(anyMember(), new Msg.Raise(7), TIMEOUT));
            create("everywhere", List.of(), 10);
            create("narrow", List.of("n2", "n3", "n4"), 20);
            create("reused", List.of(), 1);
            int reuse = 1 + random.nextInt(CHANGES - 1);
            for (int i = 0; i < CHANGES; i++) {
                if (i == reuse) {
                    add("drop", () -> catalogue.call(anyMember(), new CatalogueRequest.Drop("reused"), TIMEOUT));
                    create("reused", List.of(), 30);
                }
                steps.add(this::changeNodes);
            }
            steps.add(next -> run.after(Duration.ofSeconds(30), next));
            add(
                    "read",
                    () -> own.call(anyMember(), new Msg.Raise(0), TIMEOUT)
                            .map(reply -> record("own", ((Msg.Raise) reply).number())));
            for (var tenant : List.of("everywhere", "narrow", "reused")) {
                var client = clientOf(tenant);
                add("read " + tenant, () -> client.submit(new Add(0)).map(total -> record(tenant, total)));
            }
            run.check(this::check);
            next();
        }

        private boolean record(String group, long value) {
            data.put(group, value);
            return true;
        }

        private List<String> findings() {
            return NODES.stream()
                    .map(node ->
                            node + ": " + run.service(node, Host.class).health.findings(Severity.WARNING))
                    .toList();
        }

        private void check() {
            assertThat(isComplete)
                    .as("all steps have ended: %s, last %s, with %s", history, lastOutcome, findings())
                    .isTrue();
            assertThat(world.output).hasSize(RECORDS);
            assertThat(data)
                    .as("the data after %s", history)
                    .containsExactly(
                            entry("everywhere", 10L), entry("narrow", 20L), entry("own", 7L), entry("reused", 30L));
            var groups = new TreeMap<String, Membership>();
            members.stream()
                    .flatMap(node -> run.service(node, Host.class).groups.values().stream())
                    .filter(group -> group.leadership().role() == RoleName.LEADER)
                    .forEach(
                            group -> groups.put(group.name(), group.coreStatus().membership()));
            assertThat(groups)
                    .as("the led groups after %s", history)
                    .containsKeys("raft", "own", "job", "everywhere", "narrow", "reused");
            groups.forEach((name, group) -> {
                var label = name + " with " + group + " after " + history;
                assertThat(group.voters()).as(label).hasSizeGreaterThanOrEqualTo(3);
                assertThat(members).as(label).containsAll(group.all());
                if (!name.equals("narrow")) {
                    assertThat(group.all()).as(label).containsAll(members);
                }
            });
        }

        @SuppressWarnings("unchecked") // The client uses only the protocols that the nodes embed.
        private NodeClient<Add, Long> clientOf(String tenant) {
            return NodeClient.in((SimulationRun<ReplicaProtocol>) (SimulationRun<?>) run, tenant, SPEC);
        }

        private String anyMember() {
            return members.get(random.nextInt(members.size()));
        }

        private void next() {
            if (steps.isEmpty()) {
                isComplete = true;
                run.finish();
            } else {
                steps.removeFirst().accept(this::next);
            }
        }

        private void add(String name, Supplier<Promise<?>> attempt) {
            steps.add(next -> {
                history.add(name);
                repeat(attempt, next);
            });
        }

        private void repeat(Supplier<Promise<?>> attempt, Runnable next) {
            attempt.get().whenDone(outcome -> {
                lastOutcome = outcome.toString();
                run.after(Duration.ofMillis(100), outcome instanceof Outcome.Ok ? next : () -> repeat(attempt, next));
            });
        }

        /** Creates a tenant, and brings its total to a value although the outcome of an addition may be unknown. */
        private void create(String name, List<String> founders, long total) {
            add(
                    "create " + name,
                    () -> catalogue.call(anyMember(), new CatalogueRequest.Create(name, KIND, founders), TIMEOUT));
            steps.add(next -> {
                var client = clientOf(name);
                repeat(
                        () -> client.submit(new Add(0)).then(read -> client.submit(new Add(total - read.orThrow()))),
                        next);
            });
        }

        private void changeNodes(Runnable next) {
            var outside = NODES.stream().filter(node -> !members.contains(node)).toList();
            boolean joins = !outside.isEmpty() && (members.size() == 3 || random.nextBoolean());
            boolean leaves = !joins || random.nextBoolean();
            var change = new NodeChange(
                    leaves ? Optional.of(anyMember()) : Optional.empty(),
                    joins ? Optional.of(outside.get(random.nextInt(outside.size()))) : Optional.empty(),
                    Optional.empty());
            change.joining().filter(node -> random.nextBoolean()).ifPresent(node -> {
                history.add("wipe " + node);
                world.toWipe.add(node);
                run.inject(new Fault.Crash(node));
                run.inject(new Fault.Restart(node));
            });
            history.add(change.toString());
            change.leaving().ifPresent(members::remove);
            request(new NodeRequest.Change(random.nextLong(1L << 50), change, true), anyMember(), () -> {
                change.joining().ifPresent(members::add);
                next.run();
            });
        }

        /** Polls a change. After an error or an interruption, it is requested anew at any member. */
        private void request(NodeRequest.Change request, String node, Runnable next) {
            nodes.call(node, request, TIMEOUT).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok<NodeRequest>(NodeRequest.Progress progress) && progress.isDone()) {
                    next.run();
                } else if (outcome instanceof Outcome.Ok && random.nextInt(4) > 0) {
                    request(request, node, next);
                } else {
                    run.sometimes("a change is interrupted", outcome instanceof Outcome.Ok);
                    history.set(history.size() - 1, request.change() + ", last " + outcome);
                    var again = new NodeRequest.Change(random.nextLong(1L << 50), request.change(), true);
                    run.after(Duration.ofMillis(random.nextInt(7000)), () -> request(again, anyMember(), next));
                }
            });
        }
    }
}
