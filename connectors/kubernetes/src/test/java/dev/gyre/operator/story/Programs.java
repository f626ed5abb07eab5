package dev.gyre.operator.story;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Starts the story's processes, and ends them when it is closed. They inherit nothing from the environment but the
 * PATH, so that none can find the credentials of a real cluster or cloud account.
 */
final class Programs implements AutoCloseable {
    static final String LOOPBACK = "127.0.0.1";

    private final Path folder;
    private final List<Process> started = new CopyOnWriteArrayList<>();

    private boolean closed;

    Programs(Path folder) throws IOException {
        this.folder = folder;
        Files.createDirectories(folder.resolve("logs"));
        Files.writeString(folder.resolve("hosts"), LOOPBACK + " localhost\n");
    }

    /** Starts a server, whose output is appended to the log of the given name. */
    synchronized Process start(String name, Map<String, String> environment, List<String> command) throws IOException {
        if (closed) {
            throw new IOException("not starting " + name + ", because the story has ended");
        }
        var process = builder(environment, command)
                .redirectOutput(Redirect.appendTo(log(name).toFile()))
                .start();
        started.add(process);
        return process;
    }

    Path log(String name) {
        return folder.resolve("logs").resolve(name + ".log");
    }

    record Result(int code, String output) {}

    /** Runs a command to its end. */
    Result run(Map<String, String> environment, List<String> command) {
        try {
            var process = builder(environment, command).start();
            var output = new String(process.getInputStream().readAllBytes(), UTF_8);
            return new Result(process.onExit().join().exitValue(), output.strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a command that must succeed, and returns its output. */
    String check(Map<String, String> environment, List<String> command) {
        var result = run(environment, command);
        if (result.code() != 0) {
            throw new AssertionError(String.join(" ", command) + " failed: " + result.output());
        }
        return result.output();
    }

    private ProcessBuilder builder(Map<String, String> environment, List<String> command) {
        var builder = new ProcessBuilder(command).directory(folder.toFile()).redirectErrorStream(true);
        builder.environment().keySet().retainAll(List.of("PATH"));
        builder.environment().put("HOME", folder.toString());
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        builder.environment().putAll(environment);
        return builder;
    }

    /** Returns the command for a small JVM that resolves no host name but localhost. */
    List<String> java(List<String> arguments) {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xms64m",
                "-Xmx192m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-Duser.home=" + folder,
                "-Djdk.net.hosts.file=" + folder.resolve("hosts"),
                "-Dorg.slf4j.simpleLogger.showDateTime=true",
                "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
                "-Dorg.slf4j.simpleLogger.showShortLogName=true"));
        command.addAll(arguments);
        return command;
    }

    static void kill(Process process) {
        process.destroyForcibly().onExit().join();
    }

    @Override
    public synchronized void close() {
        closed = true;
        started.reversed().forEach(Programs::kill);
    }
}
