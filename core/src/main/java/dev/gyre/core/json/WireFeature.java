package dev.gyre.core.json;

/**
 * What the receiver of a message supports. A host sets each feature as an attribute of Jackson's writer, where a custom
 * serializer finds it with {@code provider.getAttribute(feature) != null}.
 */
public enum WireFeature {
    /** Bytes travel as bytes, no person reads the message, and the receiver knows the packed form of Raft's entries. */
    PACKED
}
