package dev.gyre.parquet;

import dev.gyre.formats.mapping.DataType;
import dev.gyre.formats.mapping.Layout;
import dev.gyre.formats.mapping.Mapping;
import dev.gyre.formats.mapping.Scalar;
import dev.gyre.formats.mapping.SchemaMismatch;
import dev.gyre.stream.io.BinaryFormat;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** Describes the columns of a file's folders as fields with constant values. A folder has only text, so the record decides the type. */
final class FolderLayout {
    private static final Pattern FOLDER = Pattern.compile("([^/=]+)=[^/]*(?=/)");

    private FolderLayout() {}

    /**
     * Returns the layout of rows that have the fields of a file, and those of its folders for the components that it lacks.
     *
     * @throws SchemaMismatch if the value of a folder does not fit its component
     */
    static Layout of(DataType.Struct struct, List<Layout.Field> stored, Map<String, Optional<String>> folderColumns) {
        var texts = folderColumns.keySet().stream().map(FolderLayout::named).toList();
        var fields = new ArrayList<>(stored);
        for (var component : struct.fields()) {
            if (Mapping.fieldOf(component, stored).isEmpty()) {
                Mapping.fieldOf(component, texts)
                        .map(column -> field(
                                component, column.name(), folderColumns.getOrDefault(column.name(), Optional.empty())))
                        .ifPresent(fields::add);
            }
        }
        return new Layout.Struct(() -> fields, values -> values);
    }

    /** Returns a sentence to add to a mismatch if the source's location is itself within the folder of a component, or else nothing. */
    static String hint(DataType.Struct struct, BinaryFormat.Content content) {
        return FOLDER.matcher(content.name())
                .results()
                .filter(folder -> content.folderColumns().keySet().stream().noneMatch(folder.group(1)::equals))
                .filter(folder -> struct.fields().stream()
                        .anyMatch(component -> Mapping.fieldOf(component, List.of(named(folder.group(1))))
                                .isPresent()))
                .findFirst()
                .map(folder -> ". The folder " + folder.group()
                        + " is no column, because it is not below the source's location."
                        + " To make it one, read its parent with matching(\"" + folder.group() + "/**\")")
                .orElse("");
    }

    private static Layout.Field named(String name) {
        return new Layout.Field(name, new Layout.Nothing(), row -> null);
    }

    private static Layout.Field field(DataType.Field component, String name, Optional<String> text) {
        var kind = component.slot().type() instanceof DataType.Single single ? single.kind() : Scalar.STRING;
        try {
            var value = text.map(present -> parse(present, kind)).orElse(null);
            return new Layout.Field(
                    name, new Layout.Single(kind), row -> value instanceof byte[] bytes ? bytes.clone() : value);
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new SchemaMismatch(
                    "the value of its folder " + name + "=" + text.orElse("") + " is not a valid " + kind
                            + ". Change the type of the component " + component.name()
                            + ", or leave the folder out with excluding(…)",
                    e);
        }
    }

    /** Parses a value as SQL engines print it, with a space or a T between a date and a time. */
    private static Object parse(String text, Scalar kind) {
        return switch (kind) {
            case BOOLEAN ->
                switch (text.toLowerCase(Locale.ROOT)) {
                    case "true" -> true;
                    case "false" -> false;
                    default -> throw new IllegalArgumentException("expected true or false");
                };
            case BYTE -> Byte.valueOf(text);
            case SHORT -> Short.valueOf(text);
            case INT -> Integer.valueOf(text);
            case LONG -> Long.valueOf(text);
            case FLOAT -> Float.valueOf(text);
            case DOUBLE -> Double.valueOf(text);
            case DECIMAL -> new BigDecimal(text);
            case STRING -> text;
            case BYTES -> text.getBytes(StandardCharsets.UTF_8);
            case UUID -> UUID.fromString(text);
            case DATE -> LocalDate.parse(text);
            case TIME -> LocalTime.parse(text);
            case LOCAL_TIMESTAMP -> LocalDateTime.parse(text.replace(' ', 'T'));
            case INSTANT -> OffsetDateTime.parse(text.replace(' ', 'T')).toInstant();
            case OFFSET_TIMESTAMP -> OffsetDateTime.parse(text.replace(' ', 'T'));
        };
    }
}
