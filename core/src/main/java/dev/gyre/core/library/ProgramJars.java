package dev.gyre.core.library;

import dev.gyre.core.log.SafeLogger;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.ZipException;
import org.slf4j.Logger;

/** The jars of a program: those of the module path, the class path, and their manifests. */
public final class ProgramJars {
    private static final Logger log = SafeLogger.of(ProgramJars.class);

    private ProgramJars() {}

    /** Returns the CRC32C of a file. */
    public static long crcOf(Path file) throws IOException {
        try (var in = new CheckedInputStream(Files.newInputStream(file), new CRC32C())) {
            in.transferTo(OutputStream.nullOutputStream());
            return in.getChecksum().getValue();
        }
    }

    /** Returns the jars of this process. */
    public static List<Path> ofThisProcess() {
        try {
            return of(System.getProperty("java.class.path", ""), System.getProperty("jdk.module.path", ""));
        } catch (IOException e) {
            throw new IllegalStateException("the jars of the program cannot be read: " + e, e);
        }
    }

    /** Returns the jar from which a class comes, or the class files beside it if it comes from a folder. */
    public static List<Path> ofClass(Class<?> type) {
        var source = type.getProtectionDomain().getCodeSource();
        var location = source == null ? null : source.getLocation();
        if (location == null || !location.getProtocol().equals("file")) {
            return List.of(); // such as a jar within a jar of the process
        }
        try {
            var root = Path.of(location.toURI());
            return Files.isDirectory(root) ? classFiles(root, type) : List.of(root);
        } catch (IOException | URISyntaxException e) {
            throw new IllegalStateException("the code of " + type.getName() + " cannot be read: " + e, e);
        }
    }

    /** The folder may be the working directory, so only that of the topmost package is searched. */
    private static List<Path> classFiles(Path folder, Class<?> type) throws IOException {
        var topmost = type.getPackageName().split("\\.", 2)[0];
        try (var files = Files.walk(folder.resolve(topmost), topmost.isEmpty() ? 1 : Integer.MAX_VALUE)) {
            return files.filter(file -> file.toString().endsWith(".class")).toList();
        }
    }

    static List<Path> of(String classPath, String modulePath) throws IOException {
        Set<Path> jars = new LinkedHashSet<>();
        for (var entry : entries(classPath)) {
            add(entry, jars);
        }
        for (var entry : entries(modulePath)) {
            try (var files = Files.isDirectory(entry) ? Files.list(entry) : Stream.of(entry)) {
                files.filter(file -> file.toString().endsWith(".jar") && Files.isRegularFile(file))
                        .forEach(jars::add);
            }
        }
        return List.copyOf(jars);
    }

    private static List<Path> entries(String path) {
        return Stream.of(path.split(File.pathSeparator))
                .filter(entry -> !entry.isEmpty())
                .map(Path::of)
                .toList();
    }

    private static void add(Path entry, Set<Path> jars) throws IOException {
        if (!Files.isRegularFile(entry)) {
            return;
        }
        var path = entry.toRealPath();
        try (var jar = new JarFile(path.toFile(), /* verify= */ false)) {
            var manifest = jar.getManifest();
            var further = manifest == null ? null : manifest.getMainAttributes().getValue(Attributes.Name.CLASS_PATH);
            if (jars.add(path) && further != null) {
                for (var reference : further.strip().split(" +", -1)) {
                    addReference(path, reference, jars);
                }
            }
        } catch (ZipException e) {
            log.debug("{} is not a jar, so the JVM ignores it", path, e);
        }
    }

    private static void addReference(Path jar, String reference, Set<Path> jars) throws IOException {
        try {
            var uri = jar.toUri().resolve(new URI(reference));
            if ("file".equals(uri.getScheme())) {
                add(Path.of(uri), jars);
            }
        } catch (URISyntaxException | IllegalArgumentException e) {
            log.warn(
                    "{} refers to {}, which is not a file, so its changes are not noticed: {}",
                    jar,
                    reference,
                    e.toString());
        }
    }
}
