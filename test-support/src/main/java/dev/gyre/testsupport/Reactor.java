package dev.gyre.testsupport;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The modules of one build. Maven has no step that runs after all of them, so each leaves a file when its tests have
 * ended, and the one that finds the files of all others is the last.
 *
 * @param folder the folder of these files, which no other build uses
 * @param modules the artifact ids of the modules that have tests
 */
record Reactor(Path folder, List<String> modules) {
    private static final Pattern PROJECT = Pattern.compile("dev\\.gyre:([\\w-]+):");
    private static final Set<String> WITHOUT_TESTS = Set.of("gyre", "gyre-bom");

    /** Reads the text of Maven's {@code reactorProjects}, which has the coordinates of each module. */
    static Reactor parse(Path folder, String projects) {
        return new Reactor(
                folder,
                PROJECT.matcher(projects)
                        .results()
                        .map(project -> project.group(1))
                        .filter(module -> !WITHOUT_TESTS.contains(module))
                        .toList());
    }

    /** Records that the tests of a module have ended, and returns whether those of all modules have. */
    boolean finish(String module) throws IOException {
        if (!modules.contains(module)) {
            throw new IllegalArgumentException(module + " is not among the modules of this build: " + modules);
        }
        Files.writeString(Files.createDirectories(folder).resolve(module), "");
        return modules.stream().map(folder::resolve).allMatch(Files::exists);
    }
}
