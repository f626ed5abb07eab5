package dev.gyre.core.explain;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Finds the source files of the user's classes, in the layouts of Maven and Gradle and next to the class path. */
final class Sources {
    private static final List<String> FOLDERS =
            List.of("src/main/java", "src/test/java", "src/main/kotlin", "src/test/kotlin", "src", "");

    /** The distance from Gradle's {@code build/classes/java/main} to its project. */
    private static final int PARENTS_MAX = 4;

    private final Set<Class<?>> classes = new LinkedHashSet<>();
    private final Map<String, List<String>> files = new TreeMap<>();

    void searchNear(Class<?> type) {
        classes.add(type);
    }

    /** Returns the lines of the file that contains {@code line}, or an empty list if it cannot be found or read. */
    List<String> fileOf(SourceLine line) {
        var folder = line.className().substring(0, line.className().lastIndexOf('.') + 1);
        return files.computeIfAbsent(folder.replace('.', '/') + line.file(), this::read);
    }

    private List<String> read(String name) {
        try {
            var file = Stream.concat(classes.stream().flatMap(Sources::projects), Stream.of(Path.of("")))
                    .distinct()
                    .flatMap(project -> FOLDERS.stream().map(project::resolve))
                    .map(folder -> folder.resolve(name))
                    .filter(Files::isRegularFile)
                    .findFirst();
            return file.isPresent() ? Files.readAllLines(file.get()) : List.of();
        } catch (IOException | IllegalArgumentException unreadable) {
            return List.of(); // the page still names the file and the line
        }
    }

    private static Stream<Path> projects(Class<?> type) {
        var source = type.getProtectionDomain().getCodeSource();
        var location = source == null ? null : source.getLocation();
        if (location == null || !location.getProtocol().equals("file")) {
            return Stream.empty();
        }
        try {
            return Stream.iterate(Path.of(location.toURI()), Objects::nonNull, Path::getParent)
                    .limit(PARENTS_MAX + 1);
        } catch (URISyntaxException notAPath) {
            return Stream.empty();
        }
    }
}
