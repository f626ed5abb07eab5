package dev.gyre.formats.mapping;

import java.lang.reflect.InvocationTargetException;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Plans the conversion of stored values to a Java type. Fields that the type lacks are ignored. */
final class ReadPlan {
    private ReadPlan() {}

    static UnaryOperator<Object> of(String where, DataType type, Layout layout) {
        return switch (layout) {
            case Layout.OrNull(var present) -> of(where, type, present);
            case Layout.Nothing nothing -> value -> value; // never called
            case Layout.Single stored
            when type instanceof DataType.Single single ->
                Mapping.named(
                        where,
                        stored.decode(),
                        stored.kind().to(single.kind()).orElseThrow(() -> SchemaMismatch.of(where, type, layout)));
            case Layout.Single stored
            when stored.kind() == Scalar.STRING && type instanceof DataType.Choice choice ->
                Mapping.named(where, stored.decode(), constants(choice));
            case Layout.Choice stored
            when type instanceof DataType.Choice choice ->
                Mapping.named(where, stored.decode()::apply, constants(choice));
            case Layout.Choice stored
            when type instanceof DataType.Single single && single.kind() == Scalar.STRING -> stored.decode()::apply;
            case Layout.ListOf stored
            when type instanceof DataType.ListOf(var element) -> {
                var step = slot("an element of " + where, element, stored.element());
                yield value -> Collections.unmodifiableList(
                        Mapping.each(stored.decode().apply(value), step));
            }
            case Layout.MapOf stored
            when type instanceof DataType.MapOf(var entry) -> {
                var step = slot("a value of " + where, entry, stored.value());
                yield value ->
                        Collections.unmodifiableMap(Mapping.each(stored.decode().apply(value), step));
            }
            case Layout.Struct stored
            when type instanceof DataType.Struct struct ->
                struct(struct, stored.fields().get());
            default -> throw SchemaMismatch.of(where, type, layout);
        };
    }

    private static UnaryOperator<Object> constants(DataType.Choice choice) {
        var names = choice.names();
        Object[] constants = choice.type().getEnumConstants();
        return name -> {
            int index = names.indexOf(name);
            return constants[
                    index >= 0
                            ? index
                            : names.indexOf(Mapping.closest((String) name, names)
                                    .orElseThrow(() -> new IllegalArgumentException("\"" + name + "\" is not one of "
                                            + names + "; add it to the enum, or use a String")))];
        };
    }

    private static Mapping.Step slot(String where, DataType.Slot slot, Layout layout) {
        var convert = of(where, slot.type(), layout);
        return value -> {
            if (value == null && slot.isRequired()) {
                throw new IllegalArgumentException(where + " has no value; declare it Optional or @Nullable");
            }
            return slot.wrap(value == null ? null : convert.apply(value));
        };
    }

    private static UnaryOperator<Object> struct(DataType.Struct struct, List<Layout.Field> fields) {
        var components = struct.fields().stream()
                .map(component -> component(struct, component, fields))
                .toList();
        return stored -> {
            @Nullable Object[] values = new Object[components.size()];
            for (int i = 0; i < values.length; i++) {
                values[i] = components.get(i).apply(stored);
            }
            try {
                return struct.shape().create(values);
            } catch (InvocationTargetException e) {
                if (e.getCause() instanceof Error error) {
                    throw error;
                }
                throw new IllegalArgumentException(
                        "the constructor of " + struct.shape().type().getSimpleName() + " threw " + e.getCause(), e);
            }
        };
    }

    private static Function<Object, @Nullable Object> component(
            DataType.Struct struct, DataType.Field component, List<Layout.Field> fields) {
        var where = struct.shape().type().getSimpleName() + "." + component.name();
        var field = Mapping.fieldOf(component, fields);
        if (field.isPresent()) {
            var get = field.get().get();
            var step = slot(where, component.slot(), field.get().layout());
            return stored -> step.apply(get.apply(stored));
        }
        if (component.slot().isRequired()) {
            throw new SchemaMismatch(where + " is not among the fields " + Mapping.namesOf(fields)
                    + ". Declare it Optional or @Nullable, or give it the field's name with @JsonAlias");
        }
        return stored -> component.slot().wrap(null);
    }
}
