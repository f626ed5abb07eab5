package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Keyed;
import dev.gyre.core.checker.Linearizability;
import dev.gyre.core.checker.PerKey;
import dev.gyre.core.checker.RegisterModel;
import dev.gyre.core.checker.RegisterModel.Cas;
import dev.gyre.core.checker.RegisterModel.Input;
import dev.gyre.core.checker.RegisterModel.Output;
import dev.gyre.core.checker.RegisterModel.Read;
import dev.gyre.core.checker.RegisterModel.Write;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Session.Step;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The {@code lin-kv} workload: registers with read, write and compare-and-set, each of which must be linearizable.
 * Half of the operations are reads, a sixth are writes, and a third are compare-and-sets.
 * {@link LinKvWorkerKeyAssignment} decides which workers share a key, and {@link LinKvValues} what they write.
 * Some of the updates go to {@link LinKvQuietKeys} instead.
 *
 * <p>A read of a missing key is normally answered with error 20, and a node may answer {@code null} instead.
 * Errors 20 and 22 count as failures in the history, but must be linearizable like the result of a read.
 */
final class LinKvWorkload implements WorkloadSpec<Keyed<Long, Input<JsonNode>>, Output<JsonNode>> {
    private static final long TIMEOUT_MIN_NANOS = 1_000_000_000L;
    /** The client timeout as a multiple of the mean latency. */
    private static final int LATENCIES = 10;

    private static final ReplySchema READ_OK = ReplySchema.of("read_ok", "value", ReplySchema.Kind.ANYTHING);
    private static final ReplySchema WRITE_OK = ReplySchema.of("write_ok");
    private static final ReplySchema CAS_OK = ReplySchema.of("cas_ok");

    private final long timeoutNanos;
    private final LinKvWorkerKeyAssignment keys;
    private final LinKvQuietKeys quietKeys = new LinKvQuietKeys();
    private final LinKvValues values = new LinKvValues();

    LinKvWorkload(Workloads.Settings settings) {
        timeoutNanos = Math.max(LATENCIES * settings.clients().latencyMeanNanos(), TIMEOUT_MIN_NANOS);
        keys = new LinKvWorkerKeyAssignment(
                settings.clients().workers(), settings.nodes().size());
    }

    @Override
    public Generator<Keyed<Long, Input<JsonNode>>> generator(RandomGenerator random) {
        return worker -> Optional.of(draw(keys.keyOf(worker), random));
    }

    /**
     * Prefers a compare-and-set from the value seen last. It both checks and changes the state, and unlike a write it
     * preserves a difference between replicas.
     */
    @Override
    public Generator<Keyed<Long, Input<JsonNode>>> revealingGenerator(RandomGenerator random) {
        return worker -> {
            long key = keys.keyOf(worker);
            if (random.nextBoolean()) {
                return Optional.of(draw(key, random));
            }
            var next = number(values.fresh(key));
            var seen = values.lastSeen(key);
            Input<JsonNode> update = seen.isPresent() ? new Cas<>(number(seen.get()), next) : new Write<>(next);
            return Optional.of(new Keyed<>(key, update));
        };
    }

    @Override
    public Generator<Keyed<Long, Input<JsonNode>>> probeGenerator(RandomGenerator random) {
        return worker -> Optional.of(
                new Keyed<>(keys.keyOf(worker), random.nextBoolean() ? new Read<>() : new Write<>(number(0))));
    }

    /** Draws an operation on the worker's shared key, or for up to half of the updates on a quiet key. */
    private Keyed<Long, Input<JsonNode>> draw(long key, RandomGenerator random) {
        if (random.nextBoolean()) {
            return new Keyed<>(key, new Read<>());
        }
        boolean writes = random.nextInt(3) == 0;
        if (random.nextBoolean()) {
            var quiet = writes ? quietKeys.create() : quietKeys.increment();
            if (quiet.isPresent()) {
                return quiet.get();
            }
        }
        Input<JsonNode> update = writes
                ? new Write<>(number(values.fresh(key)))
                : new Cas<>(number(values.expected(key, random)), number(values.fresh(key)));
        return new Keyed<>(key, update);
    }

    private static JsonNode number(long value) {
        return JsonNodeFactory.instance.numberNode(value);
    }

    @Override
    public long clientTimeoutNanos() {
        return timeoutNanos;
    }

    /** On a quiet key, the client waits long enough to receive the reply of a node that has retried. */
    @Override
    public long clientTimeoutNanos(Keyed<Long, Input<JsonNode>> input) {
        return LinKvQuietKeys.contains(input.key()) ? Math.max(timeoutNanos, CLIENT_TIMEOUT_NANOS) : timeoutNanos;
    }

    @Override
    public void ended(int worker, Keyed<Long, Input<JsonNode>> input, Outcome<Output<JsonNode>> outcome) {
        if (LinKvQuietKeys.contains(input.key())) {
            quietKeys.ended(input, outcome);
            if (outcome instanceof Outcome.Unknown) {
                keys.newProcess(worker, keys.keyOf(worker));
            }
        } else if (outcome instanceof Outcome.Unknown) {
            keys.newProcess(worker, input.key());
        } else if (outcome instanceof Outcome.Ok<Output<JsonNode>>(var output)) {
            var value = switch (input.input()) {
                case Read<JsonNode>() -> output instanceof RegisterModel.Value<JsonNode>(var read) ? read : null;
                case Write<JsonNode>(var written) -> written;
                case Cas<JsonNode> cas -> cas.to();
            };
            if (value != null && ReplySchema.Kind.INTEGER.accepts(value)) {
                values.saw(input.key(), value.longValue());
            }
        }
    }

    @Override
    public Session<Keyed<Long, Input<JsonNode>>, Output<JsonNode>> session() {
        return keyed -> switch (keyed.input()) {
            case Read<JsonNode>() -> Step.call(request("read", keyed), READ_OK, reply -> seen(reply.required("value")));
            case Write<JsonNode>(var value) ->
                Step.call(request("write", keyed).set("value", value), WRITE_OK, reply -> new RegisterModel.Done<>());
            case Cas<JsonNode>(var from, var to) -> {
                var request = request("cas", keyed);
                request.set("from", from);
                request.set("to", to);
                yield Step.call(request, CAS_OK, reply -> new RegisterModel.Done<>());
            }
        };
    }

    private static ObjectNode request(String type, Keyed<Long, Input<JsonNode>> keyed) {
        return Json.body(type).put("key", keyed.key());
    }

    /**
     * Converts a read's value. Integers are normalized so that they compare by value; any other value cannot match a
     * write.
     */
    private static Output<JsonNode> seen(JsonNode value) {
        return value.isNull() ? new RegisterModel.Absent<>() : new RegisterModel.Value<>(plain(value));
    }

    private static JsonNode plain(JsonNode value) {
        return ReplySchema.Kind.INTEGER.accepts(value) ? number(value.longValue()) : value;
    }

    @Override
    public boolean isServed(Outcome<Output<JsonNode>> outcome) {
        return RecoveryCheck.isServed(outcome);
    }

    @Override
    public String function(Keyed<Long, Input<JsonNode>> keyed) {
        return switch (keyed.input()) {
            case Read<JsonNode>() -> "read";
            case Write<JsonNode> write -> "write";
            case Cas<JsonNode> cas -> "cas";
        };
    }

    @Override
    public boolean readOnly(Keyed<Long, Input<JsonNode>> keyed) {
        return keyed.input() instanceof Read;
    }

    @Override
    public JsonNode inputValue(Keyed<Long, Input<JsonNode>> keyed) {
        return pair(
                keyed,
                switch (keyed.input()) {
                    case Read<JsonNode>() -> NullNode.getInstance();
                    case Write<JsonNode>(var value) -> value;
                    case Cas<JsonNode>(var from, var to) ->
                        JsonNodeFactory.instance.arrayNode().add(from).add(to);
                });
    }

    @Override
    public JsonNode outputValue(Keyed<Long, Input<JsonNode>> keyed, Output<JsonNode> output) {
        return output instanceof RegisterModel.Value<JsonNode>(var value) ? pair(keyed, value) : inputValue(keyed);
    }

    private static JsonNode pair(Keyed<Long, ?> keyed, JsonNode value) {
        return JsonNodeFactory.instance.arrayNode().add(keyed.key()).add(value);
    }

    @Override
    public Keyed<Long, Input<JsonNode>> readInput(StoredHistoryEvent invocation) throws MalformedReply {
        var pair = invocation.array(2);
        var value = pair.get(1);
        Input<JsonNode> input = switch (invocation.function()) {
            case "read" -> new Read<>();
            case "write" -> new Write<>(plain(value));
            case "cas" -> {
                if (!value.isArray() || value.size() != 2) {
                    throw invocation.wrong("[key, [from, to]]");
                }
                yield new Cas<>(plain(value.get(0)), plain(value.get(1)));
            }
            default -> throw invocation.unknownFunction("lin-kv");
        };
        return new Keyed<>(invocation.number(pair.get(0)), input);
    }

    @Override
    public Output<JsonNode> readOutput(Keyed<Long, Input<JsonNode>> keyed, StoredHistoryEvent answer)
            throws MalformedReply {
        return keyed.input() instanceof Read ? seen(answer.array(2).get(1)) : new RegisterModel.Done<>();
    }

    @Override
    public CheckResult check(List<Operation<Keyed<Long, Input<JsonNode>>, Output<JsonNode>>> history) {
        return PerKey.check(history, ofKey -> Linearizability.check(RegisterModel.<JsonNode>checkingErrors(), ofKey));
    }
}
