package dev.gyre.operator.story;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;

/** A main class and its jars, which stand for a container image. */
final class Image {
    private final Programs programs;
    private final Path folder;
    private final Class<?> main;
    private final String classPath;
    private final Path loadedClasses;
    private final Path archive;
    private boolean listing;
    private boolean archived;

    /** Creates an image from this JVM's class path, without the jars whose names begin with a match of {@code without}. */
    Image(Programs programs, Path folder, Class<?> main, Pattern without) throws IOException {
        this.programs = programs;
        this.folder = Files.createDirectories(folder);
        this.main = main;
        loadedClasses = folder.resolve("loaded.classlist");
        archive = folder.resolve("classes.jsa");
        var jars = new ArrayList<String>();
        for (var entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            var path = Path.of(entry).toAbsolutePath();
            if (Files.isDirectory(path)) {
                jars.add(pack(path, folder.resolve(jars.size() + ".jar").toString()));
            } else if (!without.matcher(path.getFileName().toString()).lookingAt()) {
                jars.add(path.toString());
            }
        }
        classPath = String.join(File.pathSeparator, jars);
    }

    /** A class archive can be made only from jars. */
    private static String pack(Path classes, String jar) {
        var tool = ToolProvider.findFirst("jar").orElseThrow();
        assertThat(tool.run(System.out, System.err, "-c0f", jar, "-C", classes.toString(), "."))
                .isZero();
        return jar;
    }

    /** Returns the command that starts the image. The first process lists its classes for {@link #archiveClasses}. */
    synchronized List<String> command(List<String> arguments) {
        var words = new ArrayList<String>();
        if (archived) {
            words.add("-XX:SharedArchiveFile=" + archive);
        } else if (!listing) {
            listing = true;
            words.add("-XX:DumpLoadedClassList=" + loadedClasses);
        }
        words.addAll(List.of("-cp", classPath, main.getName()));
        words.addAll(arguments);
        return programs.java(words);
    }

    /** Archives the classes that the first process has loaded so far, which shortens later starts. */
    void archiveClasses() throws IOException {
        var text = Files.readString(loadedClasses);
        var wholeLines =
                Files.writeString(folder.resolve("archived.classlist"), text.substring(0, text.lastIndexOf('\n') + 1));
        programs.check(
                Map.of(),
                programs.java(List.of(
                        "-Xshare:dump",
                        "-XX:SharedClassListFile=" + wholeLines,
                        "-XX:SharedArchiveFile=" + archive,
                        "-cp",
                        classPath)));
        synchronized (this) {
            archived = true;
        }
    }
}
