package dev.gyre.replica.wire;

/**
 * The formats of a group's entries, stored states and rules.
 *
 * <p>A group keeps to the format of its oldest member. Its leader asks every member for the newest format that it reads.
 * Once all have reported a newer one, the leader commits an entry that switches the group to it for good.
 */
public final class Format {
    /** The format of release 0.3.0, which a member that reports none is assumed to read. */
    public static final int BASE = 17;

    /** The format of this release. */
    public static final int CURRENT = 18;

    private Format() {}
}
