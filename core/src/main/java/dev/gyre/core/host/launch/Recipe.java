package dev.gyre.core.host.launch;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * The command line of {@link StartScripts}.
 *
 * @param options the JVM options besides those of the profile
 * @param trainingArguments the arguments that {@code main} gets in a training run
 */
record Recipe(
        Profile profile, Path folder, List<String> options, List<Program> programs, List<String> trainingArguments) {
    static final String USAGE = "StartScripts server|job|short [--output=FOLDER] [JVM_OPTION...]"
            + " MAIN_CLASS[=REQUESTS_FILE]... [-- TRAINING_ARGUMENT...]";

    private static final String OUTPUT = "--output=";

    /** A main class, and the file of requests with which its cache is trained. */
    record Program(String mainClass, Optional<Path> requests) {
        /** Returns the name of the script. */
        String name() {
            return mainClass.substring(mainClass.lastIndexOf('.') + 1);
        }
    }

    /** Parses a command line, or throws an {@link IllegalArgumentException} that says what is wrong with it. */
    static Recipe parse(List<String> words) {
        var first = words.isEmpty() ? "" : words.getFirst();
        var profile = Arrays.stream(Profile.values())
                .filter(each -> each.toString().equals(first))
                .findFirst()
                .orElseThrow(() -> misuse("the first argument must be a profile, but was \"" + first + "\""));
        int end = words.contains("--") ? words.indexOf("--") : words.size();
        var folder = Path.of("target", "app");
        var options = new ArrayList<String>();
        var programs = new ArrayList<Program>();
        for (var word : words.subList(1, end)) {
            if (word.startsWith(OUTPUT)) {
                folder = Path.of(word.substring(OUTPUT.length()));
            } else if (word.equals("--output")) {
                throw misuse("write " + OUTPUT + "FOLDER as one argument");
            } else if (word.startsWith("-")) {
                options.add(word);
            } else {
                programs.add(program(word));
            }
        }
        if (programs.isEmpty()) {
            throw misuse("no main class is given");
        }
        if (programs.stream().map(Program::name).distinct().count() < programs.size()) {
            throw misuse("two main classes have the same simple name, and would get the same script");
        }
        var rest = words.subList(Math.min(end + 1, words.size()), words.size());
        return new Recipe(profile, folder.toAbsolutePath(), options, programs, rest);
    }

    private static Program program(String word) {
        var parts = word.split("=", 2);
        if (ClassLoader.getSystemResource(parts[0].replace('.', '/') + ".class") == null) {
            throw misuse("the class path has no class \"" + parts[0] + "\". Give its name with the package");
        }
        var requests = parts.length == 1
                ? Optional.<Path>empty()
                : Optional.of(Path.of(parts[1]).toAbsolutePath());
        if (requests.isPresent() && !Files.isRegularFile(requests.get())) {
            throw misuse("the file of requests " + requests.get() + " does not exist");
        }
        return new Program(parts[0], requests);
    }

    private static IllegalArgumentException misuse(String reason) {
        return new IllegalArgumentException(reason + System.lineSeparator() + "usage: " + USAGE);
    }
}
