package dev.gyre.core.codec;

import java.io.DataOutput;
import java.io.IOException;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.nio.ByteBuffer;

/**
 * A hand-written binary encoding of a frequent message, which Gyre's network host uses instead of Jackson if
 * the receiver supports it. It saves time for each message, and spares a new process the compilation of Jackson's code.
 *
 * <p>The encoding has no field names and no version. It belongs to a version of the protocol between nodes and, if
 * it {@linkplain #isForClients is for clients}, to a version of the client frames, and changes only with those.
 * A form for nodes alone may also grow at its end, because their readers ignore trailing bytes. Applications must therefore not use this type. Implementations are stateless.
 *
 * @param <T> the record of the message
 */
public interface CompactForm<T> {
    /** Names the compact form of a record. The class needs a constructor without parameters. */
    @Retention(RetentionPolicy.RUNTIME)
    @Target(ElementType.TYPE)
    @interface Of {
        /** Returns the class of the form. */
        Class<? extends CompactForm<?>> value();
    }

    /** Returns whether this form can represent a message. Any other is sent in the general encoding. */
    default boolean fits(T message) {
        return true;
    }

    /**
     * Returns whether this form is also used between {@code NetClient} and a node. Its messages must then be immutable,
     * because they are encoded anew for each attempt. Its {@link #read} receives untrusted bytes, in a buffer that may
     * have no array: it must check each length before it allocates memory, and must consume the whole message.
     *
     * @since 0.3.0
     */
    default boolean isForClients() {
        return false;
    }

    /** Writes a message that {@linkplain #fits fits}. */
    void write(T message, DataOutput out) throws IOException;

    /**
     * Reads a message, which must not refer to the buffer afterwards.
     *
     * @throws RuntimeException if the bytes are not a message of this form
     */
    T read(ByteBuffer in);
}
