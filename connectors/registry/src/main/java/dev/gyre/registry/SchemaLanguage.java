package dev.gyre.registry;

import dev.gyre.formats.mapping.DataType;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;

/** A language of schemas, and the encoding of values. Its methods throw a {@link SchemaMismatch} for a schema that cannot be used. */
interface SchemaLanguage {
    /** Returns the registry's name of this language. */
    String name();

    /** Returns the text of a schema for a type, unless this language needs more than a type says. */
    Optional<String> derive(DataType type);

    /**
     * Returns a function from the bytes after the schema's id to a value of {@code type}, for one thread. It throws a
     * {@link SchemaMismatch} if the bytes select a part of the schema that does not fit, and other exceptions if they are malformed.
     */
    Decoder decoder(RegisteredSchema schema, DataType type);

    /** Returns a function that appends the bytes of a value of {@code type}, for one thread. */
    Encoder encoder(RegisteredSchema schema, DataType type);

    /** A function from bytes to a value. */
    @FunctionalInterface
    interface Decoder {
        Object decode(byte[] bytes, int offset) throws IOException;
    }

    /** A function from a value to bytes. */
    @FunctionalInterface
    interface Encoder {
        void encode(Object value, OutputStream out) throws IOException;
    }
}
