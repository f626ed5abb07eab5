package dev.gyre.bench.bugs.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.host.Application;
import dev.gyre.core.host.ServiceRole;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.SimulatedRole;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A fixed sequence of requests and faults on the nodes n0, n1 and so on, or on those of an application. Times are in
 * milliseconds, a message between nodes takes 10 ms, and a link is written as {@code "n0>n1"}.
 *
 * @param <M> the messages of the service
 */
public final class Schedule<M> {
    /** The time at which every schedule has ended. */
    public static final int END = 3_000;

    /** A schedule cannot say which unsynced writes a power loss keeps. The seed does, and drops one half the time. */
    private static final int SEEDS = 16;

    private static final long REGISTER = 0;

    private final List<BiConsumer<SimulationRun<M>, History>> actions = new ArrayList<>();
    private final Class<M> payloads;
    private final List<String> nodes;

    /** Creates the simulation, given the arguments of all nodes. */
    private final Function<String[], Simulation<M, ?>> simulations;

    private FaultPlan faults = FaultPlan.NONE;
    private int lastCall;
    private long lastElement;

    public <S> Schedule(Class<M> payloads, ServiceFactory<M, S> factory) {
        this(payloads, factory, 3);
    }

    public <S> Schedule(Class<M> payloads, ServiceFactory<M, S> factory, int nodeCount) {
        this(
                payloads,
                IntStream.range(0, nodeCount).mapToObj(i -> "n" + i).toList(),
                arguments -> Simulation.of(payloads, factory).nodes(nodeCount).arguments(arguments));
    }

    public Schedule(Class<M> payloads, Application application) {
        this(payloads, application.nodeIds(), arguments -> simulate(application, arguments));
    }

    private Schedule(Class<M> payloads, List<String> nodes, Function<String[], Simulation<M, ?>> simulations) {
        this.payloads = payloads;
        this.nodes = nodes;
        this.simulations = simulations;
    }

    public Schedule<M> write(int at, String node, long value) {
        return call(at, node, request("Write", Map.of("key", REGISTER, "value", value)), state -> {
            state.put(REGISTER, List.of(value));
            return Map.of();
        });
    }

    public Schedule<M> read(int at, String node) {
        History.Model model = state -> {
            var values = state.get(REGISTER);
            return values == null ? Map.of() : Map.of("value", values.getLast());
        };
        return call(at, node, request("Read", Map.of("key", REGISTER)), model);
    }

    public Schedule<M> cas(int at, String node, long from, long to) {
        return call(at, node, request("Cas", Map.of("key", REGISTER, "from", from, "to", to)), state -> {
            boolean matches = state.replace(REGISTER, List.of(from), List.of(to));
            return matches ? Map.of() : Map.of("error", "precondition-failed");
        });
    }

    /** Writes another key several times. These writes are not part of the history. */
    public Schedule<M> fill(int at, String node, int count) {
        var write = request("Write", Map.of("key", REGISTER + 1, "value", 0));
        for (int i = 0; i < count; i++) {
            actions.add((run, history) ->
                    run.after(millis(at), () -> run.client().call(node, write, millis(END - at))));
        }
        return this;
    }

    /** Sends a new message to a log that n0 stores. */
    public Schedule<M> send(int at, String node) {
        long message = ++lastElement;
        return call(at, node, request("Send", Map.of("key", "0", "msg", message)), state -> {
            var log = state.getOrDefault(REGISTER, List.of());
            state.put(REGISTER, Stream.concat(log.stream(), Stream.of(message)).toList());
            return Map.of("offset", log.size());
        });
    }

    /** Reads the list of a key and appends a new element to it, in one transaction. */
    public Schedule<M> readAndAppend(int at, String node, long key) {
        var read = new ListOp("r", key, JsonNodeFactory.instance.nullNode());
        var append = new ListOp("append", key, JsonNodeFactory.instance.numberNode(++lastElement));
        return transact(at, node, List.of(read, append));
    }

    /** Appends a new element to each key, in one transaction. */
    public Schedule<M> append(int at, String node, long... keys) {
        return transact(at, node, "append", JsonNodeFactory.instance.numberNode(++lastElement), keys);
    }

    /** Reads the list of each key, in one transaction. */
    public Schedule<M> readLists(int at, String node, long... keys) {
        return transact(at, node, "r", JsonNodeFactory.instance.nullNode(), keys);
    }

    /** Drops the messages that would arrive in an interval. */
    public Schedule<M> cut(int from, int to, String... links) {
        for (var link : links) {
            var ends = link.split(">", -1);
            during(from, to, new Fault.OneWayCut(ends[0], ends[1]), new Fault.HealOneWayCut(ends[0], ends[1]));
        }
        return this;
    }

    /** Holds back the messages that would arrive in an interval, until its end. */
    public Schedule<M> hold(int from, int to, String link) {
        var ends = link.split(">", -1);
        return during(from, to, new Fault.ClogLink(ends[0], ends[1]), new Fault.UnclogLink(ends[0], ends[1]));
    }

    public Schedule<M> isolate(int from, int to, String node) {
        return during(from, to, isolation(node), new Fault.HealPartition());
    }

    /** Isolates a node for good when it sends a message of a type, which is therefore lost. */
    public Schedule<M> isolateWhenSending(String node, Class<? extends M> type) {
        return injectWhenSending(node, type, isolation(node));
    }

    /** Cuts a link for good when its source sends a message of a type, which is therefore lost. */
    public Schedule<M> cutWhenSending(String link, Class<? extends M> type) {
        var ends = link.split(">", -1);
        return injectWhenSending(ends[0], type, new Fault.OneWayCut(ends[0], ends[1]));
    }

    /** Keeps a node's syncs from completing in an interval. */
    public Schedule<M> stallDisk(int from, int to, String node) {
        var fault = new Fault.HungDisk(node, millis(to - from));
        actions.add((run, history) -> run.after(millis(from), () -> run.inject(fault)));
        return this;
    }

    /** Cuts a node's power for a millisecond. */
    public Schedule<M> restart(int at, String node) {
        return stop(at, at + 1, node);
    }

    /** Cuts a node's power for an interval. */
    public Schedule<M> stop(int from, int to, String node) {
        return during(from, to, new Fault.Crash(node), new Fault.Restart(node));
    }

    /** Asserts that the last call is served without the bug, but not with it. */
    public void isBlockedBy(Enum<?> bug) {
        long lastCallNanos = millis(lastCall).toNanos();
        assertThat(play(1, PlantedBug.nameOf(bug)))
                .as("the history with the bug")
                .matches(history -> !history.hasSuccessSince(lastCallNanos), "last call not served");
        assertThat(play(1))
                .as("the history without the bug")
                .matches(History::isLinearizable, "linearizable")
                .matches(history -> history.hasSuccessSince(lastCallNanos), "last call served");
    }

    /** Asserts that clients see a violation with the bug, and that without it they see none and are served at last. */
    public void exposes(Enum<?> bug) {
        long seed = LongStream.rangeClosed(1, SEEDS)
                .filter(each -> !play(each, PlantedBug.nameOf(bug)).isLinearizable())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no violation: " + play(1, PlantedBug.nameOf(bug))));
        assertThat(play(seed))
                .as("the history without the bug")
                .matches(History::isLinearizable, "linearizable")
                .matches(history -> history.hasSuccessSince(millis(lastCall).toNanos()), "last call served");
    }

    private History play(long seed, String... arguments) {
        var history = new History();
        var simulation = simulations.apply(arguments);
        if (arguments.length > 0) {
            // A bug may make replicas differ, and the run must go on until clients see that.
            simulation = simulation.allow(SimulationProblem.SNAPSHOTS_DIFFER);
        }
        simulation
                .latency(Latency.constant(millis(10)))
                .chaos(millis(END))
                .settle(millis(1))
                .faults(faults)
                .run(seed, run -> actions.forEach(each -> each.accept(run, history)));
        return history;
    }

    private Schedule<M> transact(int at, String node, String function, JsonNode value, long... keys) {
        var ops = LongStream.of(keys)
                .mapToObj(key -> new ListOp(function, key, value))
                .toList();
        return transact(at, node, ops);
    }

    private Schedule<M> transact(int at, String node, List<ListOp> ops) {
        return call(at, node, request("Txn", Map.of("txn", ops)), state -> Map.of("txn", ListOp.execute(ops, state)));
    }

    private Schedule<M> call(int at, String node, M request, History.Model model) {
        lastCall = Math.max(lastCall, at);
        actions.add((run, history) -> run.after(millis(at), () -> {
            long startNanos = run.nowNanos();
            run.client()
                    .call(node, request, millis(END - at))
                    .whenDone(outcome -> history.add(startNanos, run.nowNanos(), model, outcome));
        }));
        return this;
    }

    private M request(String name, Map<String, ?> fields) {
        var type = Stream.of(payloads.getPermittedSubclasses())
                .filter(each -> each.getSimpleName().equals(name))
                .findFirst()
                .orElseThrow();
        return payloads.cast(Json.decode(Json.encode(fields), type));
    }

    private Schedule<M> during(int from, int to, Fault fault, Fault repair) {
        faults = faults.with(millis(from), millis(to), fault, repair);
        return this;
    }

    private Schedule<M> injectWhenSending(String node, Class<? extends M> type, Fault fault) {
        actions.add((run, history) -> run.observe(new SimulatedNetwork.Observer() {
            @Override
            public void sent(long number, Letter letter) {
                if (letter.src().equals(node) && type.isInstance(letter.payload())) {
                    run.inject(fault);
                }
            }
        }));
        return this;
    }

    @SuppressWarnings("unchecked") // all roles of these applications have the same messages
    private static <M> Simulation<M, ?> simulate(Application application, String[] arguments) {
        var roles = application.roles();
        Simulation<M, ?> simulation =
                Simulation.of(application, (ServiceRole<M, ?>) roles.getFirst()).arguments(arguments);
        for (var role : roles.subList(1, roles.size())) {
            simulation = simulation.with(SimulatedRole.of(role).arguments(arguments));
        }
        return simulation;
    }

    private Fault isolation(String node) {
        var others = nodes.stream().filter(other -> !other.equals(node)).toList();
        return new Fault.Partition(List.of(List.of(node), others));
    }

    private static Duration millis(int millis) {
        return Duration.ofMillis(millis);
    }
}
