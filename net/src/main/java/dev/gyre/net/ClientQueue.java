package dev.gyre.net;

/** The queue of messages to one client. */
abstract class ClientQueue extends SendQueue {
    /** Two of the longest lines: a client that is further behind does not read. */
    static final long MAX_WAITING_BYTES = 2L * ClientLineHandler.MAX_BYTES;

    ClientQueue() {
        super(MAX_WAITING_BYTES);
    }

    /** Returns the length of the longest message that the client can receive, without its line break. */
    abstract long maxMessageBytes();

    /** Appends a line to the batch, on the node's thread; {@link #written} has to follow. */
    void append(byte[] line, boolean hasInReplyTo) {
        batch().writeBytes(line);
    }
}
