package dev.gyre.maelstrom.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code maelstrom new}: writes a Maven project with a node for a workload or a challenge, or with a system of roles. */
@Command(
        name = "new",
        description =
                "Writes a Maven project with a node that passes a workload, a simulation test, and a script"
                        + " that starts the node under this workbench or under Maelstrom. With --roles, writes a system of several roles instead.",
        footer = {"", "Example: maelstrom new my-node -w broadcast"})
final class NewCommand extends Subcommand {
    /** The names that Maven accepts as an artifact id, and that a shell does not mistake for a flag. */
    private static final String NAME_PATTERN = "[A-Za-z0-9][A-Za-z0-9._-]*";

    @Parameters(
            paramLabel = "NAME",
            description = "The folder to create. Its last element is the name of the project. It may also be an"
                    + " existing folder that is empty.")
    private Path folder = Path.of("");

    @Option(
            names = {"-w", "--workload"},
            paramLabel = "WORKLOAD",
            completionCandidates = TestFlags.WorkloadNames.class,
            description = "The workload that the node serves: ${COMPLETION-CANDIDATES}. Default: echo.")
    private @Nullable String workload;

    @Option(
            names = "--challenge",
            paramLabel = "ID",
            description = "The Fly.io challenge that the node passes, instead of a workload: 1, 2, 3a to 3e, 4, 5a to"
                    + " 5c, or 6a to 6c.")
    private @Nullable String challenge;

    @Option(
            names = "--roles",
            description =
                    "Write a system of several roles instead of one node: gateways that call replicated stores, described once as an Application.")
    private boolean hasRoles;

    NewCommand(Console console, Path store) {
        super(console, store);
    }

    @Override
    public Integer call() {
        var project = project();
        var repository = repositoryOfArchive();
        try {
            checkUnused();
            project.writeTo(folder, repository);
        } catch (IOException e) {
            throw new UsageError("cannot write the project to " + folder + ": " + e + "; choose another folder");
        }
        console.print("Created " + folder + " with " + project.summary() + ".");
        project.sourceFiles().forEach(file -> console.print("  " + file));
        console.print("");
        if (repository.isPresent()) {
            console.print("If your Maven has a mirror of all repositories, first run mvn -Pinstall in "
                    + repository.get().getParent() + ".");
            console.print("Build and test it:");
        } else {
            console.print("With Gyre installed (mvn -Pinstall in its clone), build and test it:");
        }
        console.print("  cd " + ReplayCommand.quoted(folder));
        var jdk = Path.of(System.getProperty("java.home"));
        if (!isUsedByMaven(jdk)) {
            console.print("  export JAVA_HOME=" + ReplayCommand.quoted(jdk) + "  # or any other JDK from 21 on");
        }
        console.print("  mvn test");
        project.commands().forEach(command -> console.print("  " + command));
        return 0;
    }

    /** Returns the Maven repository beside the launcher's folder, which an archive has and a clone does not. */
    private static Optional<Path> repositoryOfArchive() {
        return Optional.ofNullable(System.getProperty("gyre.home"))
                .map(home -> Path.of(home).toAbsolutePath().resolveSibling("repository"))
                .filter(repository -> Files.isDirectory(repository.resolve("dev/gyre")));
    }

    private NewProject project() {
        if (hasRoles) {
            if (workload != null || challenge != null) {
                throw new UsageError("--roles writes a key-value store; remove --workload and --challenge");
            }
            return NewProject.ofRoles(name());
        }
        if (challenge == null) {
            return NewProject.forWorkload(name(), workload == null ? "echo" : workload);
        }
        if (workload != null) {
            throw new UsageError("--workload and --challenge both select the node to write; specify only one of them");
        }
        return NewProject.forChallenge(name(), challenge);
    }

    private String name() {
        var absolute = folder.toAbsolutePath().normalize();
        var last = absolute.getFileName();
        var name = last == null || folder.toString().isEmpty() ? "" : last.toString();
        if (!name.matches(NAME_PATTERN)) {
            throw new UsageError(
                    "\"" + name + "\" cannot be the name of a Maven project; start with a letter or a digit,"
                            + " and use only letters, digits, '.', '_' and '-', as in my-node");
        }
        if (absolute.toString().contains(":")) {
            throw new UsageError(absolute + " contains ':', which separates the entries of a Java class path; choose"
                    + " another folder");
        }
        return name;
    }

    private void checkUnused() throws IOException {
        if (Files.isDirectory(folder)) {
            try (var files = Files.list(folder)) {
                if (files.findAny().isPresent()) {
                    throw new UsageError(folder + " already exists and is not empty; choose another name");
                }
            }
        } else if (Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            throw new UsageError(folder + " already exists and is not a folder; choose another name");
        }
    }

    /** Maven uses {@code JAVA_HOME} or the path even if that JDK is too old, whereas the launcher looks for another. */
    private static boolean isUsedByMaven(Path jdk) {
        var home = System.getenv("JAVA_HOME");
        var java =
                home == null || home.isEmpty() ? FlagParsers.onPath("java") : Optional.of(Path.of(home, "bin", "java"));
        try {
            return java.isPresent() && Files.isSameFile(java.get(), jdk.resolve("bin/java"));
        } catch (IOException e) {
            return false; // JAVA_HOME names no JDK
        }
    }
}
