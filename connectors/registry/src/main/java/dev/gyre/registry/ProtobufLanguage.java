package dev.gyre.registry;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import dev.gyre.formats.mapping.DataType;
import dev.gyre.formats.mapping.Mapping;
import dev.gyre.formats.mapping.SchemaMismatch;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Protobuf's encoding, through the dynamic messages of its library.
 *
 * <p>A schema can have several messages, so the path to one precedes each value: its length, and then the index at each level
 * of nesting, all as signed varints. A length of 0 stands for the first message.
 */
final class ProtobufLanguage implements SchemaLanguage {
    @Override
    public String name() {
        return "PROTOBUF";
    }

    @Override
    public Optional<String> derive(DataType type) {
        return Optional.empty();
    }

    @Override
    public Decoder decoder(RegisteredSchema schema, DataType type) {
        var file = ProtoFiles.parse(schema);
        var readers = new LinkedHashMap<Descriptor, UnaryOperator<Object>>();
        return (bytes, offset) -> {
            var in = CodedInputStream.newInstance(bytes, offset, bytes.length - offset);
            var message = readPath(file, in);
            var convert = readers.computeIfAbsent(message, absent -> reader(message, type));
            var value = DynamicMessage.parseFrom(message, in);
            in.checkLastTagWas(0);
            return convert.apply(value);
        };
    }

    /** Refuses another message of a schema that has one with the record's name, even if its fields happen to fit. */
    private static UnaryOperator<Object> reader(Descriptor message, DataType type) {
        if (!message.getName().equals(nameOf(type))
                && find(message.getFile().getMessageTypes(), nameOf(type)).isPresent()) {
            throw new SchemaMismatch("the record holds its message " + message.getFullName());
        }
        return Mapping.reader(type, ProtobufLayout.of(message));
    }

    private static String nameOf(DataType type) {
        return ((DataType.Struct) type).shape().type().getSimpleName();
    }

    private static Descriptor readPath(FileDescriptor file, CodedInputStream in) throws IOException {
        int length = in.readSInt32();
        var message = select(file.getMessageTypes(), length == 0 ? 0 : in.readSInt32());
        for (int level = 1; level < length; level++) {
            message = select(message.getNestedTypes(), in.readSInt32());
        }
        return message;
    }

    private static Descriptor select(List<Descriptor> messages, int index) throws IOException {
        if (index < 0 || index >= messages.size()) {
            throw new IOException("the schema has no message with the index " + index);
        }
        return messages.get(index);
    }

    @Override
    public Encoder encoder(RegisteredSchema schema, DataType type) {
        var name = nameOf(type);
        var messages = ProtoFiles.parse(schema).getMessageTypes();
        var message = find(messages, name)
                .or(() -> messages.stream().findFirst())
                .orElseThrow(() -> new SchemaMismatch("it has no message"));
        var convert = Mapping.writer(type, ProtobufLayout.of(message));
        var path = new ArrayList<Integer>();
        for (var level = message; level != null; level = level.getContainingType()) {
            path.addFirst(level.getIndex());
        }
        var written = path.equals(List.of(0)) ? List.<Integer>of() : path;
        return (value, stream) -> {
            var converted = (Message) convert.apply(value);
            var out = CodedOutputStream.newInstance(stream, converted.getSerializedSize());
            out.writeSInt32NoTag(written.size());
            for (int index : written) {
                out.writeSInt32NoTag(index);
            }
            converted.writeTo(out);
            out.flush();
        };
    }

    private static Optional<Descriptor> find(List<Descriptor> messages, String name) {
        return messages.stream()
                .filter(message -> message.getName().equals(name))
                .findFirst()
                .or(() -> messages.stream()
                        .flatMap(message -> find(message.getNestedTypes(), name).stream())
                        .findFirst());
    }
}
