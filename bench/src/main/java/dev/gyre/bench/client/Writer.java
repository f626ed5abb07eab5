package dev.gyre.bench.client;

import java.util.concurrent.locks.LockSupport;

/** The part of a {@link Client} that a {@link LoadDriver} uses. */
public interface Writer {
    /** The receiver of the outcome of one write. It may be called on any thread, and may start another write. */
    interface Completion {
        /** Reports that the cluster has acknowledged the write. */
        void acknowledged();

        /** Reports that the write has failed, or that its outcome is unknown. */
        void failed(String reason);
    }

    /**
     * Starts to write the {@link Payload} of a number, without waiting for the outcome. It is called on the driver's
     * thread or from a {@link Completion}.
     */
    void write(long number, Completion completion);

    /** Lends the driver's thread to the client for at most the given time, for I/O that it has no thread for. */
    default void idle(long nanos) {
        LockSupport.parkNanos(nanos);
    }
}
