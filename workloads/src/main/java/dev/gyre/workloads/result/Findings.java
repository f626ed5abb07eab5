package dev.gyre.workloads.result;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.harness.RecoveryCheck;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.List;

/** The reasons why a run or a sweep is not valid. Those that make it invalid come before those that leave it unknown. */
final class Findings {
    private static final List<ErrorCode> MISFITS = List.of(ErrorCode.NOT_SUPPORTED, ErrorCode.MALFORMED_REQUEST);
    private static final String NO_MAJORITY =
            "The faults never left a majority of the nodes running and connected for 3 s, so it is"
                    + " unknown whether the nodes could have served requests. Run again with another --seed or"
                    + " a longer --time-limit.";

    private final List<String> violations = new ArrayList<>();
    private final List<String> doubts = new ArrayList<>();

    /** Adds sentences that explain an invalid or unknown verdict. */
    void add(Validity validity, List<String> sentences) {
        (validity == Validity.INVALID ? violations : doubts).addAll(sentences);
    }

    /** Adds the functions that never succeeded. The nodes are not to blame if they never had a majority. */
    void addNeverServed(List<String> functions, boolean hadMajority) {
        if (!hadMajority && !functions.isEmpty()) {
            doubts.addFirst(NO_MAJORITY);
        }
        add(
                hadMajority ? Validity.INVALID : Validity.UNKNOWN,
                functions.stream().map(Findings::neverServed).toList());
    }

    /** Adds nodes that did not serve again at the end of the run, or that never understood the workload. */
    void addStall(RecoveryCheck.Violation stall, List<? extends Operation<?, ?>> history) {
        if (history.stream().noneMatch(Operation::isOk)) {
            for (var operation : history) {
                if (operation.outcome() instanceof Outcome.Failed<?>(var error) && MISFITS.contains(error.code())) {
                    violations.add("The nodes do not understand the requests of this workload: " + error.getMessage()
                            + ". Choose the workload that they implement, or correct their messages.");
                    return;
                }
            }
        }
        violations.add(stall.description());
        if (stall.kind().equals(RecoveryCheck.FALSELY_READY)) {
            return;
        }
        violations.add(
                "Maelstrom does not check this. If the nodes need longer, raise --recovery-limit; if some are not"
                        + " meant to serve, set it to 0.");
    }

    /** Adds a doubt for each requested fault that never occurred, so that it was not tested. */
    void addNeverInjected(List<String> faults) {
        for (var fault : faults) {
            doubts.add(
                    "The fault " + fault + " was requested, but never injected. Check that it applies to these nodes,"
                            + " or raise --time-limit or lower --nemesis-interval.");
        }
    }

    /** Adds a doubt if members were to be removed but none ever was, so that the membership was not tested. */
    void addRemovals(long requested, long committed) {
        if (requested > 0 && committed == 0) {
            doubts.add(
                    "No change of membership was committed, because the nodes refused each removal until its fault ended.");
        }
    }

    static String neverServed(String function) {
        return "No " + function + " operation succeeded.";
    }

    Validity validity() {
        if (!violations.isEmpty()) {
            return Validity.INVALID;
        }
        return doubts.isEmpty() ? Validity.VALID : Validity.UNKNOWN;
    }

    List<String> sentences() {
        var sentences = new ArrayList<>(violations);
        sentences.addAll(doubts);
        return sentences;
    }
}
