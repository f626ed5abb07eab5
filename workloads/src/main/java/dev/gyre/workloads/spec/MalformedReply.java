package dev.gyre.workloads.spec;

/** A reply of the wrong shape: the effect of the operation is unknown. Also used for invalid lines of a stored history. */
public final class MalformedReply extends Exception {
    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception.
     *
     * @param problem what is wrong with the reply, and what was expected
     */
    public MalformedReply(String problem) {
        super(problem, null, false, false);
    }

    /** Returns the description of the problem. */
    public String problem() {
        return String.valueOf(getMessage());
    }
}
