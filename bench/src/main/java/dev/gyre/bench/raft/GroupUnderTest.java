package dev.gyre.bench.raft;

import java.io.IOException;
import java.util.List;

/** A running Raft group of three replicas, numbered from 0. */
public interface GroupUnderTest extends AutoCloseable {
    /** How many replicas a group has. */
    int REPLICAS = 3;

    /**
     * Proposes an operation to the present leader; one thread at a time calls this.
     *
     * @param value the operation; the caller does not touch it again
     */
    void submit(byte[] value, Completion completion);

    /** Returns a digest of the operations that each replica has applied. */
    List<AppliedDigest> applied();

    /** The number of the replica that leads, or -1. */
    int leader();

    @Override
    void close() throws IOException;
}
