package dev.gyre.flink;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.TreeMap;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.zip.Deflater;

/** A builder of the shaded jar that a user submits to Flink: a program with Gyre and its libraries, but without Flink. */
final class JobJar {
    private static final String SERVICES = "META-INF/services/";

    private final TreeMap<String, byte[]> files = new TreeMap<>();

    private JobJar() {}

    /** Writes a jar whose main class is {@code program}. Of the tests' classes, it has only that one and those nested in it. */
    static Path write(Class<?> program, Path jar) throws IOException {
        var contents = new JobJar();
        for (var entry : ClassPaths.gyre()) {
            contents.add(entry, "");
        }
        contents.add(ClassPaths.locationOf(program), program.getName().replace('.', '/'));

        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.MAIN_CLASS, program.getName());
        try (var out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.setLevel(Deflater.BEST_SPEED);
            for (var file : contents.files.entrySet()) {
                out.putNextEntry(new JarEntry(file.getKey()));
                out.write(file.getValue());
            }
        }
        return jar;
    }

    private void add(Path jarOrFolder, String prefix) throws IOException {
        if (Files.isDirectory(jarOrFolder)) {
            addTree(jarOrFolder, prefix);
        } else {
            try (var jar = FileSystems.newFileSystem(jarOrFolder)) {
                addTree(jar.getPath("/"), prefix);
            }
        }
    }

    private void addTree(Path root, String prefix) throws IOException {
        try (var tree = Files.walk(root)) {
            for (var file : tree.filter(Files::isRegularFile).toList()) {
                var name = root.relativize(file).toString();
                if (name.startsWith(prefix) && isKept(name)) {
                    files.merge(
                            name,
                            Files.readAllBytes(file),
                            (first, next) -> name.startsWith(SERVICES) ? joinLines(first, next) : first);
                }
            }
        }
    }

    private static boolean isKept(String name) {
        return name.startsWith(SERVICES) || !(name.startsWith("META-INF/") || name.equals("module-info.class"));
    }

    private static byte[] joinLines(byte[] first, byte[] next) {
        return ByteBuffer.allocate(first.length + 1 + next.length)
                .put(first)
                .put((byte) '\n')
                .put(next)
                .array();
    }
}
