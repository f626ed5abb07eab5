package dev.gyre.stream.api;

import dev.gyre.core.Problem;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The result of comparing a job with a snapshot or a savepoint: what would become of the state of each source, sink and
 * stateful operator if the job started from it. {@link #toString} formats the report for people.
 *
 * @param findings one for each name that the job or the snapshot has, in alphabetical order. A different number of
 *     key groups is reported under the name {@code key groups}
 * @param notes remarks that concern the whole job, such as what could not be checked
 */
public record CompatibilityReport(List<Finding> findings, List<String> notes) {
    /** The outcome for the state that is stored under a name. */
    public enum Verdict {
        /** The state is restored as it is. */
        KEEP,
        /** The state is converted while it is restored, and nothing is lost. */
        MIGRATE,
        /** The job does not have the name, and its state, if any, is discarded. */
        DROP,
        /** The snapshot does not have the name, which therefore starts with an empty state. */
        NEW,
        /** The results would be wrong, so the job does not start. */
        REFUSE
    }

    /**
     * The verdict for one name.
     *
     * @param operator the name of a source, a sink or a stateful operator
     * @param explanation what has changed, with the old and the new value, and for a refusal what to do; empty if there
     *     is nothing to say. It is meant for people, and its wording may change between releases. If the finding has
     *     a {@linkplain #problem code}, that follows in brackets
     */
    public record Finding(String operator, Verdict verdict, String explanation) {
        /** The form of {@link Problem#toString}. A further component would break the record patterns of programs. */
        private static final Pattern CODED = Pattern.compile("(?s)(.*) \\[([a-z0-9-]+)]");

        /**
         * Returns a finding with the verdict {@link Verdict#REFUSE}.
         *
         * @since 0.4.0
         */
        public static Finding refusal(String operator, Problem problem) {
            return new Finding(operator, Verdict.REFUSE, problem.toString());
        }

        /**
         * Returns the explanation with its {@linkplain OperatorProblem code}, if the finding is a refusal or stored
         * state is discarded. A refusal with several causes has the code of the first.
         *
         * @since 0.4.0
         */
        public Optional<Problem> problem() {
            var parts = CODED.matcher(explanation);
            if ((verdict == Verdict.REFUSE || verdict == Verdict.DROP) && parts.matches()) {
                return Optional.of(new Problem(parts.group(2), parts.group(1)));
            }
            return verdict == Verdict.REFUSE ? Optional.of(Problem.unclassified(explanation)) : Optional.empty();
        }
    }

    /** Creates a report with copies of the lists. */
    public CompatibilityReport {
        findings = List.copyOf(findings);
        notes = List.copyOf(notes);
    }

    /** Returns whether nothing is refused. */
    public boolean isCompatible() {
        return refusals().isEmpty();
    }

    /** Returns the findings whose verdict is {@link Verdict#REFUSE}. */
    public List<Finding> refusals() {
        return findings.stream()
                .filter(finding -> finding.verdict == Verdict.REFUSE)
                .toList();
    }

    /** Returns the finding for a name, or an empty optional if neither the job nor the snapshot has that name. */
    public Optional<Finding> finding(String operator) {
        return findings.stream()
                .filter(finding -> finding.operator.equals(operator))
                .findFirst();
    }

    /** Returns the report as lines of text: the findings, the notes and a conclusion. The layout may change. */
    @Override
    public String toString() {
        var lines = findings.stream()
                .map(finding -> String.format(
                                Locale.ROOT,
                                "%-8s \"%s\" %s",
                                finding.verdict.name().toLowerCase(Locale.ROOT),
                                finding.operator,
                                finding.explanation)
                        .stripTrailing())
                .collect(Collectors.toList());
        notes.forEach(note -> lines.add("note     " + note));
        lines.add(isCompatible() ? "The job can start from this state." : "The job cannot start from this state.");
        return String.join("\n", lines);
    }
}
