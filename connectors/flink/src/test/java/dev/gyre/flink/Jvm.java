package dev.gyre.flink;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** A JVM that a test has started, and that does not outlive the test's. */
final class Jvm implements AutoCloseable {
    /** Replaces the shell with a command, and kills that when the standard input is closed by the end of the test's JVM. */
    private static final String GUARD = "exec 3<&0; (read -r line <&3; kill -9 $$ 2>/dev/null) & exec \"$@\"";

    private static final Pattern METASPACE = Pattern.compile("sun\\.gc\\.metaspace\\.used=(\\d+)");

    private final Path log;
    private final Process process;

    /** Starts a JVM with options, a main class and its arguments. Its output is appended to {@code log}. */
    Jvm(Path log, List<Path> classPath, List<String> arguments) throws IOException {
        this.log = log;
        var command = new ArrayList<>(List.of("sh", "-c", GUARD, "sh", tool("java"), "-cp"));
        command.add(classPath.stream().map(Path::toString).collect(joining(File.pathSeparator)));
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(arguments);
        process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
                .start();
    }

    private static String tool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    Process process() {
        return process;
    }

    /** Throws if the JVM has ended. */
    void requireAlive() {
        if (!process.isAlive()) {
            throw new IllegalStateException("a JVM has ended with the status " + process.exitValue() + "; see " + log);
        }
    }

    /** Collects the garbage, and returns the bytes of metaspace that are then in use. */
    long metaspaceBytes() throws IOException, InterruptedException {
        diagnose("GC.run");
        diagnose("GC.run"); // what a finalizer or a cleaner has held is only released by a second collection
        var counters = diagnose("PerfCounter.print");
        return Long.parseLong(
                METASPACE.matcher(counters).results().findFirst().orElseThrow().group(1));
    }

    /** Collects the garbage, and returns the number of class loaders of a type that remain. */
    long reachableClassLoaders(Class<? extends ClassLoader> type) throws IOException, InterruptedException {
        diagnose("GC.run");
        return diagnose("VM.classloader_stats")
                .lines()
                .filter(line -> line.strip().endsWith(type.getName()))
                .count();
    }

    private String diagnose(String command) throws IOException, InterruptedException {
        var jcmd = new ProcessBuilder(tool("jcmd"), String.valueOf(process.pid()), command)
                .redirectErrorStream(true)
                .start();
        var output = new String(jcmd.getInputStream().readAllBytes(), UTF_8);
        if (jcmd.waitFor() != 0) {
            throw new IOException("jcmd " + command + " has failed: " + output);
        }
        return output;
    }

    /** Kills the JVM with SIGKILL, and returns its exit status. */
    int kill() {
        return process.destroyForcibly().onExit().join().exitValue();
    }

    @Override
    public void close() {
        kill();
    }
}
