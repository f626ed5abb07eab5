package dev.gyre.maelstrom.analyze;

import dev.gyre.core.checker.elle.ConsistencyModel;
import dev.gyre.core.checker.elle.ListAppendChecker;
import dev.gyre.core.checker.elle.RwRegisterChecker;
import dev.gyre.core.history.Operation;
import dev.gyre.maelstrom.store.UnreadableFile;
import dev.gyre.workloads.edn.EdnJson;
import dev.gyre.workloads.edn.EdnValue;
import dev.gyre.workloads.engine.HistoryEvent;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.spec.FinalMark;
import dev.gyre.workloads.spec.Topology;
import dev.gyre.workloads.spec.WorkloadSpec;
import dev.gyre.workloads.spec.Workloads;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Checks a standalone history file, written by Jepsen, Maelstrom or the workbench. */
public final class JepsenHistory {
    private final Path file;
    private final List<HistoryLine<EdnValue>> lines;

    private JepsenHistory(Path file, List<HistoryLine<EdnValue>> lines) {
        this.file = file;
        this.lines = lines;
    }

    /**
     * Reads a history file.
     *
     * @throws UnreadableFile if the file is unreadable or invalid; the message names the line and the column
     */
    public static JepsenHistory read(Path file) throws UnreadableFile {
        return new JepsenHistory(file, JepsenHistoryReader.read(file));
    }

    /**
     * Infers the model from the operations.
     *
     * @throws UnreadableFile if there are no operations, or one belongs to no model
     */
    public JepsenModel inferred() throws UnreadableFile {
        boolean adds = false;
        boolean transacts = false;
        for (var line : lines) {
            switch (line.function()) {
                case "txn" -> {
                    for (var part : RegisterOperationParser.elements(line.value())) {
                        var model = inferred(RegisterOperationParser.elements(part));
                        if (model.isPresent()) {
                            return model.get();
                        }
                    }
                    transacts = true;
                }
                case "add" -> adds = true;
                case "read" -> {} // most models have it
                default -> {
                    return JepsenModel.having(line.function())
                            .orElseThrow(() -> line.wrong(":f :" + line.function()
                                    + " belongs to none of the supported models: "
                                    + String.join(", ", JepsenModel.labels())));
                }
            }
        }
        if (lines.isEmpty()) {
            throw new UnreadableFile(file + " contains no client operations; is it a history?");
        }
        if (transacts) {
            return JepsenModel.RW_REGISTER; // only empty reads, which both transaction models treat alike
        }
        return adds ? addedTo() : JepsenModel.CAS_REGISTER;
    }

    /** Distinguishes a counter, whose reads return numbers, from a set. */
    private JepsenModel addedTo() {
        boolean showsNumber =
                lines.stream().anyMatch(line -> line.function().equals("read") && line.value() instanceof EdnValue.Int);
        return showsNumber ? JepsenModel.PN_COUNTER : JepsenModel.G_SET;
    }

    private static Optional<JepsenModel> inferred(List<EdnValue> part) {
        if (part.size() != 3) {
            return Optional.empty();
        }
        return switch (JepsenHistoryReader.word(EdnJson.name(part.getFirst()))) {
            case "append" -> Optional.of(JepsenModel.LIST_APPEND);
            case "w" -> Optional.of(JepsenModel.RW_REGISTER);
            default -> part.get(2) instanceof EdnValue.Vector ? Optional.of(JepsenModel.LIST_APPEND) : Optional.empty();
        };
    }

    /**
     * Checks the history.
     *
     * @param models the consistency models for transactions
     * @throws UnreadableFile if an operation does not belong to the model, or the lines do not pair up
     */
    public Results check(JepsenModel model, Set<ConsistencyModel> models) throws UnreadableFile {
        return switch (model) {
            case CAS_REGISTER -> {
                var reader = RegisterOperationParser.of(lines);
                var history = InvocationPairing.operations(lines, reader);
                yield Results.of(RegisterOperationParser.check(history, reader.keyed()), history);
            }
            case LIST_APPEND -> {
                var history = InvocationPairing.operations(lines, new TransactionParser.OfLists());
                yield Results.of(new ListAppendChecker(models).checkWithFinalReads(history, isFinal()), history);
            }
            case RW_REGISTER -> {
                var history = InvocationPairing.operations(lines, new TransactionParser.OfRegisters());
                yield Results.of(new RwRegisterChecker(models).checkWithFinalReads(history, isFinal()), history);
            }
            default -> {
                var settings = new Workloads.Settings(List.of("n1"), Topology.GRID);
                yield check(Workloads.create(model.workload(), settings).orElseThrow());
            }
        };
    }

    /** Returns a test for the operations that are marked as final. An operation's index counts the invocations. */
    private Predicate<Operation<?, ?>> isFinal() {
        var invocations = lines.stream()
                .filter(line -> line.type() == HistoryEvent.Type.INVOKE)
                .toList();
        return operation -> FinalMark.isIn(invocations.get(operation.index()).details());
    }

    private <I, O> Results check(WorkloadSpec<I, O> workload) throws UnreadableFile {
        var history = operations(workload);
        return Results.of(workload.check(history), history);
    }

    /**
     * Returns the history as the operations of a workload.
     *
     * @throws UnreadableFile if an operation does not belong to the workload, or the lines do not pair up
     */
    public <I, O> List<Operation<I, O>> operations(WorkloadSpec<I, O> workload) throws UnreadableFile {
        return InvocationPairing.operations(lines, new WorkloadOperationParser<>(workload, EdnJson::json));
    }
}
