package dev.gyre.core.simulation;

import dev.gyre.core.explain.Blame;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The failure of a check of a {@link SimulatedHistory}. */
final class HistoryViolation extends AssertionError {
    private static final long serialVersionUID = 1;

    private final String kind;
    private final transient List<Blame> blamed;
    private final transient List<UnaryOperator<ScenarioScript>> guesses;

    HistoryViolation(
            String verdict,
            String kind,
            List<Blame> blamed,
            List<UnaryOperator<ScenarioScript>> guesses,
            @Nullable Throwable cause) {
        super(verdict, cause);
        this.kind = kind;
        this.blamed = blamed;
        this.guesses = guesses;
    }

    /** Returns a text that is equal for the same anomaly of the same check. */
    String kind() {
        return kind;
    }

    /** Returns the operations that the verdict names. */
    List<Blame> blamed() {
        return blamed;
    }

    /** Returns the changes of the script that are likely to keep this failure. */
    List<UnaryOperator<ScenarioScript>> guesses() {
        return guesses;
    }
}
