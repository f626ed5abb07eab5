package dev.gyre.testsupport;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/** An external program that some tests start. A test declares it with {@link Needs}. */
public enum Program {
    APICURIO("apicurio-registry", ".ci/registry FOLDER, and put FOLDER on the PATH"),
    CHROMIUM("chromium", "apt-get install chromium"),
    DUCKDB("duckdb", "micromamba install -c conda-forge duckdb-cli"),
    GIT("git", "apt-get install git"),
    IP("ip", "apt-get install iproute2"),
    LOGROTATE("logrotate", "apt-get install logrotate"),
    MARIADB("mariadbd", "apt-get install mariadb-server-core"),
    MINIO("minio", "micromamba install -c conda-forge minio-server"),
    PGBENCH("pgbench", "apt-get install postgresql"),
    PGBOUNCER("pgbouncer", "apt-get install pgbouncer"),
    POSTGRES("initdb", "apt-get install postgresql"),
    /** A link to the {@code initdb} of version 18. Its own name keeps it from replacing {@link #POSTGRES}. */
    POSTGRES_18(
            "initdb-18",
            "micromamba create -p FOLDER -c conda-forge postgresql=18, and link FOLDER/bin/initdb as initdb-18 on the PATH"),
    PROMTOOL("promtool", "apt-get install prometheus"),
    /** A link to a Python that has pyarrow. */
    PYARROW(
            "python-pyarrow",
            "micromamba create -p FOLDER -c conda-forge pyarrow, and link FOLDER/bin/python as python-pyarrow on the PATH"),
    STRACE("strace", "apt-get install strace");

    /** Debian installs each version of PostgreSQL below this folder, and does not put its server on the PATH. */
    private static final File POSTGRES_VERSIONS = new File("/usr/lib/postgresql");

    private final String executable;
    private final String installation;

    Program(String executable, String installation) {
        this.executable = executable;
        this.installation = installation;
    }

    /** Returns the program's file, if it is on the PATH or in one of the system's folders for servers. */
    public Optional<Path> find() {
        var onPath = Arrays.stream(System.getenv().getOrDefault("PATH", "").split(File.pathSeparator))
                .filter(folder -> !folder.isEmpty())
                .map(Path::of);
        return Stream.concat(onPath, serverFolders())
                .map(folder -> folder.resolve(executable))
                .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
                .findFirst();
    }

    /** Returns the program's file, or skips the running test if it is not installed. */
    public Path path() {
        return find().orElseGet(() -> Assumptions.abort(advice()));
    }

    /**
     * Skips the running test if the program is not installed. This serves tests that need it for only some of their
     * arguments, which {@link Needs} cannot express.
     */
    public void assumeInstalled() {
        if (find().isEmpty()) {
            Assumptions.abort(advice());
        }
    }

    String advice() {
        return executable + " is not installed. Install it with: " + installation;
    }

    private static Stream<Path> serverFolders() {
        var postgres = Stream.ofNullable(POSTGRES_VERSIONS.listFiles())
                .flatMap(Arrays::stream)
                .sorted(Comparator.reverseOrder())
                .map(version -> version.toPath().resolve("bin"));
        return Stream.concat(Stream.of(Path.of("/usr/sbin")), postgres);
    }
}
