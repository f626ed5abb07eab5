package dev.gyre.raft;

import dev.gyre.core.Event;
import dev.gyre.core.NodeContext;
import dev.gyre.core.PeerDirectory;
import dev.gyre.core.ResultPolicy;
import dev.gyre.core.Service;
import dev.gyre.core.Storage;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import dev.gyre.raft.HostValue.HostPut;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.wire.RaftWire;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated group that a test drives through stages, two seconds apart, without random faults. Its nodes have
 * addresses and monitoring, as on a real network.
 */
final class StagedGroup {
    private static final Duration STAGE = Duration.ofSeconds(2);

    /** The addresses that the hosts know, other than from the log. */
    final Map<String, String> addresses = new TreeMap<>();

    private final List<Runnable> stages = new ArrayList<>();
    private final Map<String, Node> running = new TreeMap<>();
    private final Map<String, Consumer<Storage>> beforeStart = new TreeMap<>();
    private Map<String, byte[]> copy = Map.of();
    private ResultPolicy policy = ResultPolicy.defaults();
    private List<String> founders = List.of();
    private String lastToCampaign = "";
    private @Nullable SimulationRun<HostMessage> run;
    private long lastValue;
    private boolean hasConnections;
    private UnaryOperator<RaftOptions<HostPut>> adjustment = UnaryOperator.identity();

    private final class Node implements PeerDirectory {
        final List<Long> applied = new ArrayList<>();
        final RecordingMonitoring monitoring = new RecordingMonitoring();
        final NodeContext<HostMessage, Runnable> context;
        final RaftGroups<Runnable> groups;
        final RaftService<HostPut> raft;
        Map<String, String> published = Map.of();

        Node(NodeContext<HostMessage, Runnable> simulated) {
            context = networked(simulated);
            groups = RaftGroups.embed(context);
            raft = groups.add(adjustment.apply(options(context.nodeId())), event -> () -> {
                if (event instanceof RaftEvent.Committed<HostPut> committed) {
                    applied.add(committed.entry().id());
                }
            });
            raft.setResultPolicy(policy);
        }

        /** Returns a context that has this node's directory and monitoring, as have the parts embedded in it. */
        @SuppressWarnings("unchecked") // the proxy implements the interface of the context that it wraps
        private <M, S> NodeContext<M, S> networked(NodeContext<M, S> simulated) {
            return (NodeContext<M, S>) Proxy.newProxyInstance(
                    getClass().getClassLoader(), new Class<?>[] {NodeContext.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("embed")) {
                            var factory = (Function<NodeContext<?, ?>, ?>) arguments[1];
                            arguments[1] = (Function<NodeContext<?, ?>, ?>) part -> factory.apply(networked(part));
                        }
                        try {
                            return switch (method.getName()) {
                                case "peers" -> this;
                                case "monitoring" -> monitoring;
                                default -> method.invoke(simulated, arguments);
                            };
                        } catch (InvocationTargetException e) {
                            throw Objects.requireNonNull(e.getCause());
                        }
                    });
        }

        @Override
        public Optional<String> addressOf(String node) {
            return Optional.ofNullable(addresses.get(node));
        }

        @Override
        public void publish(String group, Collection<String> members, Map<String, String> known) {
            published = known;
        }

        @Override
        public boolean isConnected(String node) {
            return hasConnections && running.containsKey(node);
        }
    }

    private RaftOptions<HostPut> options(String node) {
        var usual = RaftSettings.defaults();
        var timing = usual.timing();
        var own = new Timing(
                timing.electionTimeoutMinNanos(),
                timing.electionTimeoutMaxNanos(),
                timing.heartbeatIntervalNanos(),
                timing.catchUpTimeoutNanos(),
                node.equals(lastToCampaign) ? 4 : 0);
        return RaftOptions.of(HostValue.BINARY)
                .settings(new RaftSettings(own, usual.limits(), usual.compaction(), usual.leaseDrift()))
                .members(founders.contains(node) ? Membership.of(founders) : Membership.NONE);
    }

    /** Sets the nodes that start as founders from now on. The others start as joiners. */
    StagedGroup founders(String... nodes) {
        founders = List.of(nodes);
        return this;
    }

    StagedGroup campaignsLast(String node) {
        lastToCampaign = node;
        return this;
    }

    StagedGroup policy(ResultPolicy other) {
        policy = other;
        return this;
    }

    /** Gives the nodes connections, which stay open until their process ends. */
    StagedGroup connected() {
        hasConnections = true;
        return this;
    }

    StagedGroup adjusting(UnaryOperator<RaftOptions<HostPut>> change) {
        adjustment = change;
        return this;
    }

    StagedGroup then(Runnable stage) {
        stages.add(stage);
        return this;
    }

    /** Starts the nodes {@code n0} and up, and runs the stages. */
    void play(int nodes) {
        for (int i = 0; i < nodes; i++) {
            addresses.put("n" + i, "n" + i + ":7000");
        }
        var played = new ArrayList<Runnable>();
        Simulation.<HostMessage, Runnable>of(HostMessage.class, this::newNode)
                .nodes(nodes)
                .faults(FaultPlan.NONE)
                .latency(Latency.exponential(Duration.ofMillis(1)))
                .chaos(STAGE.multipliedBy(stages.size() + 1))
                .settle(Duration.ofMillis(1))
                .run(1, started -> {
                    run = started;
                    for (int i = 0; i < stages.size(); i++) {
                        var stage = stages.get(i);
                        started.after(STAGE.multipliedBy(i + 1), () -> {
                            stage.run();
                            played.add(stage);
                        });
                    }
                });
        if (played.size() < stages.size()) {
            throw new AssertionError("only " + played.size() + " of " + stages.size() + " stages were played");
        }
    }

    private Service<HostMessage, Runnable> newNode(NodeContext<HostMessage, Runnable> context) {
        Optional.ofNullable(beforeStart.remove(context.nodeId())).ifPresent(action -> action.accept(context.storage()));
        running.put(context.nodeId(), new Node(context));
        return (event, network) -> {
            if (event instanceof Event.Signal<HostMessage, Runnable>(var action)) {
                action.run();
            }
        };
    }

    // ---- actions

    void after(Duration delay, Runnable action) {
        Objects.requireNonNull(run).after(delay, action);
    }

    void stop(String... nodes) {
        for (var node : nodes) {
            running.remove(node);
            Objects.requireNonNull(run).inject(new Fault.Crash(node));
        }
    }

    void pause(String node, Duration length) {
        var current = Objects.requireNonNull(run);
        current.inject(new Fault.Pause(node));
        after(length, () -> current.inject(new Fault.Resume(node)));
    }

    void start(String... nodes) {
        for (var node : nodes) {
            Objects.requireNonNull(run).inject(new Fault.Restart(node));
        }
    }

    /** Registers an action that changes the folder of a stopped node before its next start. */
    void onFolder(String node, Consumer<Storage> action) {
        beforeStart.put(node, action);
    }

    void wipe(String node) {
        onFolder(node, files -> files.list().forEach(files::delete));
    }

    void restartAndCopy(String node) {
        stop(node);
        onFolder(node, files -> copy = contentsOf(files));
        start(node);
    }

    void restoreCopy(String node) {
        onFolder(node, files -> replace(files, copy));
    }

    static Map<String, byte[]> contentsOf(Storage files) {
        var contents = new TreeMap<String, byte[]>();
        for (var name : files.list()) {
            try (var file = files.open(name)) {
                var bytes = ByteBuffer.allocate((int) file.size());
                file.read(0, bytes);
                contents.put(name, bytes.array());
            }
        }
        return contents;
    }

    static void replace(Storage files, Map<String, byte[]> contents) {
        files.list().forEach(files::delete);
        contents.forEach((name, bytes) -> {
            try (var file = files.open(name)) {
                file.write(0, ByteBuffer.wrap(bytes));
            }
        });
    }

    void write(String node) {
        raft(node).propose(new HostPut(++lastValue, ""));
    }

    void add(String node) {
        raft(leader().orElseThrow()).addMember(node, Optional.empty());
    }

    void remove(String node) {
        raft(leader().orElseThrow()).removeMember(node);
    }

    void leadAt(String node) {
        raft(leader().orElseThrow()).transferLeadership(node);
    }

    /** Sends a message of Raft's protocol that the sender's own group has not produced. */
    void send(String from, String to, RaftWire message) {
        node(from).context.networkFor(RaftWire.class).send(to, message);
    }

    // ---- observations

    private Node node(String id) {
        return Objects.requireNonNull(running.get(id), id);
    }

    RaftService<HostPut> raft(String node) {
        return node(node).raft;
    }

    RaftGroups<Runnable> groups(String node) {
        return node(node).groups;
    }

    Storage files(String node) {
        return node(node).context.storage();
    }

    List<Long> applied(String node) {
        return node(node).applied;
    }

    RecordingMonitoring monitoring(String node) {
        return node(node).monitoring;
    }

    Map<String, String> published(String node) {
        return node(node).published;
    }

    List<String> members(String node) {
        return raft(node).status().core().membership().all();
    }

    long term(String node) {
        return raft(node).status().core().leadership().term();
    }

    Optional<String> leader() {
        return running.keySet().stream()
                .filter(node -> raft(node).status().core().leadership().role() == RoleName.LEADER)
                .findFirst();
    }
}
