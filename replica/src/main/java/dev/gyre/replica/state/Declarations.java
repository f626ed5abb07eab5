package dev.gyre.replica.state;

import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.types.ClassCache;
import dev.gyre.replica.Since;
import java.lang.annotation.Annotation;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the annotations of a command declare, including those of all values in it.
 *
 * @param version the highest {@link Since}
 * @param role the {@link Requires} of the command's own class, if it has one
 * @param innerRole the strictest {@link Requires} of the values in it
 */
public record Declarations(int version, Optional<Role> role, Optional<Role> innerRole) {
    /**
     * What is known about a class without an instance.
     *
     * @param fields its fields that may lead to an annotated value. Most commands have none.
     */
    private record OfClass(Declarations own, List<Field> fields, boolean isJdk) {}

    private static final ClassCache<OfClass> CLASSES = new ClassCache<>() {
        @Override
        protected OfClass computeValue(Class<?> type) {
            var fields = fieldsOf(type)
                    .filter(field ->
                            reachableFrom(field.getGenericType()).stream().anyMatch(Declarations::mayDeclare))
                    .filter(Field::trySetAccessible)
                    .toList();
            return new OfClass(ownOf(type), fields, isJdk(type));
        }
    };

    /** Returns the declarations of a command. */
    static Declarations of(Object command) {
        var known = CLASSES.get(command.getClass());
        boolean isContainer = known.isJdk && !(command instanceof Comparable || command instanceof byte[]);
        if (known.fields.isEmpty() && !isContainer) {
            return known.own;
        }
        var result = known.own;
        var seen = Collections.newSetFromMap(new IdentityHashMap<>());
        var open = new ArrayDeque<>(partsOf(command));
        for (var value = open.poll(); value != null; value = open.poll()) {
            if (seen.add(value)) {
                result = result.containing(CLASSES.get(value.getClass()).own);
                open.addAll(partsOf(value));
            }
        }
        return result;
    }

    /** Returns the highest version of any value that a command of the given type can contain. */
    static int highestVersion(Collection<Class<?>> types) {
        return types.stream()
                .flatMap(type -> reachableFrom(type).stream())
                .mapToInt(type -> ownOf(type).version)
                .max()
                .orElse(1);
    }

    /** Returns the role that a sender needs, given the one for a command without an annotation. */
    public Role roleOr(Role usual) {
        return stricter(Optional.of(role.orElse(usual)), innerRole).orElseThrow();
    }

    private Declarations containing(Declarations inner) {
        return new Declarations(Math.max(version, inner.version), role, stricter(innerRole, inner.role));
    }

    private static Optional<Role> stricter(Optional<Role> one, Optional<Role> other) {
        return one.isEmpty() || (other.isPresent() && other.get().compareTo(one.get()) > 0) ? other : one;
    }

    private static Declarations ownOf(Class<?> type) {
        int version = nearest(type, Since.class).map(Since::value).orElse(1);
        if (version < 1) {
            throw new IllegalArgumentException(
                    type.getName() + " has @Since(" + version + "), but versions start at 1");
        }
        return new Declarations(version, nearest(type, Requires.class).map(Requires::value), Optional.empty());
    }

    private static <A extends Annotation> Optional<A> nearest(Class<?> type, Class<A> annotation) {
        return Optional.ofNullable(type.getAnnotation(annotation))
                .or(() -> Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()))
                        .flatMap(parent -> nearest(parent, annotation).stream())
                        .findFirst());
    }

    /** Returns whether a value that is declared as this class can have annotations, its own or a subclass's. */
    private static boolean mayDeclare(Class<?> type) {
        boolean isOpen = !Modifier.isFinal(type.getModifiers()) && !type.isSealed() && !type.isEnum();
        var own = ownOf(type);
        return type == Object.class || (isOpen && !isJdk(type)) || own.version > 1 || own.role.isPresent();
    }

    private static boolean isJdk(Class<?> type) {
        return type.isArray() || type.getClassLoader() == null || type.getName().startsWith("java.");
    }

    private static Stream<Field> fieldsOf(Class<?> type) {
        return Stream.<Class<?>>iterate(type, owner -> owner != null && !isJdk(owner), Class::getSuperclass)
                .filter(owner -> !owner.isEnum())
                .flatMap(owner -> Stream.of(owner.getDeclaredFields()))
                .filter(field -> (field.getModifiers() & (Modifier.STATIC | Modifier.TRANSIENT)) == 0)
                .filter(field -> !field.isSynthetic());
    }

    /** Returns the classes that a declaration leads to, through type arguments, fields and permitted subclasses. */
    private static Set<Class<?>> reachableFrom(Type declared) {
        var classes = new LinkedHashSet<Class<?>>();
        var open = new ArrayDeque<>(List.of(declared));
        for (var type = open.poll(); type != null; type = open.poll()) {
            switch (type) {
                case Class<?> array when array.isArray() -> open.add(array.getComponentType());
                case Class<?> raw -> {
                    if (classes.add(raw) && !isJdk(raw)) {
                        fieldsOf(raw).forEach(field -> open.add(field.getGenericType()));
                        open.addAll(raw.isSealed() ? List.of(raw.getPermittedSubclasses()) : List.of());
                    }
                }
                case ParameterizedType generic -> {
                    open.add(generic.getRawType());
                    open.addAll(List.of(generic.getActualTypeArguments()));
                }
                case GenericArrayType array -> open.add(array.getGenericComponentType());
                case WildcardType wildcard -> open.addAll(List.of(wildcard.getUpperBounds()));
                default -> classes.add(Object.class);
            }
        }
        return classes;
    }

    private static List<Object> partsOf(Object value) {
        Stream<? extends @Nullable Object> parts = switch (value) {
            case Collection<?> items -> items.stream();
            case Map<?, ?> map -> Stream.concat(map.keySet().stream(), map.values().stream());
            case Optional<?> optional -> optional.stream();
            case Object[] array -> Arrays.stream(array);
            default -> CLASSES.get(value.getClass()).fields.stream().map(field -> read(field, value));
        };
        return parts.<Object>flatMap(Stream::ofNullable).toList();
    }

    private static @Nullable Object read(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(field + " was made accessible", e);
        }
    }
}
