package dev.gyre.raft;

import java.io.IOException;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import javax.tools.ToolProvider;

/**
 * A class loader that reloads Raft and its tests with one planted bug, and runs seeds and scenarios on them. The
 * production code needs no hooks for this.
 */
final class MutantRunner extends URLClassLoader {
    private static final String PREFIX = "dev.gyre.raft.";

    /** The scenarios run after this many seeds, so that a bug which only they find does not cost a whole sweep. */
    private static final int SEEDS_BEFORE_SCENARIOS = 50;

    private final MutantList list;

    private MutantRunner(MutantList list, URL[] classPath) {
        super(classPath, MutantRunner.class.getClassLoader());
        this.list = list;
    }

    /** Compiles a mutant in an empty folder, and returns a runner for the tests of {@code list}. */
    static MutantRunner of(MutantList list, Mutant mutant, Path folder) throws IOException {
        compile(mutant, folder);
        return new MutantRunner(
                list, new URL[] {folder.toUri().toURL(), location(RaftService.class), location(MutantRunner.class)});
    }

    /** Describes the first seed or scenario that fails, trying the seeds 1 to {@code maxSeeds}. */
    Optional<String> search(int maxSeeds) throws ReflectiveOperationException {
        int early = Math.min(maxSeeds, SEEDS_BEFORE_SCENARIOS);
        var found = failingSeed(1, early);
        if (found.isEmpty()) {
            found = failingScenario();
        }
        return found.isPresent() ? found : failingSeed(early + 1, maxSeeds);
    }

    /** Describes the first seed from {@code first} to {@code last} that fails. */
    Optional<String> failingSeed(long first, long last) throws ReflectiveOperationException {
        var runSeed = loadClass(list.sweep().getName()).getDeclaredMethod("runSeed", long.class);
        runSeed.setAccessible(true);
        for (long seed = first; seed <= last; seed++) {
            try {
                runSeed.invoke(null, seed);
            } catch (InvocationTargetException thrown) {
                var failure = thrown.getCause();
                if (!(failure instanceof RuntimeException || failure instanceof AssertionError)) {
                    throw thrown; // a class that does not link, for example, is not a finding
                }
                var cause = failure.getCause() == null ? failure : failure.getCause();
                return Optional.of("seed " + seed + ": "
                        + cause.toString().lines().findFirst().orElse(""));
            }
        }
        return Optional.empty();
    }

    private Optional<String> failingScenario() throws ReflectiveOperationException {
        for (var scenarios : list.scenarios()) {
            var firstDifference = loadClass(scenarios.getName()).getDeclaredMethod("firstDifference");
            firstDifference.setAccessible(true);
            if (firstDifference.invoke(null) instanceof String found && !found.isEmpty()) {
                return Optional.of(found);
            }
        }
        return Optional.empty();
    }

    private static URL location(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    private static void compile(Mutant mutant, Path folder) throws IOException {
        var source = Files.writeString(folder.resolve(mutant.path().getFileName()), mutant.mutatedSource());
        var compiler = ToolProvider.getSystemJavaCompiler();
        var classPath = System.getProperty("java.class.path");
        var options = List.of("-nowarn", "-proc:none", "-parameters", "-d", folder.toString(), "-cp", classPath);
        var messages = new StringWriter();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            var task = compiler.getTask(messages, files, null, options, null, files.getJavaFileObjects(source));
            if (!task.call()) {
                throw new AssertionError("mutant \"" + mutant.name() + "\" does not compile: " + messages);
            }
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            if (name.startsWith(PREFIX)) {
                var loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
            return super.loadClass(name, resolve);
        }
    }
}
