package dev.gyre.parquet;

import dev.gyre.formats.mapping.DataType;
import dev.gyre.formats.mapping.Layout;
import dev.gyre.formats.mapping.Scalar;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node of the schema of written files. Its values are those of a {@link Leaf}, or else lists: of the fields of a struct, of the
 * elements of a list, or of the entries of a map, each of which is a list of a key and a value.
 *
 * @param single present if the shape is {@code SINGLE}, as {@code leaf} is
 * @param children the fields of a struct, the element of a list, or the entry of a map
 */
record Column(
        String name,
        boolean isOptional,
        Shape shape,
        Optional<DataType.Single> single,
        Optional<Leaf> leaf,
        List<Column> children) {
    /** The kinds of node. The names are stored in staged files. */
    enum Shape {
        SINGLE,
        STRUCT,
        LIST,
        MAP
    }

    private static final DataType.Single TEXT = new DataType.Single(Scalar.STRING, 0, 0);

    static Column of(String name, DataType type, boolean isOptional) {
        return switch (type) {
            case DataType.Single single ->
                new Column(
                        name, isOptional, Shape.SINGLE, Optional.of(single), Optional.of(Leaf.of(single)), List.of());
            case DataType.Choice choice -> of(name, TEXT, isOptional); // few engines know Parquet's type for enums
            case DataType.ListOf(var element) -> group(name, isOptional, Shape.LIST, List.of(of("element", element)));
            case DataType.MapOf(var value) ->
                group(
                        name,
                        isOptional,
                        Shape.MAP,
                        List.of(group(
                                "key_value",
                                false,
                                Shape.STRUCT,
                                List.of(of("key", TEXT, false), of("value", value)))));
            case DataType.Variants variants ->
                throw new IllegalArgumentException(name + " has the sealed type " + variants.name()
                        + ", but Parquet has no unions. Use an Optional component for each record");
            case DataType.Struct struct ->
                group(
                        name,
                        isOptional,
                        Shape.STRUCT,
                        struct.fields().stream()
                                .map(field -> of(field.name(), field.slot()))
                                .toList());
        };
    }

    private static Column of(String name, DataType.Slot slot) {
        return of(name, slot.type(), !slot.isRequired());
    }

    static Column group(String name, boolean isOptional, Shape shape, List<Column> children) {
        return new Column(name, isOptional, shape, Optional.empty(), Optional.empty(), children);
    }

    /**
     * Refuses a dot in the path of a list, a map or an optional record, because the writer of the columns finds those by their paths.
     * Staged rows could then never be finished.
     *
     * @param dotted the name of an enclosing column that has a dot, or an empty string
     */
    void requireWritable(String dotted) {
        var culprit = name.contains(".") ? name : dotted;
        if (!culprit.isEmpty() && shape != Shape.SINGLE && (isOptional || shape != Shape.STRUCT)) {
            throw new IllegalArgumentException(
                    "the column \"" + culprit + "\" cannot be written to Parquet, because it has a dot in its"
                            + " name, and is or contains a list, a map or an optional record. Rename it");
        }
        children.forEach(child -> child.requireWritable(culprit));
    }

    /** Returns the column of the elements of a list, or of the values of a map. */
    Column content() {
        return shape == Shape.MAP ? children.getFirst().children().getLast() : children.getFirst();
    }

    /** Returns the layout that converts Java values to those of this column. It cannot read. */
    Layout layout() {
        Layout present = switch (shape) {
            case SINGLE ->
                new Layout.Single(
                        single.orElseThrow().kind(),
                        value -> value,
                        leaf.orElseThrow().encode());
            case STRUCT ->
                new Layout.Struct(
                        () -> children.stream()
                                .map(child -> new Layout.Field(child.name, child.layout(), row -> null))
                                .toList(),
                        fields -> fields);
            case LIST -> new Layout.ListOf(content().layout(), value -> List.of(), elements -> elements);
            case MAP -> new Layout.MapOf(content().layout(), value -> Collections.emptyMap(), Column::entries);
        };
        return isOptional ? new Layout.OrNull(present) : present;
    }

    private static Object entries(Map<String, @Nullable Object> map) {
        var entries = new ArrayList<List<@Nullable Object>>();
        map.forEach((key, value) ->
                entries.add(Arrays.<@Nullable Object>asList(key.getBytes(StandardCharsets.UTF_8), value)));
        return entries;
    }
}
