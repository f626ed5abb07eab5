package dev.gyre.registry;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.gyre.formats.mapping.Decimals;
import dev.gyre.formats.mapping.Layout;
import dev.gyre.formats.mapping.Scalar;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Describes a Protobuf message as a {@link Layout}. A field without presence reads as its zero value if it is not set. */
final class ProtobufLayout {
    private static final String TIMESTAMP = "google.protobuf.Timestamp";
    private static final String WRAPPERS = "google/protobuf/wrappers.proto";
    private static final int UNSIGNED_LONG_DIGITS = 20;

    private ProtobufLayout() {}

    static Layout of(Descriptor message) {
        if (message.isPlaceholder()) {
            return new Layout.Unsupported("a type from an import that the registry does not have");
        }
        var fields = message.getFields();
        if (message.getFullName().equals(TIMESTAMP)) {
            return new Layout.Single(
                    Scalar.INSTANT,
                    value -> Instant.ofEpochSecond(
                            (Long) get(value, fields.get(0)), (Integer) get(value, fields.get(1))),
                    value -> timestamp(message, (Instant) value));
        }
        if (message.getFile().getName().equals(WRAPPERS) && single(fields.getFirst()) instanceof Layout.Single inner) {
            return new Layout.Single(
                    inner.kind(),
                    value -> inner.decode().apply(get(value, fields.getFirst())),
                    value -> create(
                            message,
                            Arrays.<@Nullable Object>asList(inner.encode().apply(value))));
        }
        return new Layout.Struct(
                () -> fields.stream().map(ProtobufLayout::field).toList(), values -> create(message, values));
    }

    private static Object timestamp(Descriptor type, Instant time) {
        return create(type, Arrays.<@Nullable Object>asList(time.getEpochSecond(), time.getNano()));
    }

    private static Object get(Object message, FieldDescriptor field) {
        return ((Message) message).getField(field);
    }

    private static Object create(Descriptor type, List<@Nullable Object> values) {
        var message = DynamicMessage.newBuilder(type);
        for (var field : type.getFields()) {
            var value = values.get(field.getIndex());
            var oneOf = field.getRealContainingOneof();
            if (value != null && oneOf != null && message.hasOneof(oneOf)) {
                throw new IllegalArgumentException("only one field of " + oneOf.getFullName() + " may have a value");
            } else if (value != null) {
                message.setField(field, value);
            }
        }
        return message.build();
    }

    private static Layout.Field field(FieldDescriptor field) {
        Layout layout;
        if (field.isMapField()) {
            layout = map(field.getMessageType());
        } else if (field.isRepeated()) {
            layout = new Layout.ListOf(single(field), value -> (List<?>) value, elements -> elements);
        } else {
            layout = single(field);
        }
        return new Layout.Field(
                field.getName(),
                field.isRequired() ? layout : new Layout.OrNull(layout),
                Optional.empty(),
                message -> field.hasPresence() && !((Message) message).hasField(field) ? null : get(message, field));
    }

    private static Layout map(Descriptor entry) {
        var key = entry.getFields().get(0);
        var value = entry.getFields().get(1);
        if (key.getType() != FieldDescriptor.Type.STRING) {
            return new Layout.Unsupported("a map with other keys than strings");
        }
        return new Layout.MapOf(
                single(value),
                entries -> {
                    var map = new LinkedHashMap<Object, Object>();
                    ((List<?>) entries).forEach(one -> map.put(get(one, key), get(one, value)));
                    return map;
                },
                map -> {
                    var entries = new ArrayList<Object>();
                    map.forEach((name, content) ->
                            entries.add(create(entry, Arrays.<@Nullable Object>asList(name, content))));
                    return entries;
                });
    }

    private static Layout single(FieldDescriptor field) {
        return switch (field.getType()) {
            case BOOL -> new Layout.Single(Scalar.BOOLEAN);
            case INT32, SINT32, SFIXED32 -> new Layout.Single(Scalar.INT);
            case INT64, SINT64, SFIXED64 -> new Layout.Single(Scalar.LONG);
            case UINT32, FIXED32 ->
                new Layout.Single(
                        Scalar.LONG,
                        value -> Integer.toUnsignedLong((Integer) value),
                        value -> Integer.parseUnsignedInt(value.toString()));
            case UINT64, FIXED64 ->
                new Layout.Single(
                        Scalar.DECIMAL,
                        value -> new BigDecimal(Long.toUnsignedString((Long) value)),
                        value -> Long.parseUnsignedLong(Decimals.fit((BigDecimal) value, UNSIGNED_LONG_DIGITS, 0)
                                .toPlainString()));
            case FLOAT -> new Layout.Single(Scalar.FLOAT);
            case DOUBLE -> new Layout.Single(Scalar.DOUBLE);
            case STRING -> new Layout.Single(Scalar.STRING);
            case BYTES ->
                new Layout.Single(
                        Scalar.BYTES,
                        value -> ((ByteString) value).toByteArray(),
                        value -> ByteString.copyFrom((byte[]) value));
            case ENUM ->
                new Layout.Choice(
                        field.getEnumType().getValues().stream()
                                .map(EnumValueDescriptor::getName)
                                .toList(),
                        value -> ((EnumValueDescriptor) value).getName(),
                        field.getEnumType()::findValueByName);
            case MESSAGE, GROUP -> of(field.getMessageType());
        };
    }
}
