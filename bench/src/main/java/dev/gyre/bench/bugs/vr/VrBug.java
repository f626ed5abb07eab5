package dev.gyre.bench.bugs.vr;

/** The bugs of {@link VrNode}. */
public enum VrBug {
    /**
     * A backup drops its uncommitted entries when it asks for the log of a new view, not when that arrives. The primary
     * fails in between, and the next view starts without an entry that was acknowledged.
     */
    TRUNCATION_BEFORE_TRANSFER,

    /**
     * A primary continues its view after a restart. It has lost an entry that it had sent but not synced, and is back
     * before the backups time out. It then puts another entry at the same position.
     */
    PRIMARY_RESUMES_VIEW,

    /**
     * A view is stored only once it has started. A backup offers its log to the new primary, restarts in the old view,
     * and helps the old primary to commit an entry that the new view lacks.
     */
    VIEW_CHANGE_FORGOTTEN,

    /**
     * A backup that joins a view asks only for the entries beyond its own log. A former primary keeps an entry that it
     * could not replicate, and executes it instead of the committed one.
     */
    UNCOMMITTED_TAIL_KEPT,

    /**
     * The primary counts its own copy of an entry before that is durable. It acknowledges the entry, loses power, and
     * forms the next view with the backups that never received it.
     */
    OWN_COPY_COUNTED_EARLY
}
