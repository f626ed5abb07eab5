package dev.gyre.core.json;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a state would not be the same after it was written and read back. The message gives the path to the first
 * such value and the reason. Whatever the snapshot was meant to replace, such as a log, must be kept.
 */
public final class UnrestorableStateException extends Exception {
    private static final long serialVersionUID = 1L;

    UnrestorableStateException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
