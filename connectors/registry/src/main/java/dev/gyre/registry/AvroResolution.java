package dev.gyre.registry;

import dev.gyre.formats.mapping.Layout;
import dev.gyre.formats.mapping.Mapping;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.avro.Schema;

/**
 * What the readers' schemas add to a writer's, by the section "Schema Resolution" of Avro's specification: aliases and defaults.
 *
 * @param root the writer's schema
 */
record AvroResolution(Schema root, ReaderSchemas<Schema> readers) {
    /** A field of a reader that the writer's record lacks, and the writer's field or the default from which it is read. */
    private record Origin(Schema.Field field, Optional<Schema.Field> renamed, Optional<Object> fallback) {
        String describe() {
            return renamed.map(Schema.Field::name)
                    .orElseGet(() -> "=" + AvroLayout.MODEL.toString(fallback.orElse(null)));
        }
    }

    /** Returns the function from the symbols of a writer's enum to those of the given reader, which may have a default for unknown ones. */
    UnaryOperator<String> symbols(Schema written) {
        return readers.given().stream()
                .flatMap(reader -> counterparts(written, reader))
                .filter(reader -> reader.getEnumDefault() != null)
                .<UnaryOperator<String>>map(
                        reader -> symbol -> reader.hasEnumSymbol(symbol) ? symbol : reader.getEnumDefault())
                .findFirst()
                .orElse(symbol -> symbol);
    }

    /** Returns the full name of a record, its aliases, and the names of the given reader's records that have it as an alias. */
    List<String> namesOf(Schema record) {
        var named = new ArrayList<Schema>();
        readers.given().ifPresent(reader -> addNamed(reader, named));
        var renamed = named.stream().filter(type -> hasAlias(type, record)).map(Schema::getFullName);
        return Stream.of(Stream.of(record.getFullName()), record.getAliases().stream(), renamed)
                .flatMap(names -> names)
                .toList();
    }

    private static boolean hasAlias(Schema reader, Schema written) {
        return reader.getAliases().stream().map(Mapping::unqualified).anyMatch(written.getName()::equals);
    }

    /** Returns the fields that readers have in addition to a record's, except for those on whose default they disagree. */
    List<Layout.Field> furtherFields(Schema record, Function<Schema.Field, Layout.Field> layoutOf) {
        var all = readers.all().stream()
                .flatMap(reader -> counterparts(record, reader))
                .flatMap(reader -> reader.getFields().stream())
                .toList();
        return all.stream()
                .filter(field -> record.getField(field.name()) == null)
                .map(field -> originOf(field, record, all))
                .filter(origin -> origin.renamed.isPresent() || origin.field.hasDefaultValue())
                .collect(Collectors.groupingBy(origin -> origin.field.name(), LinkedHashMap::new, Collectors.toList()))
                .values()
                .stream()
                .flatMap(alike -> reconcile(alike, layoutOf).stream())
                .toList();
    }

    /** Returns the field that several versions have. An alias counts even if a later version no longer lists it. */
    private Optional<Layout.Field> reconcile(List<Origin> alike, Function<Schema.Field, Layout.Field> layoutOf) {
        var renamed =
                alike.stream().filter(origin -> origin.renamed.isPresent()).toList();
        var origins = renamed.isEmpty() ? alike : renamed;
        var sources = origins.stream().map(Origin::describe).distinct().toList();
        var last = origins.getLast();
        if (sources.size() == 1) {
            return Optional.of(last)
                    .filter(origin -> origin.renamed.isPresent() || origin.fallback.isPresent())
                    .map(origin -> layout(origin, layoutOf));
        }
        var ambiguous = new Layout.Unsupported(
                "the new name of " + String.join(" or ", sources) + ", depending on the version");
        return renamed.isEmpty()
                ? Optional.empty()
                : Optional.of(new Layout.Field(last.field.name(), ambiguous, any -> null));
    }

    private static Origin originOf(Schema.Field field, Schema record, List<Schema.Field> all) {
        var names = new LinkedHashSet<>(field.aliases());
        for (var earlier : all.reversed()) { // a field may have been renamed several times
            if (names.contains(earlier.name())) {
                names.addAll(earlier.aliases());
            }
        }
        var renamed =
                names.stream().map(record::getField).filter(Objects::nonNull).findFirst();
        return new Origin(field, renamed, AvroLayout.fallback(field));
    }

    /** Without a given schema, an optional component is its own reader's field, whose default is to be empty. */
    private Layout.Field layout(Origin origin, Function<Schema.Field, Layout.Field> layoutOf) {
        var name = origin.field.name();
        if (origin.renamed.isPresent()) {
            return layoutOf.apply(origin.renamed.get()).renamed(name);
        }
        var value = readers.given().isPresent() ? origin.fallback.orElse(null) : null;
        return new Layout.Field(
                name, List.of(), AvroLayout.of(origin.field.schema()), Optional.empty(), origin.fallback, any -> value);
    }

    /** Returns the named types in a reader's schema that match one of the writer's. A given record matches the root by any name. */
    private Stream<Schema> counterparts(Schema written, Schema reader) {
        if (readers.given().isPresent() && written.equals(root) && written.getType() == reader.getType()) {
            return Stream.of(reader);
        }
        var named = new ArrayList<Schema>();
        addNamed(reader, named);
        return named.stream()
                .filter(type -> type.getType() == written.getType())
                .filter(type -> type.getName().equals(written.getName()) || hasAlias(type, written));
    }

    private static void addNamed(Schema schema, List<Schema> named) {
        switch (schema.getType()) {
            case RECORD, ENUM -> {
                if (named.stream().noneMatch(known -> known.getFullName().equals(schema.getFullName()))) {
                    named.add(schema);
                    if (schema.getType() == Schema.Type.RECORD) {
                        schema.getFields().forEach(field -> addNamed(field.schema(), named));
                    }
                }
            }
            case ARRAY -> addNamed(schema.getElementType(), named);
            case MAP -> addNamed(schema.getValueType(), named);
            case UNION -> schema.getTypes().forEach(type -> addNamed(type, named));
            default -> {}
        }
    }
}
