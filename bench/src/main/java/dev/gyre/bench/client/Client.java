package dev.gyre.bench.client;

import java.io.IOException;
import java.time.Duration;
import java.util.OptionalInt;

/** A connection to the servers of a {@link Contender}. */
public interface Client extends Writer, AutoCloseable {
    /** The timeout of a request. It is long enough that a stall shows as latency, and not as a failure. */
    Duration TIMEOUT = Duration.ofSeconds(30);

    /** Returns the index of the server that is the leader, or nothing during an election. */
    OptionalInt leader() throws IOException, InterruptedException;

    /** Sends later writes to the given server, unless this client chooses by itself. No write may be open. */
    default void prefer(int server) throws IOException, InterruptedException {}

    /** Fills the state of a new cluster, if the contender starts with one. No write may be open. */
    default void fill() throws IOException, InterruptedException {}

    /** Gives later requests another shape. No write may be open. */
    default void select(Shape shape) throws IOException, InterruptedException {
        if (shape != Shape.ONE_CLIENT) {
            throw new UnsupportedOperationException("this client cannot send " + shape);
        }
    }

    /** Returns the progress of the servers. It is called on a thread of its own, during a load. */
    default Progress progress() throws IOException, InterruptedException {
        throw new UnsupportedOperationException("this client does not report snapshots");
    }

    /** Connects again after a restart of all servers, unless this client does so promptly by itself. */
    default void reconnect() {}

    /**
     * Checks that the state of the cluster is the result of the writes.
     *
     * @param acknowledged the number of writes that must have had an effect
     * @param sent the number of writes that may have had an effect
     * @throws WrongResult if it is not
     */
    void verify(long acknowledged, long sent) throws IOException, InterruptedException;

    @Override
    void close() throws IOException;
}
