package dev.gyre.testsupport;

import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;

/**
 * A bug that is planted in one source file. The file is compiled again and replaces the original class, so the production
 * code needs no hooks.
 *
 * @param name a description of the bug
 * @param code the code to replace, which must occur exactly once
 * @param bug the replacement
 */
public record Mutation(String name, Path file, String code, String bug) {
    /**
     * Returns the text of the file with the bug in it.
     *
     * @throws AssertionError if the code does not occur exactly once
     */
    public String source() throws IOException {
        var source = Files.readString(file);
        long count =
                Pattern.compile(code, Pattern.LITERAL).matcher(source).results().count();
        if (count != 1) {
            throw new AssertionError("mutant \"" + name + "\": its code must occur once in " + file + ", but occurs "
                    + count + " times; update the quotation");
        }
        return source.replace(code, bug);
    }

    /**
     * Compiles the file with the bug into a new folder below {@code parent}.
     *
     * @param prefix the start of the names of the classes to load anew, such as {@code dev.gyre.raft.}
     * @param classPath the jars and folders that have those classes, including the tests
     */
    public MutantLoader compile(Path parent, String prefix, List<Path> classPath) throws IOException {
        var folder = Files.createTempDirectory(parent, "mutant");
        var mutated = Files.writeString(folder.resolve(file.getFileName()), source());
        var compiler = ToolProvider.getSystemJavaCompiler();
        var libraries = System.getProperty("java.class.path");
        var options = List.of("-nowarn", "-proc:none", "-parameters", "-d", folder.toString(), "-cp", libraries);
        var messages = new StringWriter();
        try (var files = compiler.getStandardFileManager(null, null, null)) {
            var task = compiler.getTask(messages, files, null, options, null, files.getJavaFileObjects(mutated));
            if (!task.call()) {
                throw new AssertionError("mutant \"" + name + "\" does not compile: " + messages);
            }
        }
        var locations = new ArrayList<>(classPath);
        locations.addFirst(folder);
        return new MutantLoader(prefix, locations);
    }
}
