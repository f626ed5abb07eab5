package dev.gyre.workloads.edn;

/** A text is not valid EDN, or exceeds a limit. The message has the problem and its position. */
public final class EdnException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int line;
    private final int column;

    /** Creates an exception for a line and a column, both counted from 1. */
    public EdnException(String problem, int line, int column) {
        super(line + ":" + column + ": " + problem);
        this.line = line;
        this.column = column;
    }

    /** Returns the line, counted from 1. */
    public int line() {
        return line;
    }

    /** Returns the column in characters, counted from 1. */
    public int column() {
        return column;
    }
}
