package dev.gyre.core.codec;

/** Thrown when an input line is not a message. It has no stack trace, because the fault is the sender's. */
public final class MalformedLine extends Exception {
    private static final long serialVersionUID = 1L;

    private final String reason;

    /** Creates an exception that describes the problem with the line. */
    public MalformedLine(String message) {
        this(message, "");
    }

    private MalformedLine(String reason, String place) {
        super(reason + place, null, false, false);
        this.reason = reason;
    }

    /** Returns a copy that also names the column of the problem, starting at 1. */
    MalformedLine at(int column) {
        return new MalformedLine(reason, " (at column " + column + ")");
    }

    /** Returns a copy that names no column, for a line that differs from what its sender wrote. */
    public MalformedLine withoutColumn() {
        return new MalformedLine(reason);
    }
}
