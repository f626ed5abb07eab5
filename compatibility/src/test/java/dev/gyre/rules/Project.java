package dev.gyre.rules;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The classes and sources of all modules. */
final class Project {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();

    /** The modules that are published for applications to depend on. */
    static final List<String> LIBRARIES = List.of(
            "core",
            "raft",
            "stream",
            "admin",
            "replica",
            "net",
            "junit",
            "workloads",
            "connectors/kafka",
            "connectors/jdbc",
            "connectors/postgres",
            "connectors/formats",
            "connectors/parquet",
            "connectors/registry",
            "connectors/s3",
            "connectors/rocksdb",
            "connectors/flink");

    /** The other modules that the rules apply to. {@code test-support} is test code, and is exempt like the tests. */
    private static final List<String> APPLICATIONS =
            List.of("connectors/kubernetes", "connectors/orders", "examples", "maelstrom-bin", "bench");

    private Project() {}

    /** Returns the main classes of all modules that are built. They are imported once, because that takes seconds. */
    static JavaClasses classes() {
        return Imported.CLASSES;
    }

    /** Returns the main classes of one module. */
    static List<JavaClass> classesOf(String module) {
        var folder = file(module).resolve("target/classes");
        var own = classes().stream()
                .filter(type -> Path.of(type.getSource().orElseThrow().getUri()).startsWith(folder))
                .toList();
        if (own.isEmpty()) {
            throw new IllegalStateException(module + " is not built: add -am to Maven's arguments");
        }
        return own;
    }

    private static final class Imported {
        static final JavaClasses CLASSES = new ClassFileImporter()
                .importPaths(Stream.concat(LIBRARIES.stream(), APPLICATIONS.stream())
                        .map(module -> ROOT.resolve(module).resolve("target/classes"))
                        .filter(Files::isDirectory)
                        .toList());
    }

    /** Returns all Java source files, including those of tests. */
    static List<Path> sources() throws IOException {
        var sources = new TreeSet<Path>();
        Files.walkFileTree(ROOT, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
                // Other processes create and delete files there, which would fail the walk.
                boolean isOutput = folder.endsWith("target") || folder.endsWith(".git") || folder.equals(file("store"));
                return isOutput ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(".java")) {
                    sources.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return List.copyOf(sources);
    }

    /** Returns the file at a path that is relative to the project's root. */
    static Path file(String path) {
        return ROOT.resolve(path);
    }

    /** Returns the path of a file relative to the project's root. */
    static String name(Path file) {
        return ROOT.relativize(file).toString();
    }
}
