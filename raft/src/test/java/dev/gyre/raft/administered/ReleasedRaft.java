package dev.gyre.raft.administered;

import dev.gyre.testsupport.ReleaseBuilder;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;

/**
 * Loads the Raft module of an earlier commit, and the tests of this package on top of it. Everything else, including the
 * simulator, is the current code.
 */
final class ReleasedRaft extends URLClassLoader {
    private static final String RAFT = "dev.gyre.raft.";

    private ReleasedRaft(Path classes) throws IOException {
        super(
                new URL[] {
                    classes.toUri().toURL(),
                    ReleasedRaft.class.getProtectionDomain().getCodeSource().getLocation()
                },
                ReleasedRaft.class.getClassLoader());
    }

    /** Compiles the Raft module of {@code commit} in an empty folder. */
    static ReleasedRaft of(String commit, Path folder) throws IOException, InterruptedException {
        return new ReleasedRaft(new ReleaseBuilder(commit).compileModule("raft", folder));
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            if (name.startsWith(RAFT)) {
                var loaded = findLoadedClass(name);
                return loaded == null ? findClass(name) : loaded;
            }
            return super.loadClass(name, resolve);
        }
    }
}
