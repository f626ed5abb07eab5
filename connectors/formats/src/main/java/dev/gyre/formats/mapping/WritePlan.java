package dev.gyre.formats.mapping;

import dev.gyre.core.codec.Utf8;
import dev.gyre.core.types.ComponentConverter;
import dev.gyre.formats.MalformedRecordException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Plans the conversion of a Java type to stored values. Every component needs a field, so that nothing is dropped. */
final class WritePlan {
    private WritePlan() {}

    static UnaryOperator<Object> of(String where, DataType type, Layout layout) {
        return switch (layout) {
            case Layout.OrNull(var present, var isUnset) -> of(where, type, present);
            case Layout.Single stored
            when type instanceof DataType.Single single -> {
                var convert = single.kind().to(stored.kind()).orElseThrow(() -> SchemaMismatch.of(where, type, layout));
                yield Mapping.named(
                        where,
                        single.kind(),
                        single.kind() == Scalar.STRING ? text -> convert.apply(encodable(text)) : convert,
                        stored.encode());
            }
            case Layout.Single stored
            when stored.kind() == Scalar.STRING && type instanceof DataType.Choice ->
                value -> stored.encode().apply(((Enum<?>) value).name());
            case Layout.Choice stored
            when type instanceof DataType.Choice choice -> {
                var names = choice.names();
                var symbols = choice.constants().stream()
                        .map(constant -> symbol(constant, stored)
                                .orElseThrow(() -> new SchemaMismatch(where + " can be " + constant.getFirst()
                                        + ", but the schema has only " + stored.names())))
                        .toList();
                yield value -> symbols.get(names.indexOf(((Enum<?>) value).name()));
            }
            case Layout.Choice stored
            when type instanceof DataType.Single single && single.kind() == Scalar.STRING ->
                value -> symbol(List.of((String) value), stored)
                        .orElseThrow(() -> new MalformedRecordException(
                                where + " is none of the symbols of the schema, which has only " + stored.names()));
            case Layout.ListOf stored
            when type instanceof DataType.ListOf(var element) -> {
                var step = slot("an element of " + where, element, stored.element());
                yield value -> stored.encode().apply(Mapping.each((List<?>) value, step));
            }
            case Layout.MapOf stored
            when type instanceof DataType.MapOf(var entry) -> {
                var step = slot("a value of " + where, entry, stored.value());
                var requireKey =
                        Mapping.named("a key of " + where, Scalar.STRING, Object::toString, WritePlan::encodable);
                yield value -> stored.encode().apply(Mapping.each((Map<?, ?>) value, requireKey, step));
            }
            case Layout.Struct stored when type instanceof DataType.Struct struct -> struct(struct, stored);
            case Layout.Struct stored when type instanceof DataType.Variants variants -> only(where, variants, stored);
            case Layout.Either views -> Mapping.either(type, views, view -> of(where, type, view));
            case Layout.Union stored
            when type instanceof DataType.Struct struct -> union(where, DataType.Variants.of(struct), stored);
            case Layout.Union stored when type instanceof DataType.Variants variants -> union(where, variants, stored);
            default -> throw SchemaMismatch.of(where, type, layout);
        };
    }

    private static Optional<Object> symbol(List<String> names, Layout.Choice stored) {
        var index = Mapping.closest(names, stored.symbols());
        return index.isPresent()
                ? Optional.of(stored.encode()
                        .apply(stored.symbols().get(index.getAsInt()).getFirst()))
                : Optional.empty();
    }

    private static UnaryOperator<Object> union(String where, DataType.Variants type, Layout.Union stored) {
        var branches = stored.branches().get();
        var members = Mapping.membersOf(type, branches);
        var plans = new HashMap<Class<?>, Function<Object, Object>>();
        for (var member : type.members()) {
            int index = members.indexOf(Optional.of(member));
            if (index < 0) {
                throw SchemaMismatch.ofMember(where, member, stored);
            }
            var branch = branches.get(index);
            plans.put(member.shape().type(), of(where, member, branch.layout()).andThen(branch.wrap()));
        }
        return value -> Objects.requireNonNull(plans.get(value.getClass())).apply(value);
    }

    /** Plans for a schema with one record, which can hold only the variant with its name. */
    private static UnaryOperator<Object> only(String where, DataType.Variants type, Layout.Struct stored) {
        var named = type.memberFor(stored);
        for (var member : type.members()) {
            if (!named.equals(Optional.of(member))) {
                throw SchemaMismatch.ofMember(where, member, stored);
            }
        }
        return struct(named.orElseThrow(), stored);
    }

    private static Mapping.Step slot(String where, DataType.Slot slot, Layout layout) {
        var convert = of(where, slot.type(), layout);
        return held -> {
            var value = DataType.Slot.unwrap(held);
            if (value == null && slot.isRequired()) {
                throw new MalformedRecordException(where + " is null; declare it Optional or @Nullable");
            } else if (value == null && !(layout instanceof Layout.OrNull)) {
                throw new MalformedRecordException(where + " has no value, but the schema requires one");
            }
            var stored = value == null ? null : convert.apply(value);
            if (stored != null
                    && !slot.isRequired()
                    && layout instanceof Layout.OrNull place
                    && place.isUnset().test(stored)) {
                throw new MalformedRecordException(
                        where + " is empty, which its field cannot tell from a missing value;"
                                + " replace it with a missing value, or make the component required");
            }
            return stored;
        };
    }

    private static UnaryOperator<Object> struct(DataType.Struct struct, Layout.Struct stored) {
        var name = struct.shape().type().getSimpleName();
        var fields = stored.fields().get();
        var written = new BitSet();
        var conversions = new ArrayList<ComponentConverter.Conversion>();
        for (int i = 0; i < struct.fields().size(); i++) {
            var component = struct.fields().get(i);
            var where = name + "." + component.name();
            var field = Mapping.fieldOf(component, fields)
                    .orElseThrow(() -> new SchemaMismatch(
                            where + " is not among the fields " + Mapping.namesOf(fields) + ", and would be lost"));
            var step = slot(where, component.slot(), field.layout());
            int place = fields.indexOf(field);
            if (written.get(place)) {
                throw new SchemaMismatch(
                        where + " and another component both match the field " + field.name() + "; remove one");
            }
            written.set(place);
            conversions.add(new ComponentConverter.Conversion(i, place, step::apply));
        }
        @Nullable Object[] fallbacks = new Object[fields.size()];
        for (int place = 0; place < fallbacks.length; place++) {
            fallbacks[place] = written.get(place) ? null : fallback(name, fields.get(place));
        }
        var components = new ComponentConverter(struct.shape(), conversions);
        return record -> {
            @Nullable Object[] values = fallbacks.clone();
            components.convert(record, values);
            return stored.create().apply(Arrays.asList(values));
        };
    }

    private static @Nullable Object fallback(String record, Layout.Field field) {
        if (field.fallback().isEmpty() && !(field.layout() instanceof Layout.OrNull)) {
            throw new SchemaMismatch(
                    record + " has no component for the field " + field.name() + ", which has no default");
        }
        return field.fallback().orElse(null);
    }

    private static Object encodable(Object text) {
        try {
            return Utf8.requireEncodable((String) text);
        } catch (IllegalArgumentException e) {
            throw new MalformedRecordException(
                    String.valueOf(e.getMessage())); // it names only the index of the character
        }
    }
}
