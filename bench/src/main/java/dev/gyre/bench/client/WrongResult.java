package dev.gyre.bench.client;

/** An exception for a cluster whose state is not the result of the writes that it has acknowledged. */
public final class WrongResult extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** Creates an exception that describes the difference. */
    public WrongResult(String message) {
        super(message);
    }
}
