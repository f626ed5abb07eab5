package dev.gyre.core.host.launch;

import dev.gyre.core.disk.DurableFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * The folder with the scripts of a project in {@code bin}, its jars in {@code lib}, and its options and caches in {@code jvm}.
 *
 * <p>A file is replaced only if its content differs, because the JVM refuses a cache whose jars have other modification times.
 * It is replaced by a rename, because a running JVM has it mapped.
 */
record AppFolder(Path root) {
    /** Marks a folder in which obsolete files may be deleted. */
    private static final String MARK = ".gyre-app";

    /** The time of all entries of a jar, so that the same classes give the same file. */
    private static final LocalDateTime ENTRY_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    /** Creates a folder, or opens one that an earlier build has created. */
    static AppFolder open(Path root) throws IOException {
        Files.createDirectories(root);
        if (!Files.exists(root.resolve(MARK)) && !list(root).isEmpty()) {
            throw new IllegalArgumentException(
                    root + " has other files. Delete it, or choose another folder with --output=FOLDER");
        }
        var folder = new AppFolder(root.toRealPath());
        write(root.resolve(MARK), new byte[0]);
        for (var part : List.of(folder.bin(), folder.lib(), folder.jvm())) {
            Files.createDirectories(part);
        }
        return folder;
    }

    Path bin() {
        return root.resolve("bin");
    }

    Path lib() {
        return root.resolve("lib");
    }

    Path jvm() {
        return root.resolve("jvm");
    }

    /** Makes {@code lib} hold just the entries of a class path, and returns them. Folders become jars, which alone are cached. */
    List<Path> copyJars(List<Path> classPath) throws IOException {
        var jars = new ArrayList<Path>();
        for (var entry : classPath) {
            if (Files.exists(entry)) { // a build may name a folder of resources that it has not created
                boolean isFolder = Files.isDirectory(entry);
                var name = isFolder ? "app.jar" : String.valueOf(entry.getFileName());
                var jar = lib().resolve(name);
                for (int number = 2; jars.contains(jar); number++) {
                    jar = lib().resolve(number + "-" + name);
                }
                write(jar, isFolder ? pack(entry) : Files.readAllBytes(entry));
                jars.add(jar);
            }
        }
        for (var file : list(lib())) {
            if (!jars.contains(file)) {
                Files.delete(file);
            }
        }
        return jars;
    }

    private static byte[] pack(Path classes) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var jar = new ZipOutputStream(bytes);
                var files = Files.walk(classes)) {
            for (var file : files.skip(1).sorted().toList()) {
                boolean isFolder = Files.isDirectory(file);
                var name = classes.relativize(file)
                        .toString()
                        .replace(file.getFileSystem().getSeparator(), "/");
                var entry = new ZipEntry(isFolder ? name + "/" : name);
                entry.setTimeLocal(ENTRY_TIME);
                jar.putNextEntry(entry);
                if (!isFolder) {
                    Files.copy(file, jar);
                }
            }
        }
        return bytes.toByteArray();
    }

    /** Gives a file this content, unless it has it. */
    static void write(Path file, byte[] content) throws IOException {
        if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
            DurableFiles.rename(Files.write(Path.of(file + ".new"), content), file);
        }
    }

    static List<Path> list(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            return files.toList();
        }
    }
}
