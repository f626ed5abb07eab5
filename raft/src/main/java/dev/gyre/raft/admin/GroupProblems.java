package dev.gyre.raft.admin;

import dev.gyre.core.Problem;
import dev.gyre.core.health.Finding;
import dev.gyre.core.health.Severity;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** The problems of many groups as one list. */
public final class GroupProblems {
    private GroupProblems() {}

    /** Returns the problems with the names of their groups in front. A code that many groups share appears once. */
    public static List<Problem> merge(SortedMap<String, List<Problem>> byGroup) {
        var findings = new ArrayList<Finding>();
        byGroup.forEach((name, problems) ->
                problems.forEach(problem -> findings.add(new Finding("group " + name, Severity.WARNING, problem))));
        return Finding.summarize(findings);
    }
}
