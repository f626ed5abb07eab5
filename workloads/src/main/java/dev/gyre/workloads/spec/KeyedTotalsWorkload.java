package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.CounterInput;
import dev.gyre.core.checker.CounterOutput;
import dev.gyre.core.checker.ExactlyOnceChecker;
import dev.gyre.core.checker.Keyed;
import dev.gyre.core.checker.PerKey;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Session.Step;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The {@code keyed-totals} workload, which is not in Maelstrom. Half of the operations add a value to a key's total and
 * half read a total. An add may be acknowledged only once it cannot be lost. At the end, one client per node reads all
 * keys. Every read must count every add exactly once.
 */
final class KeyedTotalsWorkload extends TotalsWorkload<CounterOutput> {
    private static final ReplySchema ADD_OK = ReplySchema.of("add_ok");
    private static final ReplySchema TOTAL_OK = ReplySchema.of("total_ok", "value", ReplySchema.Kind.INTEGER);

    private final TreeSet<Long> used = new TreeSet<>();
    private final FinalTotalReads finalTotals;

    KeyedTotalsWorkload(Workloads.Settings settings) {
        super("keyed-totals", "total", settings.keys());
        this.finalTotals = new FinalTotalReads(used, settings.nodes().size());
    }

    @Override
    void use(long key) {
        used.add(key);
    }

    @Override
    public Optional<Generator<Keyed<String, CounterInput>>> finalGenerator() {
        return Optional.of(finalTotals);
    }

    @Override
    public void ended(int worker, Keyed<String, CounterInput> input, Outcome<CounterOutput> outcome) {
        use(Long.parseLong(input.key())); // replayed operations bypass the generator
        if (CounterWorkload.isFinal(input.input())) {
            finalTotals.ended(worker, outcome);
        }
    }

    @Override
    public Session<Keyed<String, CounterInput>, CounterOutput> session() {
        return keyed -> switch (keyed.input()) {
            case CounterInput.Add(long value) ->
                Step.call(
                        Json.body("add").put("key", keyed.key()).put("value", value),
                        ADD_OK,
                        reply -> new CounterOutput.Added());
            case CounterInput.Read read ->
                Step.call(
                        Json.body("total").put("key", keyed.key()),
                        TOTAL_OK,
                        reply -> new CounterOutput.Value(reply.required("value").longValue()));
        };
    }

    @Override
    public JsonNode outputValue(Keyed<String, CounterInput> keyed, CounterOutput output) {
        return output instanceof CounterOutput.Value(long value) ? array(keyed).add(value) : inputValue(keyed);
    }

    @Override
    public CounterOutput readOutput(Keyed<String, CounterInput> keyed, StoredHistoryEvent answer)
            throws MalformedReply {
        return keyed.input() instanceof CounterInput.Add
                ? new CounterOutput.Added()
                : new CounterOutput.Value(answer.number(answer.array(2).get(1)));
    }

    @Override
    public CheckResult check(List<Operation<Keyed<String, CounterInput>, CounterOutput>> history) {
        return PerKey.check(history, ExactlyOnceChecker::check);
    }
}
