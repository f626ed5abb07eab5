package dev.gyre.workloads.result;

import static dev.gyre.workloads.result.RequestOutcomeCounts.REMOVE_MEMBER;

import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.engine.NetworkCounts;
import dev.gyre.workloads.engine.NetworkCounts.Tally;
import dev.gyre.workloads.engine.RunFailure;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.operator.Rescaler.Ending;
import dev.gyre.workloads.spec.WorkloadSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The results of a run.
 *
 * @param validity the worst verdict of all checks
 * @param sentences the problems found, most serious first, or a summary of what was checked if there are none. A
 *     problem that names operations is followed by their table, on further lines
 * @param map the result of every check, under Maelstrom's keys
 */
public record Results(Validity validity, List<String> sentences, SequencedMap<String, Object> map) {
    private static final String OUTSIDE_FAULTS = "outside-faults";
    private static final String MAJORITY = "majority";
    private static final String NEVER_INJECTED = "never-injected";

    /** The key of the result of the liveness check, which is present if that failed. */
    public static final String RECOVERY = "recovery";

    /** Checks a run. An aborted run has the verdict of its failure, and its incomplete history is not checked. */
    public static <I, O> Results of(RunResult<I, O> run, Optional<Availability> required) {
        return of(run, required, true);
    }

    /**
     * Checks one run of a sweep over seeds. With some seeds, faults leave no node able to serve, so a function that
     * never succeeded is reported but does not affect the verdict. {@link SweepVerdict} checks that over all seeds.
     */
    public static <I, O> Results ofSweep(RunResult<I, O> run, Optional<Availability> required) {
        return of(run, required, false);
    }

    private static <I, O> Results of(RunResult<I, O> run, Optional<Availability> required, boolean mustServe) {
        var stats = OperationStats.of(run.workload(), run.history());
        var findings = new Findings();
        run.failure().ifPresent(failure -> findings.add(failure.validity(), sentences(failure)));
        var check = run.failure().isPresent() ? brokeOff() : run.workload().check(run.history());
        var explanation = FailureContext.withNodes(run, check.sentence());
        if (run.failure().isEmpty()) {
            if (check.validity() != Validity.VALID) {
                var verdict = VerdictTable.of(check, run.workload(), run.history(), run::nodeOf);
                findings.add(check.validity(), List.of(verdict.orElse(explanation)));
                findings.add(check.validity(), FailureContext.faults(run, explanation));
            }
            run.stall().ifPresent(stall -> findings.addStall(stall, run.history()));
            if (mustServe) {
                findings.addNeverInjected(run.faults().missing());
                findings.addNeverServed(stats.neverServed(), run.hadMajority());
                findings.addRemovals(
                        RequestOutcomeCounts.requested(REMOVE_MEMBER, run.events()),
                        RequestOutcomeCounts.ended(REMOVE_MEMBER, Ending.COMMITTED, run.events()));
            }
        }
        var available = availability(stats, run.failure().isEmpty() ? required : Optional.empty(), findings);
        if (run.events().stream().anyMatch(event -> event.isNemesis())) {
            available.put(OUTSIDE_FAULTS, FaultFreeOutcomeCounts.of(run).toMap());
        }
        if (!run.hadMajority()) {
            available.put(MAJORITY, false);
        }
        var errors = FailureContext.errors(run.history());

        var map = figures();
        map.put("perf", perf(run.history()));
        map.put("timeline", valid());
        map.put("exceptions", exceptions(run));
        map.put("stats", stats.toMap());
        map.put("availability", available);
        map.put("net", net(run.counts(), stats.all().count()));
        if (!errors.isEmpty()) {
            map.put("errors", errors);
        }
        for (var kind : RequestOutcomeCounts.KINDS) {
            var counts = RequestOutcomeCounts.of(kind, run.events());
            if (!counts.isEmpty()) {
                map.put(kind + "s", counts);
            }
        }
        if (!run.faults().missing().isEmpty()) {
            map.put(NEVER_INJECTED, run.faults().missing());
        }
        run.stall().ifPresent(stall -> map.put(RECOVERY, stalled(stall)));
        map.put("workload", workload(check));
        run.failure().ifPresent(failure -> map.put("failure", failure(failure)));
        return conclude(findings, explanation, errors, map);
    }

    /**
     * Completes the results with their verdict.
     *
     * @param checked a summary of what was checked, which stands in for the findings if there are none
     */
    private static Results conclude(
            Findings findings, String checked, SequencedMap<String, Integer> errors, SequencedMap<String, Object> map) {
        var validity = findings.validity();
        map.put("valid?", Verdicts.value(validity));
        if (validity == Validity.VALID) {
            return new Results(validity, List.of(checked), map);
        }
        var sentences = new ArrayList<>(findings.sentences());
        sentences.addAll(FailureContext.errorSentence(errors));
        return new Results(validity, sentences, map);
    }

    /**
     * Checks the history of a stored run again. Results that do not derive from the history are kept.
     *
     * @param stored the stored result map
     */
    public static <I, O> Results again(
            WorkloadSpec<I, O> workload,
            List<Operation<I, O>> history,
            Optional<Availability> required,
            SequencedMap<String, Object> stored) {
        var stats = OperationStats.of(workload, history);
        var findings = new Findings();
        var failure = stored.get("failure");
        if (failure != null) {
            var sentence = failure instanceof Map<?, ?> parts ? parts.get("sentence") : failure;
            boolean isUnknown = failure instanceof Map<?, ?> parts
                    && Verdicts.value(Validity.UNKNOWN).equals(parts.get("valid?"));
            findings.add(isUnknown ? Validity.UNKNOWN : Validity.INVALID, List.of(sentence + "."));
        }
        var check = failure == null ? workload.check(history) : brokeOff();
        var before = stored.get("availability") instanceof Map<?, ?> had ? had : figures();
        if (failure == null) {
            if (check.validity() != Validity.VALID) {
                var verdict = VerdictTable.of(check, workload, history, process -> Optional.empty());
                findings.add(check.validity(), List.of(verdict.orElse(check.sentence())));
            }
            if (stored.get(RECOVERY) instanceof Map<?, ?> recovery
                    && recovery.get("sentence") instanceof String stall) {
                // Releases before 0.4.0 stored no kind.
                var kind = recovery.get("kind") instanceof String given ? given : RecoveryCheck.NO_RECOVERY;
                findings.addStall(new RecoveryCheck.Violation(kind, stall), history);
            }
            if (stored.get(NEVER_INJECTED) instanceof List<?> faults) {
                findings.addNeverInjected(faults.stream().map(String::valueOf).toList());
            }
            findings.addNeverServed(stats.neverServed(), !before.containsKey(MAJORITY));
            if (stored.get(REMOVE_MEMBER + "s") instanceof Map<?, ?> removals
                    && removals.get("count") instanceof Number requested
                    && removals.get("committed-count") instanceof Number committed) {
                findings.addRemovals(requested.longValue(), committed.longValue());
            }
        }
        var available = availability(stats, failure == null ? required : Optional.empty(), findings);
        for (var kept : List.of(OUTSIDE_FAULTS, MAJORITY)) {
            if (before.containsKey(kept)) {
                available.put(kept, before.get(kept));
            }
        }
        var map = new LinkedHashMap<>(stored);
        map.put("stats", stats.toMap());
        map.put("availability", available);
        map.put("workload", workload(check));
        return conclude(findings, check.sentence(), FailureContext.errors(history), map);
    }

    /** Returns the results for a standalone history, which has no run folder. */
    public static Results of(CheckResult check, List<? extends Operation<?, ?>> history) {
        var map = figures();
        map.put("stats", OperationStats.Tally.of(history).toMap());
        map.put("workload", workload(check));
        map.put("valid?", Verdicts.value(check.validity()));
        return new Results(check.validity(), List.of(check.sentence()), map);
    }

    private static SequencedMap<String, Object> stalled(RecoveryCheck.Violation stall) {
        var map = figures();
        map.put("valid?", false);
        map.put("kind", stall.kind());
        map.put("sentence", stall.description());
        return map;
    }

    private static CheckResult brokeOff() {
        return CheckResult.unknown(
                "nothing-observed", "The run was aborted, so its history was not checked.", figures());
    }

    private static List<String> sentences(RunFailure failure) {
        var sentences = new ArrayList<String>();
        sentences.add(failure.sentence() + ".");
        if (!failure.evidence().isEmpty()) {
            sentences.add(String.join("\n", failure.evidence()));
        }
        failure.line().ifPresent(line -> sentences.add("The line is: " + line.text()));
        if (!failure.logTail().isEmpty()) {
            sentences.add("The last lines in the log of " + failure.node() + ":\n  "
                    + String.join("\n  ", failure.logTail()));
        }
        return sentences;
    }

    private static SequencedMap<String, Object> availability(
            OperationStats stats, Optional<Availability> required, Findings findings) {
        double fraction = stats.okFraction();
        boolean enough = required.isEmpty() || fraction >= required.get().okFractionMin();
        if (!enough) {
            findings.add(
                    Validity.INVALID,
                    List.of("The fraction of successful operations was " + fraction + ", less than the "
                            + required.get().okFractionMin() + " required."));
        }
        var map = figures();
        map.put("valid?", enough);
        map.put("ok-fraction", fraction);
        return map;
    }

    /** Returns Maelstrom's {@code perf} entry, which is always valid because neither charts nor latencies are checked. */
    private static SequencedMap<String, Object> perf(List<? extends Operation<?, ?>> history) {
        var map = figures();
        long[] micros = history.stream()
                .filter(Operation::isOk)
                .mapToLong(operation -> (operation.completedNanos() - operation.invokedNanos()) / 1_000)
                .toArray();
        if (micros.length > 0) {
            var quantiles = new Quantiles(micros);
            var millis = figures();
            for (var quantile : List.of("0.5", "0.95", "0.99", "1")) {
                millis.put(quantile, quantiles.at(Double.parseDouble(quantile)) / 1e3);
            }
            map.put("latencies", millis);
        }
        map.put("latency-graph", valid());
        map.put("rate-graph", valid());
        map.put("valid?", true);
        return map;
    }

    private static SequencedMap<String, Object> exceptions(RunResult<?, ?> run) {
        var map = valid();
        if (run.problems().count() > 0) {
            map.put("malformed-count", run.problems().count());
            map.put("malformed", run.problems().sentences());
        }
        return map;
    }

    private static SequencedMap<String, Object> net(NetworkCounts counts, int operations) {
        var map = figures();
        if (counts.hasServers()) {
            map.put("all", tally(counts.all(), operations));
        }
        map.put("clients", tally(counts.clients(), 0));
        if (counts.hasServers()) {
            map.put("servers", tally(counts.servers(), operations));
        }
        map.put("valid?", true);
        return map;
    }

    private static SequencedMap<String, Object> tally(Tally tally, int operations) {
        var map = figures();
        map.put("send-count", tally.sent());
        map.put("recv-count", tally.received());
        map.put("msg-count", tally.sent());
        if (operations > 0) {
            map.put("msgs-per-op", (float) tally.sent() / operations);
        }
        return map;
    }

    private static SequencedMap<String, Object> workload(CheckResult check) {
        var map = figures();
        map.put("valid?", Verdicts.value(check.validity()));
        map.put("sentence", check.sentence());
        map.putAll(check.details());
        return map;
    }

    private static SequencedMap<String, Object> failure(RunFailure failure) {
        var map = figures();
        map.put("valid?", Verdicts.value(failure.validity()));
        map.put("kind", failure.kind().label());
        if (!failure.cause().isEmpty()) {
            map.put("cause", failure.cause());
        }
        if (!failure.node().isEmpty()) {
            map.put("node", failure.node());
        }
        map.put("sentence", failure.sentence());
        failure.line().ifPresent(line -> {
            map.put("line-number", line.number());
            map.put("line", line.text());
        });
        if (!failure.evidence().isEmpty()) {
            map.put("evidence", failure.evidence());
        }
        map.put("log-tail", failure.logTail());
        return map;
    }

    private static SequencedMap<String, Object> valid() {
        var map = figures();
        map.put("valid?", true);
        return map;
    }

    private static SequencedMap<String, Object> figures() {
        return new LinkedHashMap<>();
    }
}
