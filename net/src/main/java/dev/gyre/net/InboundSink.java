package dev.gyre.net;

import dev.gyre.core.codec.PayloadTypes;
import org.jspecify.annotations.Nullable;

/** Where messages for the node go. For any thread; nothing here blocks. */
interface InboundSink {
    /** Adds a message; says whether there was room for it, and the node takes any more. */
    boolean offer(InboundMessage arrival);

    /** What a client is told whose request {@link #offer} has not taken. */
    static String refusal(String node) {
        return node + " has more to do than it can take, or ends";
    }

    /** Takes nothing more from now on. */
    void close();

    /** The protocol that messages of a type belong to, once the node knows. */
    @Nullable PayloadTypes<?> protocolOf(String type);
}
