package dev.gyre.core.codec;

import com.fasterxml.jackson.databind.Module;
import dev.gyre.core.types.ClassCache;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Optional;

/**
 * Recognizes the classes of the Kotlin compiler, and finds Jackson's module for them. Both work by name, so that Gyre
 * does not depend on Kotlin.
 */
public final class KotlinClasses {
    /** The remedy for a Kotlin class that Jackson cannot handle without its module. */
    static final String ADD_MODULE =
            "Add com.fasterxml.jackson.module:jackson-module-kotlin to the dependencies, in the"
                    + " version of jackson-databind";

    private static final String PACKAGE = "com.fasterxml.jackson.module.kotlin.";

    private static final ClassCache<Boolean> IS_KOTLIN = new ClassCache<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            return Arrays.stream(type.getDeclaredAnnotations())
                    .anyMatch(
                            annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
        }
    };

    /** Loaded only when the mapper is built or a Kotlin class is met. */
    private static final class Installed {
        static final Optional<Module> MODULE = load();
    }

    private KotlinClasses() {}

    private static Optional<Module> load() {
        try {
            var builders = Class.forName(PACKAGE + "KotlinModule$Builder");
            var features = Class.forName(PACKAGE + "KotlinFeature");
            var builder = builders.getConstructor().newInstance();
            // Without these, an object would be decoded as a second instance, and "xPos" be written as "xpos".
            for (var feature : new String[] {"SingletonSupport", "KotlinPropertyNameAsImplicitName"}) {
                builders.getMethod("enable", features)
                        .invoke(builder, features.getField(feature).get(null));
            }
            Class.forName("kotlin.reflect.full.KClasses", false, builders.getClassLoader());
            return Optional.of((Module) builders.getMethod("build").invoke(builder));
        } catch (ReflectiveOperationException | LinkageError absentOrUnusable) {
            return Optional.empty();
        }
    }

    /** Returns Jackson's module for Kotlin, if the application has it. */
    static Optional<Module> module() {
        return Installed.MODULE;
    }

    /** Returns whether the Kotlin compiler has produced a class. */
    public static boolean includes(Class<?> type) {
        return IS_KOTLIN.get(type);
    }

    /** Returns whether a class is that of an {@code object} declaration, whose properties are static fields. */
    static boolean isObject(Class<?> type) {
        return includes(type)
                && Arrays.stream(type.getDeclaredFields())
                        .anyMatch(field -> Modifier.isStatic(field.getModifiers())
                                && field.getName().equals("INSTANCE")
                                && field.getType() == type);
    }

    /** Returns whether a class is a {@code data class}. */
    static boolean isData(Class<?> type) {
        return includes(type)
                && Arrays.stream(type.getDeclaredMethods())
                        .anyMatch(method -> method.getName().startsWith("component1"));
    }
}
