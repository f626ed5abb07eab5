package dev.gyre.core.codec;

import dev.gyre.core.Principal;
import java.util.OptionalLong;

/** A message as a host hands it in: addressed, but its payload not yet taken for any record. */
public interface IncomingMessage {
    /** Returns whether an id has the form of a client's. */
    static boolean isClientId(String id) {
        return id.startsWith("c");
    }

    /** The sender. */
    String src();

    /** Returns who the sender is. Hosts without authentication go by its id: those of clients begin with {@code c}. */
    default Principal principal() {
        return isClientId(src()) ? Principal.Anonymous.TRUSTED : new Principal.Peer(src());
    }

    /** The receiver that the message names. */
    String dest();

    /** The name of the payload's type. */
    String type();

    /** The sender's number for the message. */
    OptionalLong msgId();

    /** The number of the request that the message answers. */
    OptionalLong inReplyTo();

    /** The error that the payload is, for a message of the type {@code error}. */
    ErrorBody error() throws MalformedPayload;

    /**
     * The payload as a record of a protocol.
     *
     * @throws MalformedPayload when it does not fit, or the protocol has no record of this type
     */
    <M> M payload(PayloadTypes<M> types) throws MalformedPayload;

    /** Where the message came in, for the log, such as {@code line 17}. */
    String where();
}
