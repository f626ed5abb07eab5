package dev.gyre.formats.mapping;

import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import dev.gyre.core.types.Presence;
import dev.gyre.core.types.RecordShape;
import dev.gyre.formats.Decimal;
import dev.gyre.formats.names.FieldNames;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.AnnotatedType;
import java.lang.reflect.Field;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Derives a {@link DataType} from a class by reflection. */
final class TypeAnalysis {
    private static final RecordShape.Cache SHAPES = new RecordShape.Cache(AccessibleObject::trySetAccessible);

    /** The most digits that query engines support. */
    private static final int MAX_PRECISION = 38;

    private static final int DEFAULT_SCALE = 9;

    /** The records that contain the one that is being described. */
    private final List<Class<?>> enclosing = new ArrayList<>();

    private TypeAnalysis() {}

    static DataType describe(Class<?> type) {
        return new TypeAnalysis().plain(type, "the value", null);
    }

    private DataType plain(Class<?> type, String where, @Nullable Decimal size) {
        if (type.isEnum()) {
            return choice(type);
        }
        if (type.isRecord()) {
            if (SHAPES.get(type).size() == 0) {
                throw new IllegalArgumentException(type.getName() + " must have a component");
            }
            return struct(type);
        }
        if (type.isInterface() && type.isSealed()) {
            return new DataType.Variants(
                    type, recordsOf(type).distinct().map(this::struct).toList());
        }
        var kind = Scalar.of(type).orElseThrow(() -> unsupported(type, where));
        if (size == null) {
            return new DataType.Single(kind, MAX_PRECISION, DEFAULT_SCALE);
        }
        if (kind != Scalar.DECIMAL
                || size.precision() < Math.max(1, size.scale())
                || size.precision() > MAX_PRECISION
                || size.scale() < 0) {
            throw new IllegalArgumentException("@Decimal on " + where + " needs a BigDecimal, a precision from 1 to "
                    + MAX_PRECISION + ", and a scale from 0 to the precision");
        }
        return new DataType.Single(kind, size.precision(), size.scale());
    }

    private static Stream<Class<?>> recordsOf(Class<?> type) {
        if (type.isInterface() && type.isSealed()) {
            return Stream.of(type.getPermittedSubclasses()).flatMap(TypeAnalysis::recordsOf);
        }
        if (!type.isRecord()) {
            throw new IllegalArgumentException(type.getName() + " implements a sealed interface, and must be a record");
        }
        return Stream.of(type);
    }

    private static DataType choice(Class<?> type) {
        var constants = Stream.of(type.getEnumConstants())
                .<Enum<?>>map(constant -> (Enum<?>) constant)
                .toList();
        return new DataType.Choice(
                type,
                constants.stream().map(TypeAnalysis::namesOf).toList(),
                constants.stream()
                        .filter(constant -> fieldOf(constant).isAnnotationPresent(JsonEnumDefaultValue.class))
                        .findFirst());
    }

    private static List<String> namesOf(Enum<?> constant) {
        var declared = FieldNames.of(constant.name(), fieldOf(constant)).all();
        return Stream.concat(Stream.of(constant.name()), declared.stream())
                .distinct()
                .toList();
    }

    private static Field fieldOf(Enum<?> constant) {
        try {
            return constant.getDeclaringClass().getField(constant.name());
        } catch (NoSuchFieldException e) {
            throw new IllegalArgumentException(constant.getDeclaringClass() + " has no field " + constant.name(), e);
        }
    }

    private DataType.Struct struct(Class<?> type) {
        var shape = SHAPES.get(type);
        if (!shape.isOpen()) {
            throw new IllegalArgumentException(type.getName() + " is not accessible; add \"opens "
                    + type.getPackageName() + ";\" to the descriptor of " + type.getModule());
        }
        if (enclosing.contains(type)) {
            throw new IllegalArgumentException(type.getName() + " must not contain itself");
        }
        enclosing.add(type);
        var fields = new ArrayList<DataType.Field>();
        for (var component : shape.components()) {
            var where = type.getSimpleName() + "." + component.getName();
            var names = FieldNames.of(component);
            if (fields.stream().anyMatch(field -> field.names().stream().anyMatch(names::matches))) {
                throw new IllegalArgumentException(
                        where
                                + " has the name of another component, because letter case and separators are ignored; rename one");
            }
            fields.add(new DataType.Field(
                    names.all(),
                    slot(
                            component.getAnnotatedType(),
                            Presence.of(component),
                            where,
                            component.getAnnotation(Decimal.class))));
        }
        enclosing.removeLast();
        return new DataType.Struct(shape, List.copyOf(fields));
    }

    private DataType.Slot slot(AnnotatedType type, Presence presence, String where, @Nullable Decimal size) {
        if (type.getType() instanceof Class<?> plain) {
            return new DataType.Slot(plain(plain, where, size), presence);
        }
        if (type instanceof AnnotatedParameterizedType generic
                && type.getType() instanceof ParameterizedType parameterized) {
            var raw = parameterized.getRawType();
            var arguments = generic.getAnnotatedActualTypeArguments();
            var last = arguments[arguments.length - 1];
            var inner = slot(last, Presence.marksNullable(last) ? Presence.NULLABLE : Presence.REQUIRED, where, size);
            if (raw == Optional.class && inner.isRequired()) {
                return new DataType.Slot(inner.type(), Presence.OPTIONAL);
            } else if (raw == List.class) {
                return new DataType.Slot(new DataType.ListOf(inner), presence);
            } else if (raw == Map.class && arguments[0].getType() == String.class) {
                return new DataType.Slot(new DataType.MapOf(inner), presence);
            }
        }
        throw unsupported(type.getType(), where);
    }

    private static IllegalArgumentException unsupported(Type type, String where) {
        return new IllegalArgumentException(where + " has the unsupported type " + type.getTypeName()
                + ". Use a record without type parameters, an enum, a List, a Map with String keys, an Optional, or one of "
                + Arrays.toString(Scalar.values()));
    }
}
