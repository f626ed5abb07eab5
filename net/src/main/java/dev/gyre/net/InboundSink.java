package dev.gyre.net;

import dev.gyre.core.codec.PayloadTypes;
import org.jspecify.annotations.Nullable;

/** Where messages for the node go. For any thread; nothing here blocks. */
interface InboundSink {
    /** Adds a message; says whether there was room for it, and the node takes any more. */
    boolean offer(InboundMessage arrival);

    /** Returns the reason to give a client whose request {@link #offer} has not taken. */
    String refusal(String node);

    /** Takes nothing more from now on. */
    void close();

    /** The protocol that messages of a type belong to, once the node knows. */
    @Nullable PayloadTypes<?> protocolOf(String type);
}
