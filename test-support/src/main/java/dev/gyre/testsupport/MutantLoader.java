package dev.gyre.testsupport;

import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A class loader that loads a package and its tests anew, with a {@link Mutation} in place of one class. */
public final class MutantLoader extends URLClassLoader {
    private final String prefix;

    MutantLoader(String prefix, List<Path> classPath) throws MalformedURLException {
        super(new URL[0], MutantLoader.class.getClassLoader());
        this.prefix = prefix;
        for (var location : classPath) {
            addURL(location.toUri().toURL());
        }
    }

    /** Returns the jar or folder that a class was loaded from. */
    public static Path locationOf(Class<?> type) {
        return Path.of(URI.create(
                type.getProtectionDomain().getCodeSource().getLocation().toString()));
    }

    /**
     * Calls a static method with a seed, and returns its failure, if any. Errors other than failed assertions, such as
     * a class that cannot be linked, are thrown, because they do not show that a simulation has noticed the bug.
     */
    public Optional<Throwable> failure(String className, String methodName, long seed)
            throws ReflectiveOperationException {
        var method = loadClass(className).getDeclaredMethod(methodName, long.class);
        method.setAccessible(true);
        try {
            method.invoke(null, seed);
            return Optional.empty();
        } catch (InvocationTargetException e) {
            var cause = e.getCause();
            if (cause instanceof RuntimeException || cause instanceof AssertionError) {
                return Optional.ofNullable(cause);
            }
            throw e;
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            if (name.startsWith(prefix)) {
                var loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
            return super.loadClass(name, resolve);
        }
    }

    @Override
    public @Nullable URL getResource(String name) {
        var own = findResource(name); // the stream engine copies classes from their bytes
        return own == null ? super.getResource(name) : own;
    }
}
