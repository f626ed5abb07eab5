package dev.gyre.bench.bugs.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gyre.core.ServiceFactory;
import dev.gyre.core.simulation.Fault;
import dev.gyre.core.simulation.FaultPlan;
import dev.gyre.core.simulation.Latency;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.core.simulation.Simulation;
import dev.gyre.core.simulation.SimulationRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A fixed sequence of requests and faults on the nodes n0, n1 and n2. Times are in milliseconds, a message between
 * nodes takes 10 ms, and a link is written as {@code "n0>n1"}.
 *
 * @param <M> the messages of the service
 */
public final class Schedule<M> {
    /** The time at which every schedule has ended. */
    public static final int END = 3_000;

    /** A schedule cannot say which unsynced writes a power loss keeps. The seed does, and drops one half the time. */
    private static final int SEEDS = 16;

    private static final List<String> NODES = List.of("n0", "n1", "n2");
    private static final long REGISTER = 0;

    private final List<BiConsumer<SimulationRun<M>, History>> actions = new ArrayList<>();
    private final Class<M> payloads;
    private final Simulation<M, ?> simulation;
    private FaultPlan faults = FaultPlan.NONE;
    private int lastCall;
    private long lastElement;

    public <S> Schedule(Class<M> payloads, ServiceFactory<M, S> factory) {
        this.payloads = payloads;
        simulation = Simulation.of(payloads, factory)
                .nodes(NODES.size())
                .latency(Latency.constant(millis(10)))
                .chaos(millis(END))
                .settle(millis(1));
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
        actions.add((run, history) -> run.observe(new SimulatedNetwork.Observer() {
            @Override
            public void sent(long number, Letter letter) {
                if (letter.src().equals(node) && type.isInstance(letter.payload())) {
                    run.inject(isolation(node));
                }
            }
        }));
        return this;
    }

    /** Keeps a node's syncs from completing in an interval. */
    public Schedule<M> stallDisk(int from, int to, String node) {
        var fault = new Fault.HungDisk(node, millis(to - from));
        actions.add((run, history) -> run.after(millis(from), () -> run.inject(fault)));
        return this;
    }

    /** Cuts a node's power for a millisecond. */
    public Schedule<M> restart(int at, String node) {
        return during(at, at + 1, new Fault.Crash(node), new Fault.Restart(node));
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
        simulation
                .arguments(arguments)
                .faults(faults)
                .run(seed, run -> actions.forEach(each -> each.accept(run, history)));
        return history;
    }

    private Schedule<M> transact(int at, String node, String function, JsonNode value, long... keys) {
        var ops = LongStream.of(keys)
                .mapToObj(key -> new ListOp(function, key, value))
                .toList();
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

    private static Fault isolation(String node) {
        var others = NODES.stream().filter(other -> !other.equals(node)).toList();
        return new Fault.Partition(List.of(List.of(node), others));
    }

    private static Duration millis(int millis) {
        return Duration.ofMillis(millis);
    }
}
