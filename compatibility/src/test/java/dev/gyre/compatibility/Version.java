package dev.gyre.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;

/**
 * One version of Gyre in a class loader of its own, which runs nodes in this JVM. Its nodes share their loaded and
 * compiled classes, which makes them several times cheaper than processes. Third-party libraries are shared with the
 * tests, except for SLF4J, so that each version has its own log file.
 */
final class Version extends URLClassLoader {
    private Version(List<Path> classPath) throws IOException {
        super(ClassPath.urls(classPath), getPlatformClassLoader());
    }

    /** Loads the jars, or folders of classes, of a version that logs to {@code name.log} in {@code folder}. */
    static Version load(String name, Collection<Path> gyre, Path folder) throws IOException {
        var resources = Files.createDirectory(folder.resolve(name + "-resources"));
        var logging = new Properties();
        logging.setProperty(
                "org.slf4j.simpleLogger.logFile", folder.resolve(name + ".log").toString());
        try (var out = Files.newOutputStream(resources.resolve("simplelogger.properties"))) {
            logging.store(out, null);
        }
        var classPath = new ArrayList<>(List.of(resources));
        classPath.addAll(ClassPath.ofNode(gyre));
        classPath.add(ClassPath.locationOf(HostedProgram.class));
        return new Version(classPath);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        return name.startsWith("dev.gyre.") || name.startsWith("org.slf4j.")
                ? super.findClass(name)
                : Version.class.getClassLoader().loadClass(name);
    }

    /** Runs a node on a new thread until its input ends, closes its streams, and returns the future of its exit code. */
    Future<Object> start(HostedProgram program, Path data, InputStream in, OutputStream out) {
        var node = new FutureTask<Object>(() -> {
            try (in;
                    out) {
                var type = loadClass(HostedProgram.class.getName());
                return type.getMethod("run", Path.class, InputStream.class, OutputStream.class)
                        .invoke(type.getField(program.name()).get(null), data, in, out);
            }
        });
        var thread = Thread.ofPlatform().daemon().name("node").unstarted(node);
        thread.setContextClassLoader(this);
        thread.start();
        return node;
    }
}
