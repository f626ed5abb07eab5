package dev.gyre.maelstrom.store;

/** A file of a run, or a history, is missing or invalid; the message is a line that names it and what to do. */
public final class UnreadableFile extends Exception {
    private static final long serialVersionUID = 1L;

    /** An error with a message that names the file. */
    public UnreadableFile(String problem) {
        super(problem);
    }
}
