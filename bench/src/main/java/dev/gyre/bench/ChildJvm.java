package dev.gyre.bench;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.PrintStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A JVM for one measurement: none inherits another's compiled code, garbage or threads. Its task is an argument; its results go to stdout, a line each that starts with a mark, and whatever
 * else is printed goes to stderr.
 */
public final class ChildJvm {
    private static final String MARK = "@bench ";
    private static final String TAKES_TURNS = "GYRE_BENCH_TAKES_TURNS";
    private static final Duration AFTER_STOP = Duration.ofMillis(100);

    /** What makes other systems run on a new JDK, at their best, and quietly. */
    private static final List<String> FOR_PEERS = List.of(
            "--add-modules=java.se",
            "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED",
            "--add-opens=java.base/java.lang=ALL-UNNAMED",
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            "--add-opens=java.base/java.time=ALL-UNNAMED",
            "--add-opens=java.base/java.util=ALL-UNNAMED",
            "--add-opens=java.base/java.util.concurrent=ALL-UNNAMED",
            "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED",
            "--add-opens=java.management/sun.management=ALL-UNNAMED",
            "--add-opens=jdk.management/com.sun.management.internal=ALL-UNNAMED",
            "--enable-native-access=ALL-UNNAMED",
            "--sun-misc-unsafe-memory-access=allow",
            "-Djava.net.preferIPv4Stack=true",
            "-Dorg.jooq.no-logo=true",
            "-Dorg.jooq.no-tips=true");

    private ChildJvm() {}

    /** On what is measured, in a line. */
    public static String machine() {
        return "JDK %s (%s), %d processors, %s %s"
                .formatted(
                        Runtime.version(),
                        System.getProperty("java.vm.name"),
                        Runtime.getRuntime().availableProcessors(),
                        System.getProperty("os.name"),
                        System.getProperty("os.version"));
    }

    /** The measurement has failed. */
    public record Failure(String message) implements Serializable {
        @Override
        public String toString() {
            return message;
        }
    }

    /**
     * What a JVM is there for.
     *
     * @param <T> its task
     */
    @FunctionalInterface
    public interface Measurement<T> {
        /** Measures, and tells each result. */
        void run(T task, Consumer<Serializable> results) throws Exception;
    }

    /** Keeps what is measured under load for a while. */
    @FunctionalInterface
    public interface Load<X extends Exception> {
        /** Returns when the time is over. */
        void keepUp(Duration length) throws X, InterruptedException;
    }

    /** A turn is over in which nothing was measured. */
    private record WarmUpTurn() implements Serializable {}

    /**
     * In the JVM that was started: warms up. JVMs that take turns do so from now on. One that was stopped for the whole warm-up of another would see its time-outs fire, and compile again while it is measured.
     *
     * @param turn as long as a window
     */
    public static <X extends Exception> void warmUp(
            Duration length, Duration turn, Consumer<Serializable> results, Load<X> load)
            throws X, InterruptedException {
        if (!takesTurns()) {
            load.keepUp(length);
            return;
        }
        for (var left = length; left.isPositive(); left = left.minus(turn).minus(AFTER_STOP)) {
            load.keepUp(left.compareTo(turn) < 0 ? left : turn);
            results.accept(new WarmUpTurn());
        }
    }

    private static boolean takesTurns() {
        return Boolean.parseBoolean(System.getenv(TAKES_TURNS));
    }

    private static boolean endsTurn(Object result) {
        return result instanceof MeasuredInterval || result instanceof WarmUpTurn;
    }

    private static String write(Serializable value) {
        var bytes = new ByteArrayOutputStream();
        try (var out = new ObjectOutputStream(bytes)) {
            out.writeObject(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }

    private static Object read(String text) {
        try (var in = new ObjectInputStream(
                new ByteArrayInputStream(Base64.getDecoder().decode(text)))) {
            return in.readObject();
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalStateException("the other JVM has other classes", e);
        }
    }

    /** The command that runs a class in a JVM like this one. */
    public static List<String> command(List<String> options, Class<?> main, List<String> arguments) {
        return command(withOneNetty("gyre"), options, main, arguments);
    }

    private static List<String> command(String classPath, List<String> options, Class<?> main, List<String> arguments) {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(options);
        command.addAll(List.of("-Dorg.slf4j.simpleLogger.defaultLogLevel=error", "-cp"));
        command.addAll(List.of(classPath, main.getName()));
        command.addAll(arguments);
        return command;
    }

    /** The command that runs a class with a task of a contender, and with what other systems need. */
    public static List<String> command(String contender, List<String> options, Class<?> main, Serializable task) {
        var all = new ArrayList<>(FOR_PEERS);
        all.addAll(options);
        return command(withOneNetty(contender), all, main, List.of(write(task)));
    }

    /** SOFAJRaft brings an old Netty in one jar: that comes first for it, and last for all others. */
    private static String withOneNetty(String contender) {
        return Stream.of(BaselineCommit.classPath(contender).split(File.pathSeparator))
                .sorted(Comparator.comparing(entry -> entry.contains("netty-all-") != contender.equals("sofajraft")))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /**
     * Runs a command until it ends, or until patience does.
     *
     * @param results takes each result, unless the output goes elsewhere
     * @return its exit code
     */
    public static int run(ProcessBuilder command, Duration patience, Consumer<Object> results)
            throws IOException, InterruptedException {
        return inTurn(List.of(new Run(command, results)), patience).getFirst();
    }

    /** A command, and what takes its results. */
    public record Run(ProcessBuilder command, Consumer<Object> results) {}

    /**
     * As {@link #inTurn(List, Duration)}, in reverse order in every other round. So no command is always the one that waits while the others start.
     */
    public static List<Integer> inTurn(List<Run> runs, int round, Duration patience)
            throws IOException, InterruptedException {
        return round % 2 == 0 ? inTurn(runs.reversed(), patience).reversed() : inTurn(runs, patience);
    }

    /**
     * Runs commands by turns, one {@link MeasuredInterval} of each at a time, while the others are stopped by a signal. So all meet the same machine, whose speed changes from minute to minute.
     *
     * @param patience for each of them
     * @return their exit codes
     */
    public static List<Integer> inTurn(List<Run> runs, Duration patience) throws IOException, InterruptedException {
        List<Process> processes = new ArrayList<>();
        for (boolean goesOn = true; goesOn; ) {
            goesOn = false;
            for (int i = 0; i < runs.size(); i++) {
                if (i == processes.size()) {
                    runs.get(i).command.environment().put(TAKES_TURNS, Boolean.toString(runs.size() > 1));
                    processes.add(start(runs.get(i).command, patience.multipliedBy(runs.size())));
                } else if (runs.size() > 1 && processes.get(i).isAlive()) {
                    signal("CONT", processes.get(i));
                    processes
                            .get(i)
                            .outputWriter(StandardCharsets.UTF_8)
                            .append('\n')
                            .flush();
                }
                boolean hasMore = readWindow(processes.get(i), runs.get(i).results);
                if (hasMore && runs.size() > 1) {
                    signal("STOP", processes.get(i));
                }
                goesOn |= hasMore;
            }
        }
        return processes.stream().map(Process::exitValue).toList();
    }

    private static Process start(ProcessBuilder command, Duration patience) throws IOException {
        var process = command.start();
        // A benchmark that is killed leaves no JVM behind; of one that has ended, this does nothing.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> kill(process), "last"));
        Thread.ofPlatform().daemon().name("patience").start(() -> stopAfter(process, patience));
        return process;
    }

    /** Takes results up to the end of a turn. Returns false when the process has ended. */
    private static boolean readWindow(Process process, Consumer<Object> results)
            throws IOException, InterruptedException {
        var lines = process.inputReader(StandardCharsets.UTF_8);
        for (var line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.startsWith(MARK)) {
                var result = read(line.substring(MARK.length()));
                if (!(result instanceof WarmUpTurn)) {
                    results.accept(result);
                }
                if (endsTurn(result)) {
                    return true;
                }
            }
        }
        process.waitFor();
        return false;
    }

    private static void signal(String name, Process process) throws IOException, InterruptedException {
        if (new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                        .inheritIO()
                        .start()
                        .waitFor()
                != 0) {
            throw new IOException("process " + process.pid() + " does not take the signal " + name);
        }
    }

    /** In the JVM that was started: waits until the others have had their windows, and its own load flows again. */
    private static void awaitTurn() {
        try {
            if (System.in.read() >= 0) {
                Thread.sleep(AFTER_STOP);
            }
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException("the benchmark has ended", e);
        }
    }

    private static void stopAfter(Process process, Duration patience) {
        try {
            if (!process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS)) {
                System.err.println("!!! not at its end after " + patience);
                kill(process);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void kill(Process process) {
        if (process.isAlive()) {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** In the JVM that was started: measures, and ends the process. */
    @SuppressWarnings({"SystemExitOutsideMain", "unchecked"}) // the task is what the command was made with
    public static <T> void measure(Measurement<T> measurement, String... arguments) {
        var parent = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        System.setOut(System.err); // some peers print what they do
        int status = 0;
        try {
            measurement.run((T) read(arguments[0]), result -> {
                parent.println(MARK + write(result));
                if (endsTurn(result) && takesTurns()) {
                    awaitTurn();
                }
            });
        } catch (Exception e) {
            e.printStackTrace();
            var cause = e instanceof ExecutionException ? e.getCause() : e;
            parent.println(MARK + write(new Failure(String.valueOf(cause).replaceAll("\\s+", " "))));
            status = 1;
        }
        System.exit(status); // peers leave threads behind
    }
}
