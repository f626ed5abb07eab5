package dev.gyre.maelstrom.cli;

import java.io.File;
import java.io.IOException;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * The jars and class folders of a user's program.
 *
 * @param places absolute paths that exist
 */
record UserClassPath(List<Path> places) {
    static final String FLAG = "--class-path";

    /**
     * Parses the values of the flag as {@code java -cp} does: {@code lib/*} stands for all jars in that folder.
     *
     * @throws UsageError if a jar or folder does not exist
     */
    static UserClassPath of(List<String> values) {
        var places = new ArrayList<Path>();
        for (var value : values) {
            for (var place : absolute(value)) {
                if (place.endsWith("*")) {
                    places.addAll(jarsIn(existing(place.resolveSibling(".").normalize())));
                } else {
                    places.add(existing(place));
                }
            }
        }
        return new UserClassPath(List.copyOf(places));
    }

    /** Splits a class path into absolute paths. */
    static List<Path> absolute(String paths) {
        var places = new ArrayList<Path>();
        for (var place : paths.split(File.pathSeparator, -1)) {
            if (!place.isEmpty()) {
                places.add(Path.of(place).toAbsolutePath().normalize());
            }
        }
        return places;
    }

    private static Path existing(Path place) {
        if (!Files.exists(place)) {
            throw new UsageError(
                    FLAG + " " + place + ": no such jar or folder; check the path, and that the project is built");
        }
        return place;
    }

    private static List<Path> jarsIn(Path folder) {
        try (var files = Files.list(folder)) {
            return files.filter(file -> file.toString().toLowerCase(Locale.ROOT).endsWith(".jar"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new UsageError(FLAG + " " + folder + " cannot be listed: " + e);
        }
    }

    /** Returns a new loader of these classes, in which the workbench's own classes take precedence. */
    URLClassLoader loader() {
        return new URLClassLoader(
                places.stream().map(UserClassPath::url).toArray(URL[]::new), UserClassPath.class.getClassLoader());
    }

    private static URL url(Path place) {
        try {
            return place.toUri().toURL();
        } catch (MalformedURLException e) {
            throw new UsageError(FLAG + " " + place + " cannot be read: " + e.getMessage());
        }
    }
}
