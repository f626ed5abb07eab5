package dev.gyre.core.codec;

/** Thrown by a host that is asked to send a message which the receiver would refuse for its size. Nothing was sent. */
public final class MessageTooLarge extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** Creates the exception for a message of a type that has {@code bytes} bytes when it is written. */
    public MessageTooLarge(String type, int bytes, int maxBytes) {
        super("a \"" + type + "\" message of " + bytes + " bytes is too large: a node can receive at most " + maxBytes
                + ". Send the data in several messages");
    }
}
