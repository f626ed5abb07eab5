package dev.gyre.formats;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A record class whose JSON is an object of scalars, and follows from its components alone. {@link FlatJsonReader} and
 * {@link FlatJsonWriter} convert such records several times as fast as Jackson, which sets up a parser or a generator for
 * each line, and they need a fraction of its class loading and compilation.
 *
 * <p>Jackson still defines the format. The reader and the writer handle only the common cases, in which they have the same
 * result as {@link StrictJson}, and leave everything else to it, including all errors.
 *
 * @param constructor the canonical constructor
 * @param fields the components, in order
 */
record FlatRecord<T>(Constructor<T> constructor, List<Field> fields) {
    /** The reader notes the fields that it has seen in the bits of a {@code long}. */
    private static final int MAX_FIELDS = Long.SIZE;

    /** The names of methods that Jackson may take for properties. */
    private static final Pattern BEAN_METHOD = Pattern.compile("(get|is|set).+");

    private static final Map<Class<?>, Kind> KINDS = Map.ofEntries(
            Map.entry(long.class, Kind.LONG),
            Map.entry(Long.class, Kind.LONG),
            Map.entry(int.class, Kind.INT),
            Map.entry(Integer.class, Kind.INT),
            Map.entry(double.class, Kind.DOUBLE),
            Map.entry(Double.class, Kind.DOUBLE),
            Map.entry(boolean.class, Kind.BOOLEAN),
            Map.entry(Boolean.class, Kind.BOOLEAN),
            Map.entry(String.class, Kind.STRING),
            Map.entry(Instant.class, Kind.TIME),
            Map.entry(LocalDate.class, Kind.TIME));

    enum Kind {
        LONG,
        INT,
        DOUBLE,
        BOOLEAN,
        STRING,
        ENUM,
        TIME
    }

    /**
     * A component.
     *
     * @param type the type of the value, which for an {@code Optional} is that of its content
     */
    record Field(String name, Class<?> type, Kind kind, Presence presence, Method accessor) {}

    /** Returns the description of {@code type}, or nothing if only Jackson can convert it. */
    static <T> Optional<FlatRecord<T>> of(Class<T> type) {
        if (!type.isRecord() || isCustomized(type) || hasBeanMethods(type)) {
            return Optional.empty();
        }
        var components = type.getRecordComponents();
        var fields = new ArrayList<Field>();
        var parameters = new Class<?>[components.length];
        for (int i = 0; i < components.length; i++) {
            field(components[i]).ifPresent(fields::add);
            parameters[i] = components[i].getType();
        }
        try {
            var constructor = type.getDeclaredConstructor(parameters);
            boolean isFlat = fields.size() == components.length && !fields.isEmpty() && fields.size() <= MAX_FIELDS;
            return isFlat && constructor.trySetAccessible()
                    ? Optional.of(new FlatRecord<>(constructor, List.copyOf(fields)))
                    : Optional.empty();
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(type.getName() + " has no canonical constructor", e);
        }
    }

    private static Optional<Field> field(RecordComponent component) {
        var type = component.getGenericType() instanceof ParameterizedType generic
                        && generic.getRawType() == Optional.class
                        && generic.getActualTypeArguments()[0] instanceof Class<?> content
                ? content
                : component.getType();
        var kind = type.isEnum() && !isCustomized(type) ? Kind.ENUM : KINDS.get(type);
        var accessor = component.getAccessor();
        return kind != null && accessor.trySetAccessible()
                ? Optional.of(new Field(component.getName(), type, kind, Presence.of(component), accessor))
                : Optional.empty();
    }

    private static boolean hasBeanMethods(Class<?> type) {
        return Stream.concat(Stream.of(type.getMethods()), Stream.of(type.getDeclaredMethods()))
                .anyMatch(method -> method.getDeclaringClass() != Object.class
                        && BEAN_METHOD.matcher(method.getName()).matches());
    }

    /** Returns whether {@code type}, one of its members or one of its interfaces has an annotation for Jackson. */
    private static boolean isCustomized(Class<?> type) {
        var elements = new ArrayList<AnnotatedElement>(List.of(type));
        elements.addAll(List.of(type.getDeclaredFields()));
        elements.addAll(List.of(type.getDeclaredMethods()));
        for (var constructor : type.getDeclaredConstructors()) {
            elements.add(constructor);
            elements.addAll(List.of(constructor.getParameters()));
        }
        return elements.stream().anyMatch(FlatRecord::hasJacksonAnnotation)
                || Stream.of(type.getInterfaces()).anyMatch(FlatRecord::isCustomized);
    }

    /** Also finds the annotations of an application that bundle Jackson's, and those of JavaBeans, which it obeys. */
    private static boolean hasJacksonAnnotation(AnnotatedElement element) {
        return Stream.of(element.getDeclaredAnnotations())
                .flatMap(own -> Stream.concat(
                        Stream.of(own), Stream.of(own.annotationType().getDeclaredAnnotations())))
                .map(annotation -> annotation.annotationType().getName())
                .anyMatch(name -> name.startsWith("com.fasterxml.jackson.") || name.startsWith("java.beans."));
    }
}
