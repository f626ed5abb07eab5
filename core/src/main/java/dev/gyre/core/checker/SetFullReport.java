package dev.gyre.core.checker;

import dev.gyre.core.checker.internal.ReportPhrases;
import dev.gyre.core.history.Operation;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** Builds the {@link CheckResult} of {@link SetFullChecker} from the observations of all elements. */
final class SetFullReport {
    /** The number of stalest elements to describe, as in Jepsen. */
    private static final int WORST_STALE_MAX = 8;

    private static final List<String> QUANTILES = List.of("0", "0.5", "0.95", "0.99", "1");

    private final int reads;
    private final List<SetElementHistory> attempted;
    private final List<SetElementHistory> stable;
    private final List<SetElementHistory> lost;
    private final List<SetElementHistory> neverRead;
    private final List<SetElementHistory> stale;
    private final List<SetElementHistory> duplicated;
    private final List<SetElementHistory> unexpected;
    private final List<IncompleteSetRead> incomplete;

    /** Creates a report from the elements in ascending order, the number of successful reads, and the wrong final reads. */
    SetFullReport(List<SetElementHistory> elements, int reads, List<IncompleteSetRead> incomplete) {
        this.incomplete = incomplete;
        this.reads = reads;
        attempted = filter(elements, element -> element.add != null);
        stable = filter(attempted, element -> element.status() == SetElementHistory.Status.STABLE);
        lost = filter(attempted, element -> element.status() == SetElementHistory.Status.LOST);
        neverRead = filter(attempted, element -> element.status() == SetElementHistory.Status.NEVER_READ);
        stale = filter(stable, element -> element.stableLatencyMillis() > 0);
        duplicated = filter(elements, element -> element.duplicating != null);
        unexpected = filter(elements, SetElementHistory::isUnexpected);
    }

    CheckResult result() {
        var broken = lostSentence().or(this::unexpectedSentence).or(this::incompleteSentence);
        if (broken.isPresent()) {
            String note = lost.isEmpty() && !stable.isEmpty()
                    ? " Maelstrom would accept this history, because it checks only that the last read lacks nothing."
                    : "";
            return CheckResult.invalid(anomaly(), broken.get() + note, details());
        }
        if (stable.isEmpty()) {
            String why = reads == 0 ? "no read succeeded" : "no element was read and then stayed visible";
            return CheckResult.unknown("nothing-observed", "The history cannot be checked: " + why + ".", details());
        }
        String sentence = stable.size() + " of " + ReportPhrases.count(attempted.size(), "element", "elements")
                + " stayed visible in " + ReportPhrases.count(reads, "read", "reads") + ", and none was lost.";
        return new CheckResult(Validity.VALID, sentence, details());
    }

    /** Returns the kind of the violation that the sentence explains. */
    private String anomaly() {
        if (!lost.isEmpty()) {
            return "lost-element";
        }
        if (unexpected.isEmpty()) {
            return "incomplete-final-read";
        }
        var add = unexpected.getFirst().add;
        if (add == null) {
            return "invented-element";
        }
        return add.isOk() || add.isUnknown() ? "premature-element" : "failed-add";
    }

    private SequencedMap<String, Object> details() {
        var details = new LinkedHashMap<String, Object>();
        duplicatedSentence().ifPresent(warning -> details.put("warning", warning));
        details.put("attempt-count", attempted.size());
        details.put("stable-count", stable.size());
        putElements(details, "lost", lost);
        putElements(details, "stale", stale);
        putElements(details, "never-read", neverRead);
        var copies = new LinkedHashMap<String, Object>();
        duplicated.forEach(element -> copies.put(Long.toString(element.value), element.copiesMax));
        details.put("duplicated", copies);
        details.put("duplicated-count", duplicated.size());
        putElements(details, "unexpected", unexpected);
        if (!incomplete.isEmpty()) {
            details.put(
                    "incomplete-final-reads",
                    incomplete.stream().map(SetFullReport::describeIncomplete).toList());
        }
        details.put("stable-latencies", quantiles(stable, SetElementHistory::stableLatencyMillis));
        details.put("lost-latencies", quantiles(lost, SetElementHistory::lostLatencyMillis));
        details.put(
                "worst-stale",
                stale.stream()
                        .sorted(Comparator.comparingLong(SetElementHistory::stableLatencyMillis)
                                .reversed())
                        .limit(WORST_STALE_MAX)
                        .map(SetFullReport::describeStale)
                        .toList());
        return details;
    }

    private static List<SetElementHistory> filter(
            List<SetElementHistory> elements, Predicate<SetElementHistory> wanted) {
        return elements.stream().filter(wanted).toList();
    }

    private static void putElements(
            SequencedMap<String, Object> details, String key, List<SetElementHistory> elements) {
        details.put(key, elements.stream().map(element -> element.value).toList());
        details.put(key + "-count", elements.size());
    }

    /**
     * Returns the values at Jepsen's quantiles, {@code sorted[min(n-1, floor(n*p))]}, or an empty map without values.
     */
    private static SequencedMap<String, Object> quantiles(
            List<SetElementHistory> elements, ToLongFunction<SetElementHistory> latencyMillis) {
        long[] millis = elements.stream().mapToLong(latencyMillis).sorted().toArray();
        var result = new LinkedHashMap<String, Object>();
        if (millis.length > 0) {
            for (String quantile : QUANTILES) {
                int place = (int) Math.floor(millis.length * Double.parseDouble(quantile));
                result.put(quantile, millis[Math.min(millis.length - 1, place)]);
            }
        }
        return result;
    }

    private static SequencedMap<String, Object> describeStale(SetElementHistory element) {
        var description = new LinkedHashMap<String, Object>();
        description.put("element", element.value);
        description.put("stable-latency", element.stableLatencyMillis());
        description.put("known", Objects.requireNonNull(element.known).index());
        description.put(
                "last-absent", Objects.requireNonNull(element.lastAbsent).index());
        return description;
    }

    private static SequencedMap<String, Object> describeIncomplete(IncompleteSetRead incomplete) {
        var description = new LinkedHashMap<String, Object>();
        description.put("process", incomplete.read().process());
        description.put("operation", incomplete.read().index());
        description.put("missing", incomplete.values());
        return description;
    }

    private Optional<String> incompleteSentence() {
        return incomplete.stream().findFirst().map(first -> {
            var element = first.missing().getFirst();
            var known = Objects.requireNonNull(element.known);
            int others = incomplete.size() - 1;
            return "A final read " + ReportPhrases.where(first.read()) + " lacks "
                    + ReportPhrases.count(first.missing().size(), "element", "elements") + ": "
                    + ReportPhrases.some(first.values()) + ". Element " + element.value + " was "
                    + (known.input() instanceof SetInput.Add ? "acknowledged " : "returned by a read ")
                    + ReportPhrases.where(known) + "."
                    + (others == 0
                            ? ""
                            : " " + ReportPhrases.count(others, "other final read is", "other final reads are")
                                    + " incomplete too.");
        });
    }

    private Optional<String> lostSentence() {
        return lost.stream().findFirst().map(element -> {
            var known = Objects.requireNonNull(element.known);
            var present = element.lastPresent;
            return "Element " + element.value + " is lost: "
                    + (known.input() instanceof SetInput.Add ? "its add was acknowledged " : "a read returned it ")
                    + ReportPhrases.where(known)
                    + (present == null || present.index() == known.index()
                            ? ""
                            : ", a read still returned it " + ReportPhrases.where(present))
                    + ", but it is missing from a later read "
                    + ReportPhrases.where(Objects.requireNonNull(element.lastAbsent))
                    + " and from all reads after that.";
        });
    }

    private Optional<String> unexpectedSentence() {
        return unexpected.stream().findFirst().map(element -> {
            Operation<SetInput, SetOutput> add = element.add;
            String why;
            if (add == null) {
                why = "which was never added";
            } else if (add.isOk() || add.isUnknown()) {
                why = "before its add began " + ReportPhrases.where(add);
            } else {
                why = "whose add failed " + ReportPhrases.where(add);
            }
            return "A read " + ReportPhrases.where(Objects.requireNonNull(element.firstPresent)) + " returned element "
                    + element.value + ", " + why + ".";
        });
    }

    private Optional<String> duplicatedSentence() {
        return duplicated.stream()
                .findFirst()
                .map(element -> "A read " + ReportPhrases.where(Objects.requireNonNull(element.duplicating))
                        + " returned element " + element.value + " " + element.copiesMax
                        + " times. This is allowed, because Maelstrom's checker does not detect duplicates either.");
    }
}
