package dev.gyre.core.checker.elle;

import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.checker.internal.FinalReads;
import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SequencedMap;

/**
 * Checks that the final reads of a transactional history show converged replicas.
 *
 * <p>Only the models with real-time order forbid a stale read, so under the others, replicas that never exchange their
 * writes would pass. Convergence is therefore a guarantee of its own. It says nothing about which write wins, and it
 * allows for a transaction with an unknown outcome, which may commit between two final reads.
 */
final class Convergence {
    /** The maximum number of violations listed in the details. */
    private static final int LISTED_MAX = 16;

    private record Version(String key, long value) {}

    /** A final read of a register. Its value is empty for the initial version. */
    private record FinalValue(Operation<?, ?> reader, OptionalLong value) {}

    private Convergence() {}

    /** Returns a description of each final read of a list that lacks acknowledged elements. */
    static List<String> ofLists(
            List<Operation<List<ListOp>, List<ListOp>>> history, FinalReads<List<ListOp>, List<ListOp>> finalReads) {
        var appenders = new HashMap<String, SequencedMap<Long, Operation<?, ?>>>();
        for (var transaction : history) {
            for (var op : transaction.input()) {
                if (op instanceof ListOp.Append(var key, long value) && finalReads.mustReflect(transaction)) {
                    appenders.computeIfAbsent(key, k -> new LinkedHashMap<>()).put(value, transaction);
                }
            }
        }
        var violations = new ArrayList<String>();
        for (var reader : finalReads.successful()) {
            for (var op : reader.outcome().orThrow()) {
                if (op instanceof ListOp.Read(var key, var elements)) {
                    var missing = new LinkedHashMap<>(appenders.getOrDefault(key, new LinkedHashMap<>()));
                    elements.forEach(missing::remove);
                    if (!missing.isEmpty()) {
                        var first = missing.firstEntry();
                        violations.add("a final read of key " + key + " " + ReportPhrases.where(reader) + " lacks "
                                + ReportPhrases.some(List.copyOf(missing.keySet())) + ", although the append of "
                                + first.getKey() + " was acknowledged " + ReportPhrases.where(first.getValue()));
                    }
                }
            }
        }
        return violations;
    }

    /** Returns a description of each register whose final reads disagree, or show none of its acknowledged writes. */
    static List<String> ofRegisters(
            List<Operation<List<RegisterOp>, List<RegisterOp>>> history,
            FinalReads<List<RegisterOp>, List<RegisterOp>> finalReads) {
        var acknowledged = new HashMap<String, Operation<?, ?>>();
        for (var transaction : history) {
            for (var op : transaction.input()) {
                if (op instanceof RegisterOp.Write && finalReads.mustReflect(transaction)) {
                    acknowledged.put(op.key(), transaction);
                }
            }
        }
        var violations = new ArrayList<String>();
        settledValues(history, finalReads).forEach((key, values) -> {
            var first = values.getFirst();
            var other =
                    values.stream().filter(it -> !it.value.equals(first.value)).findFirst();
            var writer = acknowledged.get(key);
            String read = "a final read of key " + key + " returned " + describe(first);
            if (other.isPresent()) {
                violations.add(read + ", and another returned " + describe(other.get()));
            } else if (first.value.isEmpty() && writer != null) {
                violations.add(read + ", although a write to it was acknowledged " + ReportPhrases.where(writer));
            }
        });
        return violations;
    }

    /** Returns the final reads by key, except those of a write that may have taken effect during the final reads. */
    private static SequencedMap<String, List<FinalValue>> settledValues(
            List<Operation<List<RegisterOp>, List<RegisterOp>>> history,
            FinalReads<List<RegisterOp>, List<RegisterOp>> finalReads) {
        var written = new HashSet<Version>();
        var settled = new HashSet<Version>();
        for (var transaction : history) {
            for (var op : transaction.input()) {
                if (op instanceof RegisterOp.Write) {
                    version(op).ifPresent(written::add);
                }
            }
            if (finalReads.mustReflect(transaction)) {
                transaction.outcome().orThrow().forEach(op -> version(op).ifPresent(settled::add));
            }
        }
        var values = new LinkedHashMap<String, List<FinalValue>>();
        for (var reader : finalReads.successful()) {
            for (var op : reader.outcome().orThrow()) {
                // A value that was never written stands for the initial version, as in the rest of the checker.
                var version = version(op).filter(written::contains);
                if (op instanceof RegisterOp.Read read
                        && version.map(settled::contains).orElse(true)) {
                    values.computeIfAbsent(read.key(), k -> new ArrayList<>())
                            .add(new FinalValue(reader, version.isPresent() ? read.value() : OptionalLong.empty()));
                }
            }
        }
        return values;
    }

    private static Optional<Version> version(RegisterOp op) {
        return switch (op) {
            case RegisterOp.Write(var key, long value) -> Optional.of(new Version(key, value));
            case RegisterOp.Read(var key, var value) ->
                value.isPresent() ? Optional.of(new Version(key, value.getAsLong())) : Optional.empty();
        };
    }

    private static String describe(FinalValue read) {
        return TransactionText.value(read.value) + " " + ReportPhrases.where(read.reader);
    }

    /** Adds violations of convergence to the result for the consistency models, whose own violation takes precedence. */
    static CheckResult addTo(CheckResult result, List<String> violations) {
        if (violations.isEmpty()) {
            return result;
        }
        var details = new LinkedHashMap<>(result.details());
        details.put("not-converged", violations.stream().limit(LISTED_MAX).toList());
        details.put("not-converged-count", violations.size());
        String sentence = "The replicas did not converge: " + violations.getFirst() + " (not-converged).";
        return CheckResult.invalid(
                result.validity() == Validity.INVALID ? result.kind().orElseThrow() : "not-converged",
                switch (result.validity()) {
                    case INVALID -> result.sentence();
                    case UNKNOWN -> sentence + " Maelstrom does not check convergence.";
                    case VALID ->
                        sentence + " Maelstrom would accept this history, because the consistency model allows stale"
                                + " reads.";
                },
                details);
    }
}
