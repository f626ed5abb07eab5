package dev.gyre.registry;

import dev.gyre.formats.mapping.DataType;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;

/** Derives an Avro schema from a Java type. A component that may be missing defaults to null, so adding one is a compatible change. */
final class AvroDerivation {
    /** The records and enums so far. A schema may define each name only once. */
    private final Map<Class<?>, Schema> named = new LinkedHashMap<>();

    Schema schemaOf(DataType type) {
        return switch (type) {
            case DataType.Single single -> single(single);
            case DataType.Choice choice ->
                named.computeIfAbsent(
                        choice.type(),
                        absent -> Schema.createEnum(
                                absent.getSimpleName(), null, absent.getPackageName(), choice.names()));
            case DataType.ListOf(var element) -> Schema.createArray(schemaOf(element));
            case DataType.MapOf(var value) -> Schema.createMap(schemaOf(value));
            case DataType.Struct struct -> record(struct);
        };
    }

    private Schema schemaOf(DataType.Slot slot) {
        var present = schemaOf(slot.type());
        return slot.isRequired() ? present : Schema.createUnion(Schema.create(Schema.Type.NULL), present);
    }

    private Schema record(DataType.Struct struct) {
        var type = struct.shape().type();
        var known = named.get(type);
        if (known != null) {
            return known;
        }
        var schema = Schema.createRecord(
                type.getSimpleName(),
                null,
                type.getPackageName(),
                false,
                struct.fields().stream().map(this::field).toList());
        named.put(type, schema);
        return schema;
    }

    private Schema.Field field(DataType.Field component) {
        var field = new Schema.Field(
                component.name(),
                schemaOf(component.slot()),
                null,
                component.slot().isRequired() ? null : Schema.Field.NULL_DEFAULT_VALUE);
        component.names().stream().skip(1).forEach(field::addAlias);
        return field;
    }

    private static Schema single(DataType.Single single) {
        return switch (single.kind()) {
            case BOOLEAN -> Schema.create(Schema.Type.BOOLEAN);
            case BYTE, SHORT, INT -> Schema.create(Schema.Type.INT);
            case LONG -> Schema.create(Schema.Type.LONG);
            case FLOAT -> Schema.create(Schema.Type.FLOAT);
            case DOUBLE -> Schema.create(Schema.Type.DOUBLE);
            case STRING -> Schema.create(Schema.Type.STRING);
            case BYTES -> Schema.create(Schema.Type.BYTES);
            case DECIMAL -> logical(LogicalTypes.decimal(single.precision(), single.scale()), Schema.Type.BYTES);
            case UUID -> logical(LogicalTypes.uuid(), Schema.Type.STRING);
            case DATE -> logical(LogicalTypes.date(), Schema.Type.INT);
            case TIME -> logical(LogicalTypes.timeMicros(), Schema.Type.LONG);
            case LOCAL_TIMESTAMP -> logical(LogicalTypes.localTimestampMicros(), Schema.Type.LONG);
            case INSTANT, OFFSET_TIMESTAMP -> logical(LogicalTypes.timestampMicros(), Schema.Type.LONG);
        };
    }

    private static Schema logical(LogicalType logical, Schema.Type type) {
        return logical.addToSchema(Schema.create(type));
    }
}
