package dev.gyre.core.types;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ClassValue} that keeps neither Gyre nor an application from being unloaded. Thread-safe.
 *
 * <p>A {@code ClassValue} stores each value in its class. A value that is stored in {@code String} thus keeps Gyre's class
 * loader reachable for good, and with it the {@code ClassValue} whose collection would release the value (JDK-8136353). A map
 * has the opposite defect, since it holds the classes of every application that has used it. This cache therefore uses a map for
 * the classes that outlive Gyre, and a {@code ClassValue} for all others. If Gyre is on the system class path, it has no map.
 *
 * @param <T> the type of the values
 */
public abstract class ClassCache<T extends @Nullable Object> {
    private static final boolean IS_UNLOADABLE = ClassLoaders.isUnloadable(ClassCache.class);
    private static final Set<ClassLoader> OUTLIVING = ClassLoaders.outliving(ClassCache.class);

    private final ClassValue<T> inClasses = new ClassValue<>() {
        @Override
        protected T computeValue(Class<?> type) {
            return ClassCache.this.computeValue(type);
        }
    };

    private final Map<Class<?>, Box<T>> ofOutliving = IS_UNLOADABLE ? new ConcurrentHashMap<>() : Map.of();

    /** A value, which may be null. */
    private record Box<T extends @Nullable Object>(T value) {}

    /** Creates an empty cache. */
    protected ClassCache() {}

    /** Returns the value for a class. Threads that race may each compute one, but all receive the same. */
    public final T get(Class<?> type) {
        if (IS_UNLOADABLE && outlivesGyre(type)) {
            return fromMap(type);
        }
        return inClasses.get(type);
    }

    private static boolean outlivesGyre(Class<?> type) {
        var loader = type.getClassLoader();
        return loader == null || OUTLIVING.contains(loader);
    }

    private T fromMap(Class<?> type) {
        var known = ofOutliving.get(type);
        if (known != null) {
            return known.value();
        }
        var computed = new Box<T>(computeValue(type)); // it may call get, which computeIfAbsent does not allow
        var earlier = ofOutliving.putIfAbsent(type, computed);
        return (earlier == null ? computed : earlier).value();
    }

    /** Computes the value for a class. If it throws, nothing is stored. */
    protected abstract T computeValue(Class<?> type);
}
