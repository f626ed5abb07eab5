package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.CounterInput;
import dev.gyre.core.checker.Keyed;
import dev.gyre.core.checker.WindowInput;
import dev.gyre.core.checker.WindowOutput;
import dev.gyre.core.checker.WindowedTotals;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Session.Step;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The {@code windowed-totals} workload, which is not in Maelstrom. Half of the operations add a value to a key, and the
 * reply names the time window in which it counts. The other half read the totals of a key's closed windows. Each add
 * must count exactly once, in its window, and a total must never change once it has been read.
 */
final class WindowedTotalsWorkload extends TotalsWorkload<WindowOutput> {
    private static final ReplySchema ADDED = ReplySchema.of("add_timed_ok", "window", ReplySchema.Kind.INTEGER);
    private static final ReplySchema WINDOWS = ReplySchema.of("windows_ok", "windows", ReplySchema.Kind.PAIRS);

    private final SortedMap<Long, Long> lastWindows = new TreeMap<>();
    private final FinalWindowReads finalWindows;

    WindowedTotalsWorkload(Workloads.Settings settings) {
        super("windowed-totals", "windows", settings.keys());
        this.finalWindows = new FinalWindowReads(lastWindows, settings.nodes().size());
    }

    @Override
    void use(long key) {
        lastWindows.putIfAbsent(key, Long.MIN_VALUE);
    }

    @Override
    public Optional<Generator<Keyed<String, CounterInput>>> finalGenerator() {
        return Optional.of(finalWindows);
    }

    @Override
    public void ended(int worker, Keyed<String, CounterInput> input, Outcome<WindowOutput> outcome) {
        use(Long.parseLong(input.key())); // replayed operations bypass the generator
        if (outcome instanceof Outcome.Ok<WindowOutput>(WindowOutput.Added(long window))) {
            lastWindows.merge(Long.parseLong(input.key()), window, Math::max);
        } else if (input.input() instanceof CounterInput.Read) {
            finalWindows.ended(worker, Long.parseLong(input.key()), CounterWorkload.isFinal(input.input()), outcome);
        }
    }

    @Override
    public Session<Keyed<String, CounterInput>, WindowOutput> session() {
        return keyed -> switch (keyed.input()) {
            case CounterInput.Add(long value) ->
                Step.call(
                        Json.body("add_timed").put("key", keyed.key()).put("value", value),
                        ADDED,
                        reply -> new WindowOutput.Added(reply.required("window").longValue()));
            case CounterInput.Read read ->
                Step.call(
                        Json.body("windows").put("key", keyed.key()),
                        WINDOWS,
                        reply -> new WindowOutput.Windows(totals(reply.required("windows"))));
        };
    }

    private static SortedMap<Long, Long> totals(JsonNode pairs) throws MalformedReply {
        var totals = new TreeMap<Long, Long>();
        for (var pair : pairs) {
            if (totals.put(pair.get(0).longValue(), pair.get(1).longValue()) != null) {
                throw new MalformedReply("the window from " + pair.get(0) + " appears twice");
            }
        }
        return totals;
    }

    /** Returns {@code [key, value, window]} for an add, and the key and its windows for a read. */
    @Override
    public JsonNode outputValue(Keyed<String, CounterInput> keyed, WindowOutput output) {
        return switch (output) {
            case WindowOutput.Added(long window) -> inputValue(keyed).add(window);
            case WindowOutput.Windows(var totals) -> {
                var pairs = JsonNodeFactory.instance.arrayNode();
                totals.forEach((start, total) -> pairs.addArray().add(start).add(total));
                yield array(keyed).add(pairs);
            }
        };
    }

    @Override
    public WindowOutput readOutput(Keyed<String, CounterInput> keyed, StoredHistoryEvent answer) throws MalformedReply {
        if (keyed.input() instanceof CounterInput.Add) {
            return new WindowOutput.Added(answer.number(answer.array(3).get(2)));
        }
        var pairs = answer.array(2).get(1);
        if (!ReplySchema.Kind.PAIRS.accepts(pairs)) {
            throw answer.wrong("[key, [[window, total], …]]");
        }
        return new WindowOutput.Windows(totals(pairs));
    }

    @Override
    public CheckResult check(List<Operation<Keyed<String, CounterInput>, WindowOutput>> history) {
        return WindowedTotals.check(
                history.stream().map(WindowedTotalsWorkload::judged).toList());
    }

    /** Converts an operation for the checker. */
    private static Operation<Keyed<String, WindowInput>, WindowOutput> judged(
            Operation<Keyed<String, CounterInput>, WindowOutput> operation) {
        WindowInput input = switch (operation.input().input()) {
            case CounterInput.Add(long value) -> new WindowInput.Add(value);
            case CounterInput.Read(boolean isFinal) -> new WindowInput.Read(isFinal);
        };
        return CheckerOperationMapper.with(
                operation, new Keyed<>(operation.input().key(), input), operation.outcome());
    }
}
