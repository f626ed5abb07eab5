package dev.gyre.maelstrom.analyze;

import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Keyed;
import dev.gyre.core.checker.Linearizability;
import dev.gyre.core.checker.PerKey;
import dev.gyre.core.checker.RegisterModel.Cas;
import dev.gyre.core.checker.RegisterModel.Done;
import dev.gyre.core.checker.RegisterModel.Input;
import dev.gyre.core.checker.RegisterModel.Output;
import dev.gyre.core.checker.RegisterModel.Read;
import dev.gyre.core.checker.RegisterModel.Write;
import dev.gyre.core.history.Operation;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.workloads.edn.EdnValue;
import dev.gyre.workloads.edn.EdnValue.Listing;
import dev.gyre.workloads.edn.EdnValue.Vector;
import dev.gyre.workloads.spec.CheckerOperationMapper;
import java.util.List;

/**
 * Parses register operations: {@code :read v}, {@code :write v} and {@code :cas [from to]}. Each value may be wrapped
 * as {@code [key value]}, as Jepsen's {@code independent} writes it.
 *
 * @param keyed whether the values are wrapped
 */
record RegisterOperationParser(boolean keyed)
        implements InvocationPairing.Values<Keyed<String, Input<String>>, Output<String>, EdnValue> {
    /** Checks a history for linearizability, per key if it has keys. */
    static CheckResult check(List<Operation<Keyed<String, Input<String>>, Output<String>>> history, boolean keyed) {
        if (keyed) {
            return PerKey.check(history, ofKey -> Linearizability.check(new NilRegisterModel(), ofKey));
        }
        var all = history.stream()
                .map(operation ->
                        CheckerOperationMapper.with(operation, operation.input().input(), operation.outcome()))
                .toList();
        return Linearizability.check(new NilRegisterModel(), all);
    }

    /** Returns the parser for a history. It assumes keys if every value could be a pair of a key and a value. */
    static RegisterOperationParser of(List<HistoryLine<EdnValue>> lines) {
        return new RegisterOperationParser(
                !lines.isEmpty() && lines.stream().allMatch(RegisterOperationParser::mayHaveKey));
    }

    private static boolean mayHaveKey(HistoryLine<EdnValue> line) {
        var pair = elements(line.value());
        return pair.size() == 2
                && (!line.function().equals("cas") || elements(pair.get(1)).size() == 2);
    }

    @Override
    public Keyed<String, Input<String>> input(HistoryLine<EdnValue> line) throws UnreadableFile {
        var value = value(line);
        Input<String> input = switch (line.function()) {
            case "read" -> new Read<>();
            case "write" -> new Write<>(value.toString());
            case "cas" -> {
                var pair = elements(value);
                if (pair.size() != 2) {
                    throw line.wrong("the :value of :cas must be [from to], not " + value.abridged());
                }
                yield new Cas<>(pair.get(0).toString(), pair.get(1).toString());
            }
            default ->
                throw line.wrong("cas-register has :read, :write and :cas, not :" + line.function()
                        + "; specify the type of history with --model");
        };
        return new Keyed<>(keyed ? elements(line.value()).get(0).toString() : "", input);
    }

    @Override
    public Output<String> output(Keyed<String, Input<String>> input, HistoryLine<EdnValue> line) {
        return input.input() instanceof Read
                ? NilRegisterModel.holding(value(line).toString())
                : new Done<>();
    }

    private EdnValue value(HistoryLine<EdnValue> line) {
        return keyed ? elements(line.value()).get(1) : line.value();
    }

    /** Returns the elements of a vector or list, or an empty list for any other value. */
    static List<EdnValue> elements(EdnValue value) {
        return switch (value) {
            case Vector(var elements) -> elements;
            case Listing(var elements) -> elements;
            case EdnValue.Tagged(var tag, var tagged) -> elements(tagged);
            default -> List.of();
        };
    }
}
