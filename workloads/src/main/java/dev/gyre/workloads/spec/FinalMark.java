package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.json.Json;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/** The field {@code final?}, with which histories mark final operations, as Maelstrom's do. */
public final class FinalMark {
    private static final String FIELD = "final?";

    private FinalMark() {}

    /** Returns new details for an invocation, with the mark if the operation is final. */
    static ObjectNode details(boolean isFinal) {
        return isFinal ? Json.object().put(FIELD, true) : Json.object();
    }

    /** Returns whether the details of an invocation have the mark. */
    public static boolean isIn(ObjectNode details) {
        return details.path(FIELD).asBoolean();
    }

    /** Returns a test that recognizes the final operations of a history by their index, after they have been converted. */
    static <I, O> Predicate<Operation<?, ?>> byIndex(List<Operation<I, O>> history, Predicate<I> isFinal) {
        var indexes = new BitSet();
        history.forEach(operation -> indexes.set(operation.index(), isFinal.test(operation.input())));
        return operation -> indexes.get(operation.index());
    }
}
