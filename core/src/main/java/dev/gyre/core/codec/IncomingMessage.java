package dev.gyre.core.codec;

import dev.gyre.core.Principal;
import java.util.OptionalLong;

/**
 * A message as a host passes it to the event loop. Its envelope is known, while its payload is bound to a record on
 * demand.
 */
public interface IncomingMessage {
    /** Returns whether an id has the form of a client's. It may also be that of a node, unless it is {@linkplain #isReservedId reserved}. */
    static boolean isClientId(String id) {
        return id.startsWith("c");
    }

    /**
     * Returns whether an id is one that hosts give to clients, and that a node therefore cannot have: {@code c} with only digits after
     * it, or a connection between roles.
     */
    static boolean isReservedId(String id) {
        if (!isClientId(id)) {
            return false;
        }
        int end = 1;
        while (end < id.length() && Character.isDigit(id.charAt(end))) {
            end++;
        }
        return end == id.length() || id.charAt(end) == '/';
    }

    /** Returns the id of the sender. */
    String src();

    /**
     * Returns the identity of the sender. By default it is derived from the id, and ids that start with {@code c} are
     * trusted clients.
     */
    default Principal principal() {
        return isClientId(src()) ? Principal.Anonymous.TRUSTED : new Principal.Peer(src());
    }

    /** Returns the id of the intended receiver. */
    String dest();

    /** Returns the wire name of the payload. */
    String type();

    /** Returns the sender's id for this message, if it expects a reply. */
    OptionalLong msgId();

    /** Returns the id of the request that this message answers, if it is a reply. */
    OptionalLong inReplyTo();

    /** Returns the payload of a message whose type is {@code error}. */
    ErrorBody error() throws MalformedPayload;

    /**
     * Returns the payload as a record of the given protocol.
     *
     * @throws MalformedPayload if the protocol has no record of this type, or the body does not match the record
     */
    <M> M payload(PayloadTypes<M> types) throws MalformedPayload;

    /** Returns the origin of this message for logs, such as {@code line 17}. */
    String where();
}
