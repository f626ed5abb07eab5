package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.CounterChecker;
import dev.gyre.core.checker.CounterInput;
import dev.gyre.core.checker.CounterOutput;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Session.Step;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The {@code g-counter} and {@code pn-counter} workloads. Half of the operations add and half read. At the end, each
 * worker reads once, and only these final reads are checked. Deltas are 0 to 4 for g-counter and -5 to 4 for
 * pn-counter.
 */
final class CounterWorkload implements WorkloadSpec<CounterInput, CounterOutput> {
    private static final int DELTA_END = 5;
    private static final ReplySchema ADD_OK = ReplySchema.of("add_ok");
    private static final ReplySchema READ_OK = ReplySchema.of("read_ok", "value", ReplySchema.Kind.INTEGER);

    private final String name;
    private final int deltaMin;

    private CounterWorkload(String name, int deltaMin) {
        this.name = name;
        this.deltaMin = deltaMin;
    }

    static CounterWorkload gCounter() {
        return new CounterWorkload("g-counter", 0);
    }

    static CounterWorkload pnCounter() {
        return new CounterWorkload("pn-counter", -5);
    }

    @Override
    public Generator<CounterInput> generator(RandomGenerator random) {
        return worker -> Optional.of(
                random.nextBoolean()
                        ? new CounterInput.Add(random.nextInt(deltaMin, DELTA_END))
                        : new CounterInput.Read(false));
    }

    @Override
    public Optional<Generator<CounterInput>> finalGenerator() {
        return Optional.of(new OncePerWorkerGenerator<>(new CounterInput.Read(true)));
    }

    @Override
    public Session<CounterInput, CounterOutput> session() {
        return input -> switch (input) {
            case CounterInput.Add(long delta) ->
                Step.call(Json.body("add").put("delta", delta), ADD_OK, reply -> new CounterOutput.Added());
            case CounterInput.Read read ->
                Step.call(
                        Json.body("read"),
                        READ_OK,
                        reply -> new CounterOutput.Value(reply.required("value").longValue()));
        };
    }

    @Override
    public String function(CounterInput input) {
        return input instanceof CounterInput.Add ? "add" : "read";
    }

    @Override
    public boolean readOnly(CounterInput input) {
        return input instanceof CounterInput.Read;
    }

    @Override
    public JsonNode inputValue(CounterInput input) {
        return input instanceof CounterInput.Add(long delta)
                ? JsonNodeFactory.instance.numberNode(delta)
                : NullNode.getInstance();
    }

    @Override
    public JsonNode outputValue(CounterInput input, CounterOutput output) {
        return output instanceof CounterOutput.Value(long value)
                ? JsonNodeFactory.instance.numberNode(value)
                : inputValue(input);
    }

    /** Marks final reads as Maelstrom does. */
    @Override
    public ObjectNode inputDetails(CounterInput input) {
        return details(input);
    }

    static ObjectNode details(CounterInput input) {
        return FinalMark.details(isFinal(input));
    }

    static boolean isFinal(CounterInput input) {
        return input instanceof CounterInput.Read read && read.isFinal();
    }

    /** Parses a read, which its {@link #details} may mark as final. */
    static CounterInput read(StoredHistoryEvent invocation) {
        return new CounterInput.Read(FinalMark.isIn(invocation.details()));
    }

    @Override
    public CounterInput readInput(StoredHistoryEvent invocation) throws MalformedReply {
        return switch (invocation.function()) {
            case "add" -> new CounterInput.Add(invocation.number());
            case "read" -> read(invocation);
            default -> throw invocation.unknownFunction(name);
        };
    }

    @Override
    public CounterOutput readOutput(CounterInput input, StoredHistoryEvent answer) throws MalformedReply {
        return input instanceof CounterInput.Add ? new CounterOutput.Added() : new CounterOutput.Value(answer.number());
    }

    @Override
    public CheckResult check(List<Operation<CounterInput, CounterOutput>> history) {
        return CounterChecker.check(history);
    }
}
