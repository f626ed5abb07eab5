package dev.gyre.core.loop;

/** Thrown when a second service of the same protocol is embedded in a node. */
public final class DuplicateProtocol extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    DuplicateProtocol(String message) {
        super(message);
    }
}
