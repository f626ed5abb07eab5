package dev.gyre.core.types;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The components of a record class, with the means to take its instances apart and to create them. Thread-safe.
 *
 * <p>A program opens its packages to particular modules, so each of Gyre's modules gets its shapes from a {@link Cache} that
 * has its own access.
 */
public final class RecordShape implements Composite {
    private static final Cache OF_CORE = new Cache(AccessibleObject::trySetAccessible);
    private static final Object[] NO_ARGUMENTS = {};

    private final Class<?> type;
    private final List<RecordComponent> components;
    private final Method[] accessors;
    private final Constructor<?> constructor;
    private final boolean isOpen;

    /** The shapes of record classes, as one module can access them. */
    public static final class Cache extends ClassCache<RecordShape> {
        private final Predicate<AccessibleObject> opener;

        /**
         * Creates an empty cache.
         *
         * @param opener {@code AccessibleObject::trySetAccessible}, which has the access of the module that names it
         */
        public Cache(Predicate<AccessibleObject> opener) {
            this.opener = opener;
        }

        @Override
        protected RecordShape computeValue(Class<?> type) {
            return new RecordShape(type, opener);
        }
    }

    private RecordShape(Class<?> type, Predicate<AccessibleObject> opener) {
        this.type = type;
        components = List.of(type.getRecordComponents());
        accessors = new Method[components.size()];
        var parameters = new Class<?>[accessors.length];
        boolean areAccessorsOpen = true;
        for (int i = 0; i < accessors.length; i++) {
            accessors[i] = components.get(i).getAccessor();
            parameters[i] = components.get(i).getType();
            areAccessorsOpen &= opener.test(accessors[i]);
        }
        try {
            constructor = type.getDeclaredConstructor(parameters);
        } catch (NoSuchMethodException e) {
            throw new IllegalArgumentException(type.getName() + " has no canonical constructor", e);
        }
        isOpen = opener.test(constructor) && areAccessorsOpen;
    }

    /** Returns the shape of a record class with the access of {@code dev.gyre.core}. */
    public static RecordShape of(Class<?> type) {
        return OF_CORE.get(type);
    }

    /** Returns the record class. */
    public Class<?> type() {
        return type;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public int size() {
        return accessors.length;
    }

    /** Returns the components, in declaration order. */
    public List<RecordComponent> components() {
        return components;
    }

    /** Returns the names of the components, in declaration order. */
    public List<String> names() {
        return components.stream().map(RecordComponent::getName).toList();
    }

    @Override
    public String name(int component) {
        return components.get(component).getName();
    }

    @Override
    public Class<?> typeOf(int component) {
        return accessors[component].getReturnType();
    }

    /** Returns the accessors, in declaration order. */
    public Method[] accessors() {
        return accessors.clone();
    }

    /** Returns the canonical constructor. */
    public Constructor<?> constructor() {
        return constructor;
    }

    /**
     * Returns the value of a component. The record must be {@linkplain #isOpen open}.
     *
     * @throws IllegalArgumentException if the accessor throws
     */
    @Override
    public @Nullable Object get(Object record, int component) {
        try {
            return accessors[component].invoke(record, NO_ARGUMENTS);
        } catch (InvocationTargetException e) {
            throw new IllegalArgumentException(
                    "the accessor " + name(component) + "() of " + type.getName() + " threw " + e.getCause(),
                    e.getCause());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(type.getName() + " is not open", e);
        }
    }

    /** Returns the record that the constructor makes of another's components, or an empty result if it refuses them. */
    public Optional<Object> rebuild(Object record) {
        try {
            return Optional.of(create(values(record)));
        } catch (InvocationTargetException refused) {
            return Optional.empty();
        }
    }

    @Override
    public Object create(@Nullable Object[] values) throws InvocationTargetException {
        try {
            return constructor.newInstance(values);
        } catch (InstantiationException | IllegalAccessException e) {
            throw new IllegalStateException(type.getName() + " is not open", e);
        }
    }
}
