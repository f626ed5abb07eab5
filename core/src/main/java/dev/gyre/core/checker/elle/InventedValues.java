package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * Finds reads of a register that return a value which nobody wrote. Values up to 0 are exempt, because many nodes return 0
 * or -1 for a register that was never written.
 */
final class InventedValues {
    private InventedValues() {}

    /** Returns an invalid result for the first such read, and otherwise {@code result}. */
    static CheckResult addTo(CheckResult result, List<Operation<List<RegisterOp>, List<RegisterOp>>> history) {
        var written = new HashSet<RegisterOp>();
        history.forEach(transaction -> written.addAll(transaction.input()));
        for (var reader : history) {
            for (var op : reader.isOk() ? reader.outcome().orThrow() : List.<RegisterOp>of()) {
                if (op instanceof RegisterOp.Read(var key, var value)
                        && value.orElse(0) > 0
                        && !written.contains(new RegisterOp.Write(key, value.getAsLong()))) {
                    var sentence = "A read of key " + key + " " + ReportPhrases.where(reader) + " returned "
                            + value.getAsLong() + ", which no transaction wrote to it (unwritten-read)."
                            + (result.validity() == Validity.INVALID ? "" : " Maelstrom does not check this.");
                    var details = new LinkedHashMap<>(result.details());
                    details.remove("warning"); // it says that such a read is allowed
                    return CheckResult.invalid("unwritten-read", sentence, details);
                }
            }
        }
        return result;
    }
}
