package dev.gyre.formats.mapping;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Plans the conversion of a Java type to stored values. Every component needs a field, so that nothing is dropped. */
final class WritePlan {
    private WritePlan() {}

    static UnaryOperator<Object> of(String where, DataType type, Layout layout) {
        return switch (layout) {
            case Layout.OrNull(var present) -> of(where, type, present);
            case Layout.Single stored
            when type instanceof DataType.Single single ->
                Mapping.named(
                        where,
                        single.kind().to(stored.kind()).orElseThrow(() -> SchemaMismatch.of(where, type, layout)),
                        stored.encode());
            case Layout.Single stored
            when stored.kind() == Scalar.STRING && type instanceof DataType.Choice ->
                value -> stored.encode().apply(((Enum<?>) value).name());
            case Layout.Choice stored
            when type instanceof DataType.Choice choice -> {
                var names = choice.names();
                var symbols = names.stream()
                        .map(name -> Mapping.closest(name, stored.names())
                                .map(stored.encode())
                                .orElseThrow(() -> new SchemaMismatch(
                                        where + " can be " + name + ", but the schema has only " + stored.names())))
                        .toList();
                yield value -> symbols.get(names.indexOf(((Enum<?>) value).name()));
            }
            case Layout.Choice stored
            when type instanceof DataType.Single single && single.kind() == Scalar.STRING ->
                value -> Mapping.closest((String) value, stored.names())
                        .map(stored.encode())
                        .orElseThrow(() -> new IllegalArgumentException(
                                where + " is \"" + value + "\", but the schema has only " + stored.names()));
            case Layout.ListOf stored
            when type instanceof DataType.ListOf(var element) -> {
                var step = slot("an element of " + where, element, stored.element());
                yield value -> stored.encode().apply(Mapping.each((List<?>) value, step));
            }
            case Layout.MapOf stored
            when type instanceof DataType.MapOf(var entry) -> {
                var step = slot("a value of " + where, entry, stored.value());
                yield value -> stored.encode().apply(Mapping.each((Map<?, ?>) value, step));
            }
            case Layout.Struct stored when type instanceof DataType.Struct struct -> struct(struct, stored);
            default -> throw SchemaMismatch.of(where, type, layout);
        };
    }

    private static Mapping.Step slot(String where, DataType.Slot slot, Layout layout) {
        var convert = of(where, slot.type(), layout);
        return held -> {
            var value = DataType.Slot.unwrap(held);
            if (value == null && slot.isRequired()) {
                throw new IllegalArgumentException(where + " is null; declare it Optional or @Nullable");
            } else if (value == null && !(layout instanceof Layout.OrNull)) {
                throw new IllegalArgumentException(where + " has no value, but the schema requires one");
            }
            return value == null ? null : convert.apply(value);
        };
    }

    private static UnaryOperator<Object> struct(DataType.Struct struct, Layout.Struct stored) {
        var name = struct.shape().type().getSimpleName();
        var fields = stored.fields().get();
        var written = new TreeMap<String, Function<Object, @Nullable Object>>();
        for (int i = 0; i < struct.fields().size(); i++) {
            int index = i;
            var component = struct.fields().get(i);
            var where = name + "." + component.name();
            var field = Mapping.fieldOf(component, fields)
                    .orElseThrow(() -> new SchemaMismatch(
                            where + " is not among the fields " + Mapping.namesOf(fields) + ", and would be lost"));
            var step = slot(where, component.slot(), field.layout());
            written.put(field.name(), record -> step.apply(struct.shape().get(record, index)));
        }
        var getters = fields.stream()
                .map(field -> written.computeIfAbsent(field.name(), absent -> fallback(name, field)))
                .toList();
        return record -> {
            var values = new ArrayList<@Nullable Object>(getters.size());
            getters.forEach(getter -> values.add(getter.apply(record)));
            return stored.create().apply(values);
        };
    }

    private static Function<Object, @Nullable Object> fallback(String record, Layout.Field field) {
        if (field.fallback().isEmpty() && !(field.layout() instanceof Layout.OrNull)) {
            throw new SchemaMismatch(
                    record + " has no component for the field " + field.name() + ", which has no default");
        }
        return any -> field.fallback().orElse(null);
    }
}
