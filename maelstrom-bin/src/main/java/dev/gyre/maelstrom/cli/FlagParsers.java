package dev.gyre.maelstrom.cli;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import picocli.CommandLine.ParameterException;

/** Parses and validates flag values. Invalid values cause a {@link UsageError}. */
final class FlagParsers {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double SECONDS_MAX = 1e6;
    private static final int WORKERS_MAX = 10_000;

    private FlagParsers() {}

    /** Returns the number of workers for a {@code --concurrency} value such as {@code 4} or {@code 2n}. */
    static int workers(String concurrency, int nodes) {
        boolean multiple = concurrency.endsWith("n");
        String digits = multiple ? concurrency.substring(0, concurrency.length() - 1) : concurrency;
        if (!digits.matches("[0-9]{1,6}")) {
            throw new UsageError("--concurrency must be a number such as 4, or a multiple of the node count such as"
                    + " 2n, but was " + concurrency);
        }
        int workers = Integer.parseInt(digits) * (multiple ? nodes : 1);
        if (workers < 1 || workers > WORKERS_MAX) {
            throw new UsageError("--concurrency " + concurrency + " gives " + workers + " workers, but must give 1 to "
                    + WORKERS_MAX);
        }
        return workers;
    }

    /** Converts a flag's value from seconds to nanoseconds. */
    static long nanos(String flag, double seconds) {
        if (!(seconds >= 0 && seconds <= SECONDS_MAX)) {
            throw new UsageError(flag + " must be from 0 to 1000000 seconds, but was " + seconds);
        }
        return Math.round(seconds * NANOS_PER_SECOND);
    }

    /** Checks that a file is executable, and returns its absolute path. */
    static Path executable(String flag, Path given) {
        var file = given.toAbsolutePath().normalize();
        if (!Files.exists(file)) {
            throw new UsageError(flag + " " + given + ": there is no such file; relative paths are resolved against "
                    + Path.of("").toAbsolutePath());
        }
        if (Files.isDirectory(file)) {
            throw new UsageError(flag + " " + given + " is a folder; specify an executable file");
        }
        if (!Files.isExecutable(file)) {
            throw new UsageError(flag + " " + given + " is not executable; try chmod +x " + given);
        }
        try {
            return followed(file);
        } catch (IOException e) {
            throw new UsageError(flag + " " + given + " is a broken symbolic link: " + e.getMessage());
        }
    }

    /** Returns the executable that a shell would find under a name, if there is one. */
    static Optional<Path> onPath(String name) {
        return Optional.ofNullable(System.getenv("PATH")).stream()
                .flatMap(path -> Arrays.stream(path.split(File.pathSeparator, -1)))
                .map(folder -> Path.of(folder, name))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /**
     * Follows symbolic links, because a script looks for its files next to its real location. A link to a file in the
     * same folder is not followed, since a program may use the link's name to decide what to do.
     */
    private static Path followed(Path file) throws IOException {
        var at = real(file);
        while (Files.isSymbolicLink(at)) {
            var next = real(at.resolveSibling(Files.readSymbolicLink(at)));
            if (next.resolveSibling("").equals(at.resolveSibling(""))) {
                return at;
            }
            at = next;
        }
        return at;
    }

    /** Resolves links in the file's parent folders, but not the file itself. */
    private static Path real(Path file) throws IOException {
        var absolute = file.toAbsolutePath();
        var folder = absolute.getParent();
        var name = absolute.getFileName();
        return folder == null || name == null ? absolute : folder.toRealPath().resolve(name);
    }

    static void atLeastOne(String flag, int value) {
        if (value < 1) {
            throw new UsageError(flag + " must be at least 1, but was " + value);
        }
    }

    static void fromOneTo(int max, String flag, int value) {
        atLeastOne(flag, value);
        if (value > max) {
            throw new UsageError(flag + " must be at most " + max + ", but was " + value);
        }
    }

    /** Returns the enum constant whose lower-case name is {@code name}. */
    static <E extends Enum<E>> E constant(String what, String name, E[] constants) {
        var names = Arrays.stream(constants)
                .map(it -> it.name().toLowerCase(Locale.ROOT))
                .toList();
        if (!names.contains(name)) {
            throw unknown(what, name, names);
        }
        return constants[names.indexOf(name)];
    }

    static UsageError unknown(String what, String name, Collection<String> known) {
        return new UsageError("unknown " + what + " \"" + name + "\"." + SpellingSuggestions.didYouMean(name, known)
                + " Valid values: " + String.join(", ", known));
    }

    /** Returns the first line of picocli's error message, followed by a pointer to the help. */
    static String explain(ParameterException e) {
        var first = Optional.ofNullable(e.getMessage())
                .flatMap(message -> message.lines().findFirst())
                .orElse("bad arguments");
        return first + "." + seeHelp(e);
    }

    static String seeHelp(ParameterException e) {
        return " See " + e.getCommandLine().getCommandSpec().qualifiedName() + " --help";
    }
}
