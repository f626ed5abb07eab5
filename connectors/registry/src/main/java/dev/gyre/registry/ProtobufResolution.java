package dev.gyre.registry;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import dev.gyre.formats.mapping.Layout;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names that readers' schemas have for the fields of a writer's. Protobuf identifies a field or an enum's value by its number, and
 * a nested type by the field that has it.
 *
 * @param root the message that was written
 */
record ProtobufResolution(Descriptor root, ReaderSchemas<FileDescriptor> readers) {
    /** A type of the writer, and one of a reader at the same place. */
    private record Pair(GenericDescriptor written, GenericDescriptor read) {}

    /** Returns whether the given schema uses the name of a field for another number. */
    boolean isHidden(FieldDescriptor field) {
        return counterparts(field.getContainingType(), readers.given().stream())
                .map(reader -> reader.findFieldByName(field.getName()))
                .anyMatch(named -> named != null && named.getNumber() != field.getNumber());
    }

    /** Returns the value of the given schema that has the number of a writer's value, or else that itself. */
    EnumValueDescriptor asRead(EnumValueDescriptor value) {
        return counterparts(value.getType(), readers.given().stream())
                .map(reader -> reader.findValueByNumber(value.getNumber()))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(value);
    }

    /** Returns the fields of readers: those of the message under their other names, and those that it lacks with their zero values. */
    List<Layout.Field> furtherFields(Descriptor message, Function<FieldDescriptor, Layout.Field> layoutOf) {
        var byName = counterparts(message, readers.all().stream())
                .flatMap(reader -> reader.getFields().stream())
                .collect(Collectors.groupingBy(FieldDescriptor::getName, LinkedHashMap::new, Collectors.toList()));
        var fields = new ArrayList<Layout.Field>();
        byName.forEach((name, alike) -> {
            var written = alike.stream()
                    .flatMap(field -> sameNumber(message, field).stream())
                    .distinct()
                    .toList();
            if (written.size() > 1) {
                var reason = "a field that has had several numbers (choose a version with schema(…))";
                fields.add(new Layout.Field(name, new Layout.Unsupported(reason), any -> null));
            } else if (written.size() == 1) {
                fields.add(layoutOf.apply(written.getFirst()).renamed(name));
            } else {
                absent(layoutOf.apply(alike.getLast())).ifPresent(fields::add);
            }
        });
        return fields;
    }

    /** A subject may have reused a number for a field of another kind. */
    private Optional<FieldDescriptor> sameNumber(Descriptor message, FieldDescriptor read) {
        return Optional.ofNullable(message.findFieldByNumber(read.getNumber()))
                .filter(written -> readers.given().isPresent()
                        || (written.getLiteType().getWireType()
                                        == read.getLiteType().getWireType()
                                && written.isRepeated() == read.isRepeated()));
    }

    private static Optional<Layout.Field> absent(Layout.Field read) {
        return read.implied()
                .or(read::fallback)
                .map(zero -> new Layout.Field(
                        read.name(), List.of(), read.layout(), Optional.empty(), Optional.of(zero), any -> null));
    }

    @SuppressWarnings("unchecked") // a pair has two messages or two enums
    private <T extends GenericDescriptor> Stream<T> counterparts(T written, Stream<FileDescriptor> files) {
        var pairs = new LinkedHashSet<Pair>();
        files.forEach(file -> rootIn(file).ifPresent(reader -> addPairs(root, reader, pairs)));
        return pairs.stream().filter(pair -> pair.written.equals(written)).map(pair -> (T) pair.read);
    }

    /** The only message of a given schema matches by any name. */
    private Optional<Descriptor> rootIn(FileDescriptor file) {
        var messages = file.getMessageTypes();
        return ProtobufLanguage.withNested(messages)
                .filter(message -> message.getFullName().equals(root.getFullName()))
                .findFirst()
                .or(() -> messages.stream()
                        .filter(message -> message.getName().equals(root.getName())
                                || (readers.given().isPresent() && messages.size() == 1))
                        .findFirst());
    }

    private static void addPairs(Descriptor written, Descriptor read, Set<Pair> pairs) {
        if (!pairs.add(new Pair(written, read))) {
            return;
        }
        for (var field : written.getFields()) {
            var other = read.findFieldByNumber(field.getNumber());
            if (other != null && other.getJavaType() == field.getJavaType()) {
                switch (field.getJavaType()) {
                    case MESSAGE -> addPairs(field.getMessageType(), other.getMessageType(), pairs);
                    case ENUM -> pairs.add(new Pair(field.getEnumType(), other.getEnumType()));
                    default -> {}
                }
            }
        }
    }
}
