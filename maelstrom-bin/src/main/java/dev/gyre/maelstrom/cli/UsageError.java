package dev.gyre.maelstrom.cli;

/** An invalid command line. The message is one line and says what to do instead. */
final class UsageError extends RuntimeException {
    private static final long serialVersionUID = 1L;

    UsageError(String problem) {
        super(problem, null, false, false);
    }
}
