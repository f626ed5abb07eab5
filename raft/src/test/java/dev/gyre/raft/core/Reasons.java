package dev.gyre.raft.core;

/** The texts of the core's refusals, for tests of other packages, which see them in events without a code. */
public final class Reasons {
    public static final String HANDING_OVER = Leader.HANDING_OVER;

    private Reasons() {}
}
