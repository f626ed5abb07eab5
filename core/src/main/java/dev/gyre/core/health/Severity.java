package dev.gyre.core.health;

/** The consequence of a {@link Finding}, in ascending order. Each includes those before it. */
public enum Severity {
    /** The node serves, but needs an operator's attention. */
    WARNING,

    /** The node cannot serve. */
    NOT_READY,

    /** The node has been stuck for so long that it should be restarted. */
    NOT_LIVE;

    public boolean isAtLeast(Severity other) {
        return compareTo(other) >= 0;
    }
}
