package dev.gyre.workloads.engine;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.nemesis.Agenda;
import dev.gyre.core.nemesis.ClusterActivity;
import dev.gyre.core.nemesis.FaultTarget;
import dev.gyre.core.simulation.Layout;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedNode;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.workloads.engine.RunFailure.Kind;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.operator.Rescaler;
import dev.gyre.workloads.spec.MalformedReply;
import dev.gyre.workloads.spec.WorkloadSpec.Greeting;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The state of each node of a run: starting, up, or down. A node must answer {@code init} in time. At its first start, its peers may
 * already send messages to it, as under Maelstrom. A node that is restarted receives only the requests of its start until it is up.
 */
public final class NodeLifecycle implements FaultTarget, Rescaler.Target {
    /** Maelstrom gives nodes ten seconds to answer {@code init}. */
    static final long INIT_TIMEOUT_NANOS = 10_000_000_000L;

    private final Layout layout;
    private final List<String> nodes;
    private final ClusterHost host;
    private final SimulatedNetwork network;
    private final ClientConnection.Factory clients;
    private final ClusterActivity activity;
    private final Agenda agenda;
    /** Receives the reason when the run must be aborted. */
    private final Consumer<RunFailure> failures;

    private final Map<String, State> states = new TreeMap<>();
    /** How often each node was started. Replies to requests of an earlier start are ignored. */
    private final Map<String, Integer> starts = new TreeMap<>();

    /** Nodes that were restarted and are not up yet. */
    private final Set<String> restarting = new TreeSet<>();

    private Runnable whenRestarted = () -> {};
    private Optional<Greeting> greeting = Optional.empty();
    private List<String> allowedFaults = List.of();
    private Predicate<String> toleratesCorruption = node -> true;
    private long initTimeoutNanos = INIT_TIMEOUT_NANOS;

    /** The state of a node. */
    private enum State {
        FIRST_START,
        RESTART,
        UP,
        DOWN
    }

    /** Checks the reply to a request at the start of a node. */
    @FunctionalInterface
    interface ReplyCheck {
        /** Throws {@link MalformedReply} if the reply is not acceptable. */
        void check(ObjectNode reply) throws MalformedReply;
    }

    NodeLifecycle(
            Layout layout,
            ClusterHost host,
            SimulatedNetwork network,
            ClientConnection.Factory clients,
            Timeline timeline,
            Consumer<RunFailure> failures) {
        this.layout = layout;
        this.nodes = layout.nodes();
        this.host = host;
        this.network = network;
        this.clients = clients;
        this.agenda = new Agenda(timeline);
        this.activity = new ClusterActivity(
                timeline,
                nodes,
                node -> host.simulated(node).map(SimulatedNode::leadsSince).orElse(OptionalLong.empty()));
        this.failures = failures;
    }

    /**
     * Replaces Maelstrom's ten-second limit for answering {@code init}.
     *
     * @param timeout applies to all later starts
     */
    public void initTimeout(Duration timeout) {
        initTimeoutNanos = timeout.toNanos();
    }

    /** Sets the names of the faults that the test allows, and the rule for corrupting the disk of a node. */
    void allow(List<String> faults, Predicate<String> corruption) {
        toleratesCorruption = corruption;
        allowedFaults = faults;
    }

    /** Starts all nodes, and runs {@code next} when all have answered {@code init}. */
    public void start(Runnable next) {
        for (var node : nodes) {
            states.put(node, State.FIRST_START);
            network.attach(node, new NodeEndpoint(node));
        }
        var ready = new Countdown(nodes.size(), next);
        for (var node : nodes) {
            if (!begin(node)) {
                return;
            }
        }
        for (var node : nodes) {
            init(node, () -> {
                states.put(node, State.UP);
                ready.countDown();
            });
        }
    }

    private boolean begin(String node) {
        starts.merge(node, 1, Integer::sum);
        var problem = host.start(node);
        problem.ifPresent(text -> abort(Kind.NOT_STARTED, node, "Node " + node + " could not be started: " + text));
        return problem.isEmpty();
    }

    private void init(String node, Runnable next) {
        var request = Json.body("init").put("node_id", node);
        var ids = request.putArray("node_ids");
        layout.peersOf(node).forEach(ids::add);
        askOnce(node, request, NodeLifecycle::checkInit, next);
    }

    /** Checks only the type, as Maelstrom does. Many nodes add fields such as {@code "msg_id": null}. */
    private static void checkInit(ObjectNode reply) throws MalformedReply {
        if (!reply.path("type").asText().equals("init_ok")) {
            throw new MalformedReply("the reply to init must be init_ok");
        }
    }

    /** Sends a message to a node, from a separate client. */
    private void askOnce(String node, ObjectNode request, ReplyCheck check, Runnable next) {
        var client = clients.open();
        ask(client, node, request, check, () -> {
            client.close();
            next.run();
        });
    }

    /** Sends a request that a node must answer correctly and in time. Otherwise the run is aborted. */
    void ask(ClientConnection client, String node, ObjectNode request, ReplyCheck check, Runnable next) {
        String type = request.path("type").asText();
        int start = starts.getOrDefault(node, 0);
        client.call(node, request.deepCopy(), initTimeoutNanos, reply -> {
            if (reply.isPresent()) {
                try {
                    check.check(reply.get());
                    next.run();
                } catch (MalformedReply e) {
                    abort(
                            Kind.WRONG_ANSWER,
                            node,
                            "Node " + node + " answered " + type + " with " + reply.get() + ", but " + e.problem());
                }
            } else if (!hasEndedSince(node, start)) {
                var seconds = BigDecimal.valueOf(initTimeoutNanos, 9)
                        .stripTrailingZeros()
                        .toPlainString();
                var output =
                        host.unfinishedOutput(node).map(text -> ". " + text).orElse("");
                var sentence = "Node " + node + " did not answer " + type + " within " + seconds + " s" + output;
                // The load of the machine cannot delay a simulated node, whose time is virtual.
                if (type.equals("init") && host.simulated(node).isEmpty()) {
                    failures.accept(RunFailure.ofSlowStart(node, sentence, host.logTail(node)));
                } else {
                    abort(Kind.NO_ANSWER, node, sentence);
                }
            } else if (starts.getOrDefault(node, 0) == start) {
                restartIsOver(node);
            }
        });
    }

    private boolean hasEndedSince(String node, int start) {
        boolean isDown = states.get(node) == State.DOWN || (host.simulated(node).isPresent() && !isUp(node));
        return isDown || starts.getOrDefault(node, 0) != start;
    }

    private boolean isUp(String node) {
        return host.refusal(node).isEmpty();
    }

    /** Sets the request that restarted nodes get after {@code init}. */
    void greetWith(Greeting newGreeting) {
        greeting = Optional.of(newGreeting);
    }

    /** Returns whether a node was killed and not yet restarted, so that its exit is expected. */
    boolean isDown(String node) {
        return states.get(node) == State.DOWN;
    }

    /** Restarts all nodes that are down, and runs {@code next} when each is up or has ended again. */
    void restartAll(Runnable next) {
        nodes.forEach(this::restart);
        whenRestarted = next;
        continueIfAllRestarted();
    }

    /** Restarts the simulated nodes that have stopped by themselves, because they learned late of a failed sync. */
    void restartStopped() {
        nodes.stream().filter(node -> !isDown(node)).forEach(this::restart);
    }

    private void restartIsOver(String node) {
        restarting.remove(node);
        continueIfAllRestarted();
    }

    private void continueIfAllRestarted() {
        if (restarting.isEmpty()) {
            var next = whenRestarted;
            whenRestarted = () -> {};
            next.run();
        }
    }

    @Override
    public List<String> nodes() {
        return nodes;
    }

    @Override
    public List<List<String>> clusters() {
        return layout.clusters();
    }

    @Override
    public List<String> spared(String fault) {
        return layout.spared(fault);
    }

    @Override
    public List<String> services() {
        return Stream.concat(FaultTarget.super.services().stream(), layout.stubs().stream())
                .toList();
    }

    @Override
    public List<String> live() {
        return nodes.stream()
                .filter(node -> states.get(node) == State.UP && isUp(node))
                .toList();
    }

    @Override
    public void ask(String node, ObjectNode request, long timeoutNanos, Consumer<Optional<ObjectNode>> over) {
        var client = clients.open();
        client.call(node, request, timeoutNanos, reply -> {
            client.close();
            over.accept(reply);
        });
    }

    @Override
    public void breakOff(String node, String sentence) {
        abort(Kind.UNSUPPORTED_FAULT, node, sentence);
    }

    private void abort(Kind kind, String node, String sentence) {
        failures.accept(new RunFailure(kind, node, sentence, Optional.empty(), host.logTail(node)));
    }

    @Override
    public SimulatedNetwork network() {
        return network;
    }

    @Override
    public ClusterActivity activity() {
        return activity;
    }

    @Override
    public void kill(String node) {
        states.put(node, State.DOWN);
        host.kill(node);
    }

    @Override
    public void killProcess(String node) {
        states.put(node, State.DOWN);
        host.simulated(node).ifPresent(SimulatedNode::killProcess);
    }

    @Override
    public Agenda agenda() {
        return agenda;
    }

    @Override
    public boolean allows(String fault) {
        return allowedFaults.contains(fault);
    }

    @Override
    public boolean corrupt(String node, double where) {
        return toleratesCorruption.test(node) && FaultTarget.super.corrupt(node, where);
    }

    @Override
    public void wipe(String node) {
        host.wipe(node);
    }

    @Override
    public void restart(String node) {
        if (states.get(node) != State.DOWN
                && (isUp(node) || host.simulated(node).isEmpty())) {
            return;
        }
        states.put(node, State.RESTART);
        restarting.add(node);
        if (begin(node)) {
            init(node, () -> {
                Runnable up = () -> {
                    states.put(node, State.UP);
                    restartIsOver(node);
                };
                greeting.filter(any -> layout.entries().contains(node))
                        .ifPresentOrElse(said -> askOnce(node, said.request(), said.reply()::check, up), up);
            });
        }
    }

    @Override
    public void pause(String node) {
        host.pause(node);
    }

    @Override
    public void resume(String node) {
        host.resume(node);
    }

    @Override
    public Optional<SimulatedNode<?, ?>> simulated(String node) {
        return host.simulated(node);
    }

    /** The endpoint of a node on the network. */
    private final class NodeEndpoint implements SimulatedNetwork.Endpoint {
        private final String node;
        private final Optional<String> down;
        private final Optional<String> starting;

        NodeEndpoint(String node) {
            this.node = node;
            this.down = Optional.of(node + " is down");
            this.starting = Optional.of(node + " is starting");
        }

        @Override
        public void receive(Letter letter) {
            throw new IllegalStateException("a message without its number: " + letter);
        }

        @Override
        public void receive(long number, Letter letter) {
            host.deliver(node, number, letter);
        }

        private boolean startsNode(Letter letter) {
            return letter.type().equals("init")
                    || greeting.map(said -> said.request().path("type").asText())
                            .filter(letter.type()::equals)
                            .isPresent();
        }

        @Override
        public Optional<String> refusal(Letter letter) {
            if (states.get(node) == State.DOWN) {
                return down;
            }
            return states.get(node) == State.RESTART && !startsNode(letter) ? starting : host.refusal(node);
        }
    }

    /** Runs an action after a given number of calls, or immediately if that number is 0. */
    static final class Countdown {
        private final Runnable action;
        private int left;

        Countdown(int count, Runnable action) {
            this.action = action;
            left = count;
            if (count == 0) {
                action.run();
            }
        }

        void countDown() {
            left--;
            if (left == 0) {
                action.run();
            }
        }
    }
}
