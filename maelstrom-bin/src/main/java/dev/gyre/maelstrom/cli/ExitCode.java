package dev.gyre.maelstrom.cli;

import dev.gyre.core.checker.Validity;

/** The exit codes, as in Maelstrom. */
final class ExitCode {
    /** The history is valid, or the command succeeded. */
    static final int VALID = 0;
    /** The history is invalid, or a node exited or wrote a line that is not a message. */
    static final int INVALID = 1;
    /** The checker could not decide whether the history is valid, or a process did not answer {@code init} in time. */
    static final int UNKNOWN = 2;
    /** The command line is invalid. */
    static final int USAGE = 254;
    /** The workbench itself failed. */
    static final int INTERNAL = 255;

    private ExitCode() {}

    static int of(Validity validity) {
        return switch (validity) {
            case VALID -> VALID;
            case UNKNOWN -> UNKNOWN;
            case INVALID -> INVALID;
        };
    }
}
