package dev.gyre.maelstrom.analyze;

import dev.gyre.core.checker.elle.ListOp;
import dev.gyre.core.checker.elle.RegisterOp;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.workloads.edn.EdnJson;
import dev.gyre.workloads.edn.EdnValue;
import dev.gyre.workloads.edn.EdnValue.Int;
import dev.gyre.workloads.edn.EdnValue.Nil;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses transactions, such as {@code [[:append 3 1] [:r 3 nil]]}.
 *
 * @param <M> the type of the micro-operations
 */
abstract class TransactionParser<M> implements InvocationPairing.Values<List<M>, List<M>, EdnValue> {
    /** Parses list-append transactions. */
    static final class OfLists extends TransactionParser<ListOp> {
        @Override
        ListOp part(HistoryLine<EdnValue> line, String function, String key, EdnValue value) throws UnreadableFile {
            return switch (function) {
                case "append" -> ListOp.append(key, integer(line, value));
                case "r" -> {
                    var elements = new ArrayList<Long>();
                    if (!(value instanceof Nil
                            || value instanceof EdnValue.Vector
                            || value instanceof EdnValue.Listing)) {
                        throw line.wrong(
                                "the value of :r must be nil or a vector of integers, not " + value.abridged());
                    }
                    for (var element : RegisterOperationParser.elements(value)) {
                        elements.add(integer(line, element));
                    }
                    yield new ListOp.Read(key, elements);
                }
                default -> throw line.wrong("list-append has :append and :r, not :" + function);
            };
        }
    }

    /** Parses rw-register transactions. */
    static final class OfRegisters extends TransactionParser<RegisterOp> {
        @Override
        RegisterOp part(HistoryLine<EdnValue> line, String function, String key, EdnValue value) throws UnreadableFile {
            return switch (function) {
                case "w" -> RegisterOp.write(key, integer(line, value));
                case "r" -> value instanceof Nil ? RegisterOp.read(key) : RegisterOp.read(key, integer(line, value));
                default -> throw line.wrong("rw-register has :w and :r, not :" + function);
            };
        }
    }

    abstract M part(HistoryLine<EdnValue> line, String function, String key, EdnValue value) throws UnreadableFile;

    @Override
    public List<M> input(HistoryLine<EdnValue> invocation) throws UnreadableFile {
        return parts(invocation);
    }

    @Override
    public List<M> output(List<M> input, HistoryLine<EdnValue> completion) throws UnreadableFile {
        return parts(completion);
    }

    private List<M> parts(HistoryLine<EdnValue> line) throws UnreadableFile {
        if (!line.function().equals("txn")) {
            throw line.wrong("the :f of a transaction must be :txn, not :" + line.function());
        }
        var parts = new ArrayList<M>();
        if (!(line.value() instanceof EdnValue.Vector || line.value() instanceof EdnValue.Listing)) {
            throw line.wrong("the :value of :txn must be a vector of [f key value], not "
                    + line.value().abridged());
        }
        for (var part : RegisterOperationParser.elements(line.value())) {
            var three = RegisterOperationParser.elements(part);
            if (three.size() != 3) {
                throw line.wrong("an operation in a transaction must be [f key value], not " + part.abridged());
            }
            parts.add(part(
                    line,
                    JepsenHistoryReader.word(EdnJson.name(three.getFirst())),
                    three.get(1).toString(),
                    three.get(2)));
        }
        return List.copyOf(parts);
    }

    static long integer(HistoryLine<EdnValue> line, EdnValue value) throws UnreadableFile {
        if (value instanceof Int(var number) && number.bitLength() < Long.SIZE) {
            return number.longValue();
        }
        throw line.wrong("values in transactions must be 64-bit integers, not " + value.abridged());
    }
}
