package dev.gyre.jdbc.testing;

import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The installed PostgreSQL executables, and the user that runs them.
 *
 * @param bin the folder of the executables
 * @param asUser the command prefix that switches to that user
 */
record PostgresPrograms(Path bin, List<String> asUser) {
    /** Returns the folder of the executables. */
    static Path find() throws FileNotFoundException {
        var named = Stream.ofNullable(System.getProperty("postgres.bin")).map(Path::of);
        var path = Arrays.stream(
                        Objects.requireNonNullElse(System.getenv("PATH"), "").split(File.pathSeparator))
                .map(Path::of);
        var debian = Stream.ofNullable(new File("/usr/lib/postgresql").listFiles())
                .flatMap(Arrays::stream)
                .sorted(Comparator.comparing(File::getName).reversed())
                .map(version -> version.toPath().resolve("bin"));
        return Stream.of(named, path, debian)
                .flatMap(folders -> folders)
                .filter(PostgresPrograms::areIn)
                .findFirst()
                .orElseThrow(() -> new FileNotFoundException(
                        "PostgreSQL is not installed. Install it (apt-get install postgresql), or give the"
                                + " folder of initdb with -Dpostgres.bin=…"));
    }

    static boolean areIn(Path folder) {
        return Files.isExecutable(folder.resolve("initdb")) && Files.isExecutable(folder.resolve("postgres"));
    }

    /**
     * Returns the command prefix for running PostgreSQL, which refuses to run as root, and gives the folder to that
     * user.
     */
    static List<String> asUser(Path folder) throws IOException {
        if (!"root".equals(System.getProperty("user.name"))) {
            return List.of();
        }
        var known = folder.getFileSystem().getUserPrincipalLookupService();
        for (var user : List.of("postgres", "nobody")) {
            try {
                Files.setOwner(folder, known.lookupPrincipalByName(user));
            } catch (UserPrincipalNotFoundException e) {
                continue;
            }
            return List.of("setpriv", "--reuid=" + user, "--regid=" + group(known, user), "--clear-groups");
        }
        throw new IOException("PostgreSQL does not run as root, and there is no user postgres or nobody: add one");
    }

    private static String group(UserPrincipalLookupService known, String user) throws IOException {
        try {
            return known.lookupPrincipalByGroupName(user).getName();
        } catch (UserPrincipalNotFoundException e) {
            return "nogroup"; // Debian's group for the user nobody
        }
    }

    List<String> command(String program, String... arguments) {
        var command = new ArrayList<String>();
        command.add(bin.resolve(program).toString());
        command.addAll(List.of(arguments));
        return command;
    }
}
