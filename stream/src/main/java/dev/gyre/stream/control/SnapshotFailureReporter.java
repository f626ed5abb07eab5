package dev.gyre.stream.control;

import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** What whoever leads puts into the log about snapshots that come to nothing: each reason once, and when they work again. */
final class SnapshotFailureReporter {
    /** Names of objects and sizes are others each time: the same reason with other numbers is no news. */
    private static final Pattern NUMBERS = Pattern.compile("[0-9]+");

    /** Reasons that are remembered. A trouble has one or two; who meets so many has read enough. */
    private static final int REASONS_MAX = 32;

    private final TreeSet<String> told = new TreeSet<>();

    /** This node did not lead before, and its log may have nothing of it. */
    void forget() {
        told.clear();
    }

    /** What is to be told now, if it was not before. */
    Optional<String> news(ControlState state) {
        var trouble = state.snapshotTrouble();
        if (trouble.isEmpty()) {
            boolean isOver = !told.isEmpty();
            told.clear();
            return isOver
                    ? state.lastCommitted().map(last -> "snapshots work again: " + last.snapshot() + " is committed")
                    : Optional.empty();
        }
        var reason = NUMBERS.matcher(trouble.get().reason()).replaceAll("#");
        return told.size() < REASONS_MAX && told.add(reason)
                ? Optional.of(trouble.get().notice(state))
                : Optional.empty();
    }
}
