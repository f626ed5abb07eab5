package dev.gyre.maelstrom.mutants;

import dev.gyre.core.search.Program;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.shrink.FailureSignature;
import java.util.regex.Pattern;

/**
 * A node with one deliberate bug.
 *
 * @param workload the workload to run, under the faults that its correct node tolerates
 * @param name a short description of the bug
 * @param program the program that runs the node
 * @param isRare whether the bug shows so rarely that a search need not find it; this is reported as a limit of the
 *     simulation
 * @param anomaly the pattern that the failure's signature must match; a failure for any other reason does not count
 */
record Mutant(String workload, String name, Program<?, ?> program, boolean isRare, Pattern anomaly) {
    static Mutant of(String workload, String name, String anomaly, Program<?, ?> program) {
        return new Mutant(workload, name, program, false, Pattern.compile(anomaly));
    }

    /** Returns whether a run has failed by this mutant's anomaly. */
    boolean isExposedBy(Results results) {
        return FailureSignature.of(results)
                .filter(signature -> anomaly.matcher(signature.text()).find())
                .isPresent();
    }

    /** Returns a copy of this mutant that is marked as rare. */
    Mutant rare() {
        return new Mutant(workload, name, program, true, anomaly);
    }

    @Override
    public String toString() {
        return workload + ": " + name;
    }
}
