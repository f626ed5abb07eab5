package dev.gyre.core.health;

import dev.gyre.core.Problem;
import dev.gyre.core.log.LogText;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * A problem of a node, with its place and its consequence.
 *
 * @param component the part of the node that has it, such as {@code disk}
 */
public record Finding(String component, Severity severity, Problem problem) {
    /** The number of components that a summary names. */
    private static final int MAX_NAMED = 3;

    /** Makes the texts safe to show. A component may be named by a client, as a group is. */
    public Finding {
        component = LogText.line(component);
        problem = LogText.problem(problem);
    }

    /** Returns the {@linkplain #qualified qualified} problems, with a single one for a code that many components share. */
    public static List<Problem> summarize(List<Finding> findings) {
        var byCode = new LinkedHashMap<String, List<Finding>>();
        findings.forEach(finding -> byCode.computeIfAbsent(finding.code(), code -> new ArrayList<>())
                .add(finding));
        var problems = new ArrayList<Problem>();
        byCode.forEach((code, alike) -> {
            var components = alike.stream().map(Finding::component).distinct().toList();
            if (components.size() <= MAX_NAMED || code.equals(Problem.UNCLASSIFIED)) {
                alike.forEach(finding -> problems.add(finding.qualified()));
            } else {
                problems.add(alike.getFirst()
                        .problem
                        .prefixed(String.join(", ", components.subList(0, MAX_NAMED)) + " and "
                                + (components.size() - MAX_NAMED) + " more. The first: "));
            }
        });
        return List.copyOf(problems);
    }

    public String code() {
        return problem.code();
    }

    public String text() {
        return problem.text();
    }

    /** Returns the problem with the component in front of its text. */
    public Problem qualified() {
        return problem.prefixed(component + ": ");
    }

    @Override
    public String toString() {
        return qualified().toString();
    }
}
