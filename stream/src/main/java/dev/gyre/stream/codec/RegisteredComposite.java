package dev.gyre.stream.codec;

import dev.gyre.core.types.Composite;
import java.lang.invoke.MethodType;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A registered class that is stored as its parts: the components of a record, or the fields of a bean. */
abstract sealed class RegisteredComposite implements RegisteredType permits RegisteredRecord, RegisteredBean {
    private final String name;
    private final Class<?> type;
    private final int id;
    private final Composite parts;
    private final List<String> names;
    private final Class<?>[] boxed;

    RegisteredComposite(String name, Class<?> type, int id, Composite parts) {
        if (!parts.isOpen()) {
            throw RegisteredType.notAccessible(type);
        }
        this.name = name;
        this.type = type;
        this.id = id;
        this.parts = parts;
        this.names = IntStream.range(0, parts.size()).mapToObj(parts::name).toList();
        this.boxed = IntStream.range(0, parts.size())
                .mapToObj(
                        part -> MethodType.methodType(parts.typeOf(part)).wrap().returnType())
                .toArray(Class<?>[]::new);
    }

    @Override
    public final String name() {
        return name;
    }

    @Override
    public final Class<?> type() {
        return type;
    }

    @Override
    public final int id() {
        return id;
    }

    /** Returns the names of the parts, in the order in which they are written. */
    final List<String> names() {
        return names;
    }

    final @Nullable Object value(Object instance, int part) {
        return parts.get(instance, part);
    }

    /** Returns whether {@code value} can be assigned to a part. */
    final boolean fits(int part, @Nullable Object value) {
        return value == null ? !parts.typeOf(part).isPrimitive() : boxed[part].isInstance(value);
    }

    /** Returns the default for a part that the serialized form lacks. */
    final @Nullable Object absent(int part) {
        return boxed[part] == Optional.class ? Optional.empty() : null;
    }

    /**
     * Constructs an instance from the values of all its parts.
     *
     * @throws InvocationTargetException if the constructor throws
     */
    final Object create(@Nullable Object[] values) throws InvocationTargetException {
        return parts.create(values);
    }
}
