package dev.gyre.registry;

import dev.gyre.formats.mapping.DataType;
import dev.gyre.formats.mapping.SchemaMismatch;

/** A Java type, the language of its schemas, and the registry that has them. */
record Binding<T>(RegistryClient registry, SchemaLanguage language, Class<T> type, DataType dataType) {
    /** The first byte in Confluent's wire format. The id of the schema follows in four bytes, and then the value. */
    static final byte MAGIC = 0;

    static final int HEADER_BYTES = 1 + Integer.BYTES;

    /** Returns a schema, or throws a {@link SchemaMismatch} if it is in another language. */
    RegisteredSchema check(RegisteredSchema schema) {
        if (!schema.language().equals(language.name())) {
            var remedy = switch (schema.language()) {
                case "AVRO" -> ". For such a topic, use avro(…)";
                case "PROTOBUF" -> ". For such a topic, use protobuf(…)";
                default -> "";
            };
            throw new SchemaMismatch(
                    "it is a schema of " + schema.language() + ", and not of " + language.name() + remedy);
        }
        return schema;
    }
}
