package dev.gyre.core.codec;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a record that can be read and written without Jackson: its components are strings, integers, booleans, byte
 * arrays, scalar JSON nodes or other such records, and it has no Jackson annotations.
 *
 * <p>Most messages are such records. For them, creating a Jackson parser or generator per message would cost more than
 * all other work of the node.
 *
 * <p>This fast path never changes the result. Anything unusual, such as an escape, a non-ASCII character, a long
 * number, a missing component or a syntax error, falls back to Jackson, which accepts or rejects it.
 */
final class FlatRecord {
    /** The JSON representation of a component. */
    enum Kind {
        STRING,
        LONG,
        INT,
        OPTIONAL_LONG,
        BOOLEAN,
        BYTES,
        /** Another flat record. */
        RECORD,
        /** A {@link JsonNode}. The fast path handles only strings and integers. */
        TREE;

        /** Returns whether a value of this kind can also take the fast path outside of a record. */
        boolean isScalar() {
            return this == STRING || this == LONG || this == INT || this == BOOLEAN;
        }
    }

    /** Deeper nesting is rare, and a record may contain its own type. */
    private static final int MAX_DEPTH = 2;

    private final Constructor<?> constructor;
    private final Method[] accessors;
    private final byte[][] names;
    private final Kind[] kinds;

    /** The description of each component that is a record. */
    private final @Nullable FlatRecord[] nested;

    private FlatRecord(
            Constructor<?> constructor, RecordComponent[] components, Kind[] kinds, @Nullable FlatRecord[] nested) {
        this.nested = nested;
        this.constructor = constructor;
        this.kinds = kinds;
        this.accessors = new Method[components.length];
        this.names = new byte[components.length][];
        constructor.setAccessible(true);
        for (int i = 0; i < components.length; i++) {
            accessors[i] = components[i].getAccessor();
            accessors[i].setAccessible(true);
            names[i] = components[i].getName().getBytes(StandardCharsets.UTF_8);
        }
    }

    /** Returns the description of a record, or an empty result if it is not flat or not accessible. */
    static Optional<FlatRecord> of(Class<?> type) {
        return of(type, 0);
    }

    private static Optional<FlatRecord> of(Class<?> type, int depth) {
        var components = type.getRecordComponents();
        var kinds = new Kind[components.length];
        var nested = new @Nullable FlatRecord[components.length];
        for (int i = 0; i < components.length; i++) {
            var part = components[i].getType();
            if (part.isRecord() && part.getInterfaces().length == 0 && depth < MAX_DEPTH) {
                nested[i] = of(part, depth + 1).orElse(null); // an interface could give it a "type"
            }
            var kind = nested[i] != null ? Optional.of(Kind.RECORD) : kindOf(part);
            if (kind.isEmpty()) {
                return Optional.empty();
            }
            kinds[i] = kind.get();
        }
        if (!isOrdinary(type)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new FlatRecord(type.getDeclaredConstructors()[0], components, kinds, nested));
        } catch (RuntimeException e) {
            return Optional.empty(); // the module is closed; Jackson reports it if it has no access either
        }
    }

    static Optional<Kind> kindOf(Class<?> type) {
        if (type == String.class) {
            return Optional.of(Kind.STRING);
        }
        if (type == long.class || type == Long.class) {
            return Optional.of(Kind.LONG);
        }
        if (type == int.class || type == Integer.class) {
            return Optional.of(Kind.INT);
        }
        if (type == OptionalLong.class) {
            return Optional.of(Kind.OPTIONAL_LONG);
        }
        if (type == byte[].class) {
            return Optional.of(Kind.BYTES);
        }
        if (type == JsonNode.class) {
            return Optional.of(Kind.TREE);
        }
        return type == boolean.class || type == Boolean.class ? Optional.of(Kind.BOOLEAN) : Optional.empty();
    }

    /**
     * Returns whether Jackson would see only the components: there are no Jackson annotations, no getters, and one
     * constructor.
     */
    private static boolean isOrdinary(Class<?> type) {
        var constructors = type.getDeclaredConstructors();
        if (constructors.length != 1) {
            return false;
        }
        Stream<AnnotatedElement> elements = Stream.of(
                        Stream.of(type),
                        Arrays.stream(type.getInterfaces()),
                        Arrays.stream(type.getDeclaredFields()),
                        Arrays.stream(type.getDeclaredMethods()),
                        Arrays.stream(type.getRecordComponents()),
                        Arrays.stream(constructors),
                        Arrays.stream(constructors[0].getParameters()))
                .flatMap(s -> s);
        return elements.flatMap(element -> Arrays.stream(element.getAnnotations()))
                        .noneMatch(FlatRecord::isForJackson)
                && Arrays.stream(type.getMethods()).noneMatch(FlatRecord::looksLikeGetter);
    }

    private static boolean isForJackson(Annotation annotation) {
        var type = annotation.annotationType();
        return type.getName().startsWith("com.fasterxml.jackson.")
                || Arrays.stream(type.getAnnotations())
                        .anyMatch(meta -> meta.annotationType().getName().startsWith("com.fasterxml.jackson."));
    }

    private static boolean looksLikeGetter(Method method) {
        return method.getParameterCount() == 0
                && method.getDeclaringClass() != Object.class
                && (method.getName().startsWith("get") || method.getName().startsWith("is"));
    }

    int size() {
        return names.length;
    }

    byte[] name(int component) {
        return names[component];
    }

    Kind kind(int component) {
        return kinds[component];
    }

    /** Returns the description of a component of the kind {@link Kind#RECORD}. */
    FlatRecord nested(int component) {
        return Objects.requireNonNull(nested[component]);
    }

    /** Returns the values of the components of {@code payload}. A nested record is replaced by the array of its own. */
    @Nullable Object[] values(Object payload) throws ReflectiveOperationException {
        var values = new @Nullable Object[accessors.length];
        for (int i = 0; i < values.length; i++) {
            var value = accessors[i].invoke(payload);
            values[i] = value != null && kinds[i] == Kind.RECORD ? nested(i).values(value) : value;
        }
        return values;
    }

    /** Creates a record from the values of its components. */
    Object create(Object[] values) throws ReflectiveOperationException {
        return constructor.newInstance(values);
    }
}
