package dev.gyre.maelstrom.workload;

/** A reply of the wrong shape: the effect of the operation is unknown. Also used for invalid lines of a stored history. */
public final class MalformedReply extends Exception {
    private static final long serialVersionUID = 1L;

    /**
     * A reply's fault.
     *
     * @param problem what is wrong with it, and what it should look like
     */
    public MalformedReply(String problem) {
        super(problem, null, false, false);
    }

    /** The problem with the reply. */
    public String problem() {
        return String.valueOf(getMessage());
    }
}
