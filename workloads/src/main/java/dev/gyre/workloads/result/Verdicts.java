package dev.gyre.workloads.result;

import dev.gyre.core.checker.Validity;

/** Converts verdicts to the values used in result maps. */
public final class Verdicts {
    private Verdicts() {}

    /** Returns {@code true}, {@code false} or {@code "unknown"}. */
    public static Object value(Validity validity) {
        return switch (validity) {
            case VALID -> true;
            case UNKNOWN -> "unknown";
            case INVALID -> false;
        };
    }
}
