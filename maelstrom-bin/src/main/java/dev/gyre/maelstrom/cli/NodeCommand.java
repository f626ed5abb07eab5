package dev.gyre.maelstrom.cli;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Builds the command line of a node process from an executable, a jar, or a service class. */
final class NodeCommand {
    /** Keep the JVM's own output off stdout, and let many nodes start within the time for {@code init}. */
    private static final List<String> JVM_FLAGS = List.of(
            "-XX:+DisplayVMOutputToStderr",
            "-Xlog:disable",
            "-Xlog:all=warning:stderr",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1");

    /** The flags of {@code java} whose values are lists of paths. */
    private static final List<String> PATH_FLAGS =
            List.of("-cp", "-classpath", "--class-path", "-p", "--module-path", "-jar");

    private static final String ALTERNATIVES =
            "--service CLASS --class-path 'target/classes:target/lib/*', or a jar as --bin";

    private NodeCommand() {}

    /**
     * Returns the command that the flags select. Its paths are absolute, because nodes run in the temporary folder.
     *
     * @param arguments the arguments for each node
     * @throws UsageError if the flags select no node, two nodes, or one that cannot be started
     */
    static List<String> of(Optional<Path> bin, UserNodeClassFlags service, List<String> arguments) {
        service.checkAgainst(bin.isPresent());
        var command = new ArrayList<String>();
        if (service.isGiven()) {
            var unused = service.program(arguments); // reports an unusable class once, and not in the log of every node
            command.addAll(ofService(service));
        } else if (bin.isEmpty()) {
            throw new UsageError("--bin is missing; specify the node's executable or jar, as in --bin ./my-node, or its"
                    + " class with --service");
        } else if (isJar(bin.get())) {
            command.addAll(ofJar(bin.get()));
        } else {
            command.add(ofExecutable(bin.get(), arguments).toString());
        }
        command.addAll(arguments);
        return command;
    }

    /** As in a simulation, the workbench's own classes take precedence over the user's. */
    private static List<String> ofService(UserNodeClassFlags service) {
        var classPath = Stream.of(
                        UserClassPath.absolute(System.getProperty("jdk.module.path", "")),
                        UserClassPath.absolute(System.getProperty("java.class.path", "")),
                        service.classPath().places())
                .flatMap(List::stream)
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
        var main = service.isApplication() ? ApplicationMain.class : ServiceMain.class;
        return java("-cp", classPath, main.getName(), service.name());
    }

    /** Returns whether a file is a jar. One that has a start script in front of it counts as an executable. */
    private static boolean isJar(Path file) {
        if (!file.toString().toLowerCase(Locale.ROOT).endsWith(".jar") || !Files.isRegularFile(file)) {
            return false;
        }
        try (var in = Files.newInputStream(file)) {
            return !Files.isExecutable(file) || !new String(in.readNBytes(2), StandardCharsets.US_ASCII).equals("#!");
        } catch (IOException e) {
            throw new UsageError("--bin " + file + " cannot be read: " + e);
        }
    }

    private static List<String> ofJar(Path file) {
        try (var jar = new JarFile(file.toFile())) {
            var manifest = jar.getManifest();
            if (manifest == null || manifest.getMainAttributes().getValue(Attributes.Name.MAIN_CLASS) == null) {
                throw new UsageError("--bin " + file + " has no Main-Class in its manifest; add one, or name the node's"
                        + " class instead: --service CLASS --class-path " + ReplayCommand.quoted(file));
            }
            return java("-jar", file.toRealPath().toString());
        } catch (IOException e) {
            throw new UsageError("--bin " + file + " is not a valid jar: " + e.getMessage() + "; build it again");
        }
    }

    private static List<String> java(String... arguments) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_FLAGS);
        command.addAll(Arrays.asList(arguments));
        return command;
    }

    private static Path ofExecutable(Path bin, List<String> arguments) {
        if (bin.endsWith("java")) {
            checkJava(bin, arguments);
        }
        if (!Files.exists(bin) && bin.getParent() == null) {
            FlagParsers.onPath(bin.toString()).ifPresent(found -> {
                throw new UsageError("--bin " + bin + ": there is no such file, and the PATH is not searched; if you"
                        + " mean " + found + ", specify that path");
            });
        }
        return FlagParsers.executable("--bin", bin);
    }

    /** Rejects the ways to call {@code java} directly that would fail in every node. */
    private static void checkJava(Path java, List<String> arguments) {
        if (!Files.exists(java)) {
            throw new UsageError("--bin " + java + ": there is no such file; to test a Java node, use " + ALTERNATIVES);
        }
        var nodeFolder = Path.of(System.getProperty("java.io.tmpdir"));
        for (int i = 1; i < arguments.size(); i++) {
            if (PATH_FLAGS.contains(arguments.get(i - 1))
                    && Arrays.stream(arguments.get(i).split(File.pathSeparator, -1))
                            .map(place -> Path.of(place.replaceFirst("\\*$", "")))
                            .noneMatch(place -> place.isAbsolute() || Files.exists(nodeFolder.resolve(place)))) {
                throw new UsageError(arguments.get(i - 1) + " " + arguments.get(i) + " is relative, but nodes run in "
                        + nodeFolder + "; use absolute paths, or " + ALTERNATIVES);
            }
        }
    }
}
