package dev.gyre.stream;

import dev.gyre.core.NodeContext;
import dev.gyre.testsupport.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * A compiler of mutants. It compiles one class with a planted bug, and loads the package and its tests again with that
 * class in place of the original, so the production code needs no hooks.
 */
final class MutantCompiler {
    private final String prefix;
    private final Path sources;
    private final List<URL> classPath;

    private MutantCompiler(String module, String prefix, List<URL> classPath) {
        this.prefix = prefix;
        this.sources = Checkout.root().resolve(module).resolve("src/main/java").resolve(prefix.replace('.', '/'));
        this.classPath = classPath;
    }

    /** Returns a compiler for the stream module. */
    static MutantCompiler ofStream() {
        return new MutantCompiler("stream", "dev.gyre.stream.", List.of(location(Job.class), location(Mutant.class)));
    }

    /**
     * Returns a compiler for a package of core. Its tests must already be compiled, as they are not on this module's
     * class path.
     */
    static MutantCompiler ofCore(String name) {
        var tests = Checkout.root().resolve("core/target/test-classes");
        if (!Files.isDirectory(tests)) {
            throw new AssertionError("the tests of core are not compiled, in " + tests + ": build it too, with -am");
        }
        return new MutantCompiler(
                "core", "dev.gyre.core." + name + ".", List.of(location(NodeContext.class), url(tests)));
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private static URL url(Path folder) {
        try {
            return folder.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Returns the text of a mutant's file with the bug in it.
     *
     * @throws AssertionError if the quoted code does not occur exactly once
     */
    String mutatedSource(Mutant mutant) {
        String source;
        try {
            source = Files.readString(sourceFile(mutant));
        } catch (IOException e) {
            throw new AssertionError("mutant \"" + mutant.name() + "\": cannot read " + sourceFile(mutant), e);
        }
        long count = Pattern.compile(mutant.code(), Pattern.LITERAL)
                .matcher(source)
                .results()
                .count();
        if (count != 1) {
            throw new AssertionError("mutant \"" + mutant.name() + "\": its code must occur once in " + mutant.file()
                    + ", but occurs " + count + " times; update the quotation");
        }
        return source.replace(mutant.code(), mutant.bug());
    }

    private Path sourceFile(Mutant mutant) {
        return sources.resolve(mutant.file() + ".java");
    }

    /** Compiles a mutant into a new folder below {@code parent}, and returns its class loader. */
    Loader compile(Mutant mutant, Path parent) throws IOException {
        var folder = Files.createTempDirectory(parent, "mutant");
        var file = Files.writeString(folder.resolve(sourceFile(mutant).getFileName()), mutatedSource(mutant));
        var compiler = ToolProvider.getSystemJavaCompiler();
        var libraries = System.getProperty("java.class.path");
        var options = List.of("-nowarn", "-proc:none", "-parameters", "-d", folder.toString(), "-cp", libraries);
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            var task = compiler.getTask(null, files, null, options, null, files.getJavaFileObjects(file));
            if (!task.call()) {
                throw new AssertionError("mutant \"" + mutant.name() + "\" does not compile");
            }
        }
        var urls = new ArrayList<>(classPath);
        urls.addFirst(url(folder));
        return new Loader(prefix, urls.toArray(URL[]::new));
    }

    /** A class loader that reloads a package and its tests, preferring the mutant. */
    static final class Loader extends URLClassLoader {
        private final String prefix;

        private Loader(String prefix, URL[] urls) {
            super(urls, MutantCompiler.class.getClassLoader());
            this.prefix = prefix;
        }

        /**
         * Runs one seed of a simulation, and returns its failure, if any. Other errors than failed assertions, such as a
         * class that cannot be linked, are thrown, because they do not show that the simulation has noticed a bug.
         *
         * @param simulation a static method with the seed as its parameter, as {@code Class#method}
         */
        Optional<Throwable> failure(String simulation, long seed) throws ReflectiveOperationException {
            int separator = simulation.indexOf('#');
            var method = loadClass(prefix + simulation.substring(0, separator))
                    .getDeclaredMethod(simulation.substring(separator + 1), long.class);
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
            var own = findResource(name); // the engine copies classes from their bytes
            return own == null ? super.getResource(name) : own;
        }
    }
}
