package dev.gyre.raft.storage;

import java.io.IOException;
import java.io.OutputStream;

/** Writes a state, as a stream of any length. */
@FunctionalInterface
public interface SnapshotWriter {
    /**
     * Writes all of it. Hosts with threads call this on another one than the node's, while the node goes on: the state must not change meanwhile.
     *
     * @param out is buffered, and need not be closed
     */
    void write(OutputStream out) throws IOException;

    /** Writes a state that is an array already, and is not changed any more. */
    static SnapshotWriter of(byte[] state) {
        return new PreSerializedSnapshotState(state);
    }
}
