package dev.gyre.core.json;

import dev.gyre.core.Internal;

/**
 * Internal. An optional encoding that the receiver of a message supports. Gyre's network host sets each feature as an
 * attribute of Jackson's writer, and Raft's serializers test for it with {@code provider.getAttribute(feature) !=
 * null}. Applications do not need this type.
 *
 * @hidden
 */
@Internal
public enum WireFeature {
    /** The message uses a binary format, and the receiver understands the packed encoding of Raft entries. */
    PACKED
}
