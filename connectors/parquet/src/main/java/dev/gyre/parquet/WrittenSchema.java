package dev.gyre.parquet;

import dev.hardwood.metadata.LogicalType;
import dev.hardwood.metadata.RepetitionType;
import dev.hardwood.metadata.SchemaElement;
import dev.hardwood.schema.FileSchema;
import java.util.ArrayList;
import java.util.List;

/** Translates a tree of {@link Column}s into the schema of a Parquet file. */
final class WrittenSchema {
    /** The name of the repeated group between a list and its element. */
    static final String LIST_GROUP = "list";

    private WrittenSchema() {}

    /** Returns the schema. A file's footer has it as a flat list, in depth-first order. */
    static FileSchema of(Column root) {
        var elements = new ArrayList<SchemaElement>();
        elements.add(SchemaElement.root(root.name(), root.children().size()));
        root.children().forEach(field -> add(field, elements));
        return FileSchema.fromSchemaElements(elements);
    }

    private static void add(Column column, List<SchemaElement> elements) {
        var repetition = column.isOptional() ? RepetitionType.OPTIONAL : RepetitionType.REQUIRED;
        switch (column.shape()) {
            case SINGLE ->
                elements.add(primitive(column.name(), repetition, column.leaf().orElseThrow()));
            case STRUCT -> addGroup(column.name(), repetition, column.children(), elements);
            case LIST -> {
                elements.add(SchemaElement.group(column.name(), repetition, 1, LogicalType.list()));
                addGroup(LIST_GROUP, RepetitionType.REPEATED, column.children(), elements);
            }
            case MAP -> {
                var entry = column.children().getFirst();
                elements.add(SchemaElement.group(column.name(), repetition, 1, LogicalType.map()));
                addGroup(entry.name(), RepetitionType.REPEATED, entry.children(), elements);
            }
        }
    }

    private static void addGroup(
            String name, RepetitionType repetition, List<Column> fields, List<SchemaElement> elements) {
        elements.add(SchemaElement.group(name, repetition, fields.size()));
        fields.forEach(field -> add(field, elements));
    }

    private static SchemaElement primitive(String name, RepetitionType repetition, Leaf leaf) {
        var logical = leaf.logical().orElse(null);
        return leaf.length() > 0
                ? SchemaElement.fixedLengthPrimitive(name, leaf.length(), repetition, logical)
                : SchemaElement.primitive(name, leaf.physical(), repetition, logical);
    }
}
