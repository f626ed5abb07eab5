package dev.gyre.core.simulation;

import dev.gyre.core.explain.Blame;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The failure of a check of a {@link SimulatedHistory}. */
final class HistoryViolation extends AssertionError {
    private static final long serialVersionUID = 1;

    private final String kind;
    private final transient List<Blame> blamed;

    HistoryViolation(String verdict, String kind, List<Blame> blamed, @Nullable Throwable cause) {
        super(verdict, cause);
        this.kind = kind;
        this.blamed = blamed;
    }

    /** Returns a text that is equal for the same anomaly of the same check. */
    String kind() {
        return kind;
    }

    /** Returns the operations that the verdict names. */
    List<Blame> blamed() {
        return blamed;
    }
}
