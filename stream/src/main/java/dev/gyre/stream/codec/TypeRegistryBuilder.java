package dev.gyre.stream.codec;

import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Builds a {@link Types} by adding to an existing one. Adding a type also adds the types that it declares as components
 * or permitted subtypes.
 */
final class TypeRegistryBuilder {
    private static final int MAX_NAME = 200;

    private final Map<Class<?>, RegisteredType> byClass;
    private final Map<String, RegisteredType> byName;
    private final SortedMap<String, Comparator<?>> comparators;

    TypeRegistryBuilder(
            Map<Class<?>, RegisteredType> byClass,
            Map<String, RegisteredType> byName,
            SortedMap<String, Comparator<?>> comparators) {
        this.byClass = new LinkedHashMap<>(byClass);
        this.byName = new TreeMap<>(byName);
        this.comparators = new TreeMap<>(comparators);
    }

    Types types() {
        return new Types(byClass, byName, comparators);
    }

    /** Returns the next free id. Zero is that of {@link Types#CHANGE}. */
    private int nextId() {
        return byName.size() + 1;
    }

    private static IllegalArgumentException refused(String text) {
        return new IllegalArgumentException(text);
    }

    /**
     * Adds a type and the types that it refers to.
     *
     * @param name the serialized name, or null for the simple name of the class
     */
    void add(Class<?> type, @Nullable String name) {
        var known = type == Types.CHANGE.type() ? Types.CHANGE : byClass.get(type);
        if (known != null) {
            if (name != null && !known.name().equals(name)) {
                throw refused(type.getName() + " cannot be registered as \"" + name
                        + "\" because it is already registered as \"" + known.name()
                        + "\"; register it by name before any type that contains it");
            }
        } else if (type.isRecord()) {
            var form = new RegisteredRecord(nameOf(type, name), type, nextId());
            put(form);
            for (var component : form.components()) {
                follow(component.getGenericType(), "a component " + component.getName(), type);
            }
        } else if (type.isEnum()) {
            put(new RegisteredType.Constants(nameOf(type, name), type, nextId()));
        } else if (type.isSealed() && Modifier.isAbstract(type.getModifiers()) && name == null) {
            for (var permitted : type.getPermittedSubclasses()) {
                if (!isCoveredByCodec(permitted)) {
                    add(permitted, null);
                }
            }
        } else if (RegisteredBean.obstacle(type).isEmpty() && BuiltIn.of(type) == BuiltIn.NONE) {
            var form = new RegisteredBean(nameOf(type, name), type, nextId());
            put(form);
            for (var field : form.fields()) {
                follow(field.getGenericType(), "a field " + field.getName(), type);
            }
            if (type.isSealed()) {
                Arrays.stream(type.getPermittedSubclasses()).forEach(permitted -> add(permitted, null));
            }
        } else {
            throw refused(whyNotRegistrable(type));
        }
    }

    void add(Class<?> type, @Nullable String name, Codec<Object> codec) {
        if (byClass.containsKey(type)) {
            throw refused(type.getName()
                    + " is already registered; register a codec once, and before any type that contains its class");
        }
        if (type.isArray() || type.isPrimitive()) {
            throw refused(type.getTypeName() + " cannot have a codec, because arrays and primitives are built in;"
                    + " register a codec for the class of the elements, or for a class that wraps the value");
        }
        put(new RegisteredType.Coded(nameOf(type, name), type, nextId(), codec));
    }

    void add(String name, Comparator<?> comparator) {
        if (name.isEmpty() || name.length() > MAX_NAME) {
            throw refused("a comparator must be registered under a name of 1 to " + MAX_NAME
                    + " characters, but the name has " + name.length());
        }
        if (comparators.putIfAbsent(name, comparator) != null) {
            throw refused("two comparators are registered as \"" + name + "\"; give one of them another name");
        }
    }

    private boolean isCoveredByCodec(Class<?> type) {
        return byName.values().stream()
                .anyMatch(form -> form instanceof RegisteredType.Coded coded
                        && coded.coversSubclasses()
                        && coded.type().isAssignableFrom(type));
    }

    private static String whyNotRegistrable(Class<?> type) {
        if (BuiltIn.of(type) != BuiltIn.NONE) {
            return type.getTypeName() + " is built in and needs no registration"
                    + (type.isArray() ? "; register the class of its elements instead" : "");
        }
        if (type.isSealed() && Modifier.isAbstract(type.getModifiers())) {
            return type.getName() + " is sealed and cannot be given a name, because each of its subtypes has its own;"
                    + " register it without a name";
        }
        return type.getName() + " is not a record, an enum, a sealed interface or a JavaBean ("
                + RegisteredBean.obstacle(type).orElseThrow() + "), so it needs a codec; call flow.types("
                + type.getSimpleName() + ".class, codec) before registering any type that contains it";
    }

    private static String nameOf(Class<?> type, @Nullable String name) {
        // The records of built-in operators must leave their simple names to the application.
        boolean isOwn =
                List.of("dev.gyre.stream.table", "dev.gyre.stream.process").contains(type.getPackageName());
        var prefix = isOwn ? "gyre." : "";
        var given = name == null ? prefix + type.getSimpleName() : name;
        if (given.isEmpty() || given.length() > MAX_NAME) {
            throw refused(type.getName() + " must be registered under a name of 1 to " + MAX_NAME
                    + " characters, but the name has " + given.length());
        }
        return given;
    }

    @SuppressWarnings("GetClassOnEnum") // a constant with a body has its own class, by which values are looked up
    private void put(RegisteredType form) {
        var other = byName.putIfAbsent(form.name(), form);
        if (other != null) {
            throw refused(form.type().getName() + " and " + other.type().getName() + " would both be called \""
                    + form.name() + "\" in snapshots; first register one of them under another name, with"
                    + " flow.types(\"name\", " + form.type().getSimpleName() + ".class)");
        }
        byClass.put(form.type(), form);
        if (form instanceof RegisteredType.Constants constants) {
            for (var constant : constants.all()) {
                byClass.put(constant.getClass(), form);
            }
        }
    }

    /**
     * Registers the types that a member can hold, as far as its declaration shows them.
     *
     * @param member describes the component or field in error messages
     */
    private void follow(Type declared, String member, Class<?> owner) {
        switch (declared) {
            case Class<?> type when type.isArray() -> follow(type.getComponentType(), member, owner);
            case Class<?> type -> followClass(type, member, owner);
            case ParameterizedType type -> {
                follow(type.getRawType(), member, owner);
                for (var argument : type.getActualTypeArguments()) {
                    follow(argument, member, owner);
                }
            }
            case WildcardType type -> {
                for (var bound : type.getUpperBounds()) {
                    follow(bound, member, owner);
                }
            }
            case GenericArrayType type -> follow(type.getGenericComponentType(), member, owner);
            default -> {} // a type variable: its values are checked when they are written
        }
    }

    private void followClass(Class<?> type, String member, Class<?> owner) {
        if (byClass.containsKey(type) || isCoveredByCodec(type)) {
            return;
        }
        // Even a built-in enum is registered, because snapshots may refer to it as a registered type.
        if (type.isRecord() || type.isEnum() || (type.isSealed() && type.getClassLoader() != null)) {
            add(type, null);
            return;
        }
        boolean holdsSubclasses = Modifier.isAbstract(type.getModifiers()) || type == Object.class;
        if (type.isPrimitive() || holdsSubclasses || BuiltIn.of(type) != BuiltIn.NONE) {
            return;
        }
        var obstacle = RegisteredBean.obstacle(type);
        if (obstacle.isPresent()) {
            throw refused(owner.getName() + " has " + member + " of type " + type.getTypeName()
                    + ", which is not among the types that this job can serialize, and not a JavaBean ("
                    + obstacle.get() + "); use a supported type, or register a codec for it before registering "
                    + owner.getSimpleName());
        }
        add(type, null);
    }
}
