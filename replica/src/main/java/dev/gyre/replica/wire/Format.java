package dev.gyre.replica.wire;

/**
 * The formats of a group's entries, stored states and rules.
 *
 * <p>A leader first commits an entry that switches the group to the {@link #SERVED} format, and switches to the current one once all
 * members have reported that they read it. The earlier formats are the rules for the stored entries that precede a switch.
 */
public final class Format {
    /** The format of a log before its first switch. */
    public static final int BASE = 17;

    /** The format that adds turns and the owners of sessions. */
    public static final int TURNS = 18;

    /** The format from which replies, events and the commands of timers come back equal, or are refused. */
    public static final int EXACT_VALUES = 19;

    /** The format from which those values also keep their classes and comparators, and those of custom codecs are compared. */
    public static final int EXACT_CLASSES = 20;

    /** The format from which only a session that nobody relies on is evicted, and a shorter timeout spares the open ones. */
    public static final int GUARANTEED_SESSIONS = 20;

    /** The format from which the refusal of a command can postpone those that follow it in the log, and which has trials. */
    public static final int POSTPONING_REFUSALS = 20;

    /** The oldest format in which a leader serves, which is that of the previous release. */
    public static final int SERVED = EXACT_VALUES;

    /** The format of this release. */
    public static final int CURRENT = EXACT_CLASSES;

    private Format() {}
}
