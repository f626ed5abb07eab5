package dev.gyre.stream.operator;

import dev.gyre.core.types.ClassCache;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Constructor;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.function.Function;

/**
 * The copies of a class, each of which has its own JIT profile.
 *
 * <p>The JIT compiler inlines a virtual call only if it has seen one or two targets there. All operators of one class
 * share that class's call sites, so with three maps in a job, the calls of the function and of the next operator in
 * {@code Map.record} become megamorphic. An operator is therefore created from a copy of its class, which is defined from
 * the same bytes as a hidden class, and is used only with one class of function and one of the next operator. Every call in
 * the copy has a single target, and a whole chain compiles to one loop in which records stay in registers. All workers share
 * the copies, and a program that runs a job again finds them compiled.
 *
 * <p>A class that is copied must follow some rules:
 *
 * <ul>
 *   <li>It has exactly one public constructor.
 *   <li>It has no lambda or method reference, because Java 21 cannot link those to a hidden class (JDK-8330467). Such
 *       a class is refused on every JDK.
 *   <li>It has no inner class that captures {@code this}, because a hidden class cannot be named by other classes. To
 *       receive callbacks, it implements the callback interface itself.
 *   <li>It uses no private members of its nested classes, since the copy is not their nestmate.
 *   <li>Other code refers to its instances only by a supertype, since the copy is not a subclass of the original.
 * </ul>
 */
public final class SpecialisedClass {
    private static final MethodHandles.Lookup LOOKUP = MethodHandles.lookup();

    private static final ClassCache<SpecialisedClass> BY_ORIGINAL = lazily(SpecialisedClass::new);

    private final Class<?> original;
    private final byte[] classFile;

    /** The copies by the classes of the next operator and of the function. They keep neither from being unloaded. */
    private final ClassCache<ClassCache<Constructor<?>>> copies;

    private SpecialisedClass(Class<?> original) {
        this.original = original;
        this.classFile = read(original);
        if (new String(classFile, StandardCharsets.ISO_8859_1).contains("java/lang/invoke/LambdaMetafactory")) {
            throw new IllegalArgumentException(original.getName()
                    + " cannot be copied, because it has a lambda or a method reference: move that to another class");
        }
        this.copies = lazily(next -> lazily(function -> define().getConstructors()[0]));
    }

    private static <T> ClassCache<T> lazily(Function<Class<?>, T> compute) {
        return new ClassCache<>() {
            @Override
            protected T computeValue(Class<?> type) {
                return compute.apply(type);
            }
        };
    }

    /**
     * Returns the copies of a class of this module.
     *
     * @throws IllegalStateException if the class file cannot be read
     */
    public static SpecialisedClass of(Class<?> original) {
        return BY_ORIGINAL.get(original);
    }

    private static byte[] read(Class<?> type) {
        var file = type.getName().substring(type.getPackageName().length() + 1) + ".class";
        try (var bytes = type.getResourceAsStream(file)) {
            if (bytes == null) {
                throw new IllegalStateException("cannot find the class file of " + type.getName());
            }
            return bytes.readAllBytes();
        } catch (IOException e) {
            throw new IllegalStateException("cannot read the class file of " + type.getName(), e);
        }
    }

    private Class<?> define() {
        try {
            // A hidden class must be defined by a lookup in its own package.
            var lookup = MethodHandles.privateLookupIn(original, LOOKUP);
            return lookup.defineHiddenClass(classFile, true).lookupClass();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot define a copy of " + original.getName(), e);
        }
    }

    /**
     * Creates an instance with the only public constructor.
     *
     * @param function the class of the function that the instance calls, or any constant if it calls none
     * @param arguments the constructor's arguments, of which the last is the next operator
     */
    public Object create(Class<?> function, Object... arguments) {
        try {
            return copies.get(arguments[arguments.length - 1].getClass())
                    .get(function)
                    .newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    "cannot construct " + original.getName() + " from " + Arrays.toString(arguments), e);
        }
    }
}
