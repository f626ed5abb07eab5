package dev.gyre.maelstrom.report;

import java.util.Locale;

/**
 * One operation of a client as reports show it.
 *
 * @param process the logical process that invoked it, at least 0
 * @param f what kind of operation it is, such as {@code read}
 * @param input what was asked for, as people should read it; empty when there is nothing to say
 * @param invokedNanos when, in nanoseconds since the run began, at least 0
 * @param completedNanos when its outcome was known, in the same measure; not before the invocation
 * @param result what became of it
 */
public record OperationView(
        int process, String f, String input, long invokedNanos, long completedNanos, Result result) {
    /** The longest input or result in a tooltip: one picture has thousands of them. */
    private static final int DETAILS_MAX_CHARS = 600;

    /** Rejects times out of order. */
    public OperationView {
        if (invokedNanos < 0 || completedNanos < invokedNanos) {
            throw new IllegalArgumentException("operation " + f + " of process " + process + " is invoked at "
                    + invokedNanos + " ns and completes at " + completedNanos
                    + " ns; times start at 0 and a completion follows its invocation");
        }
    }

    /** How an operation can end. */
    public enum Kind {
        /** It was served. */
        OK,
        /** It surely did not happen. */
        FAILED,
        /** The outcome is unknown. */
        UNKNOWN;

        /** The kind's name in pictures. */
        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /**
     * What became of an operation.
     *
     * @param kind how it ended
     * @param text what was answered, or what the error says; empty when there is nothing to say
     */
    public record Result(Kind kind, String text) {}

    /** Time from invocation to completion, in nanoseconds. */
    long latencyNanos() {
        return completedNanos - invokedNanos;
    }

    Kind kind() {
        return result.kind();
    }

    /** The lines of the operation's tooltip. */
    String details() {
        String arrow = kind() == Kind.OK ? "→ " : kind().label() + ": ";
        return f + (input.isEmpty() ? "" : " " + TextSanitizer.cut(input, DETAILS_MAX_CHARS)) + "\n" + arrow
                + TextSanitizer.cut(result.text(), DETAILS_MAX_CHARS)
                + "\nprocess "
                + process + ", " + NumberFormats.seconds(invokedNanos, 4) + " to "
                + NumberFormats.seconds(completedNanos, 4)
                + " s, took " + NumberFormats.duration(latencyNanos());
    }
}
