package dev.gyre.core.checker.elle.graph;

/** Why one transaction comes before another (Adya, "Weak Consistency", §3; the last two are Elle's). */
public enum Relation {
    /** The later one overwrote what the earlier one wrote. */
    WW,
    /** The later one read what the earlier one wrote. */
    WR,
    /** The earlier one read what the later one overwrote. */
    RW,
    /** The same process finished the earlier one, then invoked the later one. */
    PROCESS,
    /** The earlier one had finished before the later one was invoked. */
    REALTIME;

    private static final Relation[] ALL = values();

    /** This relation as a set of one: a power of two. */
    int bit() {
        return 1 << index();
    }

    /** A number for this relation, from 0 without gaps. */
    @SuppressWarnings("EnumOrdinal") // never stored beyond one check
    int index() {
        return ordinal();
    }

    /** Whether it says when transactions were, not what they did. */
    boolean isOrder() {
        return this == PROCESS || this == REALTIME;
    }

    /** The relation of an {@link #index}. */
    static Relation of(int index) {
        return ALL[index];
    }
}
