package dev.gyre.core;

import java.util.Locale;

/**
 * The effect of a {@link Problem} on a program's results. A problem that is {@link #WRONG} stops the program, unless its
 * {@link ResultPolicy} accepts the code, and stays in the status until it is acknowledged.
 *
 * @see Problem#resultImpact
 * @since 0.5.0
 */
public enum ResultImpact {
    /** The results are right, although they may be delayed or unavailable. */
    NONE,

    /** Records were dropped, repeated or reordered in a way that the program has asked for by name. */
    AS_CONFIGURED,

    /** The results are wrong or incomplete, or would become so unnoticed. This stops a program unless it accepts the code. */
    WRONG;

    /** Returns the impact of the problems that have a code. */
    public static ResultImpact of(ProblemCode code) {
        return ofId(code.id());
    }

    /** The codes of all modules are listed here, because a problem that comes from another process has only the id of its code. */
    static ResultImpact ofId(String code) {
        return switch (code) {
            case "commit-marks-missing",
                    "committed-entries-lost",
                    "entry-field-ignored",
                    "future-records-dropped",
                    "input-file-duplicated",
                    "input-file-replaced",
                    "input-file-truncated",
                    "input-files-unread",
                    "machine-calls-dropped",
                    "most-records-failing",
                    "order-column-null",
                    "partitions-already-ended",
                    "records-in-doubt",
                    "replies-changed",
                    "replies-unconfirmed",
                    "reply-field-ignored",
                    "rotated-file-lost",
                    "rotated-file-skipped",
                    "rotated-files-gap",
                    "row-changes-key",
                    "rows-behind-position",
                    "sequence-cached",
                    "slot-already-existed",
                    "snapshots-not-resumed",
                    "state-diverged",
                    "state-modified-in-place",
                    "state-origin-unknown",
                    "table-refilled",
                    "timestamp-outlier",
                    "timestamp-unit-suspect",
                    "tombstone-skipped",
                    "tombstones-expired",
                    "unexpected-late-records",
                    "unknown-row-changed",
                    "window-counts-updates",
                    "windows-reopened" -> WRONG;
            case "failed-records-diverted",
                    "failed-records-skipped",
                    "late-broadcast-records",
                    "late-records-dropped",
                    "late-records-processed",
                    "lost-lines-skipped",
                    "offset-reset",
                    "prepared-output-dropped",
                    "records-overtaken",
                    "refused-records-diverted",
                    "refused-records-skipped",
                    "state-dropped" -> AS_CONFIGURED;
            default -> NONE;
        };
    }

    /** Returns whether this is {@link #WRONG}. */
    public boolean needsAcknowledgement() {
        return this == WRONG;
    }

    /** Returns the form of this impact in statuses and metrics, such as {@code as-configured}. */
    public String id() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
