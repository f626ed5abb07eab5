package dev.gyre.core.codec;

import dev.gyre.core.NodeProblem;

/** Thrown instead of decoding stored data that would lose a value, because a field seems to have been renamed. */
public final class RenamedField extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message is the description and the code {@link NodeProblem#FIELD_RENAMED}. */
    public RenamedField(String description) {
        super(NodeProblem.FIELD_RENAMED.problem(description).toString());
    }
}
