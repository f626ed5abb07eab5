package dev.gyre.stream.control;

import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** Decides what the leader logs about failing snapshots: each distinct reason once, and the recovery. */
final class SnapshotFailureReporter {
    /** Object names and sizes differ between attempts, so numbers are ignored when reasons are compared. */
    private static final Pattern NUMBERS = Pattern.compile("[0-9]+");

    /** The most reasons that are logged for one run of failures, which usually has only one or two. */
    private static final int REASONS_MAX = 32;

    private final TreeSet<String> logged = new TreeSet<>();

    /** Forgets what was logged, when leadership changes. */
    void forget() {
        logged.clear();
    }

    /** Returns a message that has not been logged yet, if there is one. */
    Optional<String> nextNotice(ControlState state) {
        var trouble = state.snapshotTrouble();
        if (trouble.isEmpty()) {
            boolean isOver = !logged.isEmpty();
            logged.clear();
            return isOver
                    ? state.lastCommitted().map(last -> "snapshots work again: " + last.snapshot() + " is committed")
                    : Optional.empty();
        }
        var reason = NUMBERS.matcher(trouble.get().reason()).replaceAll("#");
        return logged.size() < REASONS_MAX && logged.add(reason)
                ? Optional.of(JobProblem.SNAPSHOTS_FAILING
                        .problem(trouble.get().notice(state))
                        .toString())
                : Optional.empty();
    }
}
