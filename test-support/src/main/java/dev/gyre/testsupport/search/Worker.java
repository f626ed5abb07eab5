package dev.gyre.testsupport.search;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gyre.testsupport.SeedLimit;
import dev.gyre.testsupport.search.Outcome.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A JVM that runs the sweeps of one module, one seed at a time. {@link WorkerMain} describes the protocol. */
final class Worker implements AutoCloseable {
    /** The options with which the parent pom runs long tests, except that a worker has one processor for its garbage. */
    private static final List<String> JVM_OPTIONS = List.of(
            "-ea",
            "-Xmx1g",
            "-Xmn192m",
            "-XX:+UseSerialGC",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:-OmitStackTraceInFastThrow",
            "-XX:+EnableDynamicAgentLoading",
            "-XX:FreqInlineSize=70",
            "-XX:InlineSmallCode=600",
            "-XX:MaxInlineLevel=6",
            "-XX:LoopOptsCount=5",
            "--enable-native-access=ALL-UNNAMED",
            "-Dstdout.encoding=UTF-8",
            "-Dstderr.encoding=UTF-8");

    /** The time for what the limit of a seed does not cover: starting the JVM, and setting up and tearing down a test. */
    private static final Duration FIXTURE_TIME = Duration.ofMinutes(1);

    /** The time for shutdown hooks, which stop the servers that tests have started. */
    private static final Duration EXIT_TIME = Duration.ofSeconds(10);

    /** A seed that hangs may log without end, so only the last lines are kept. */
    private static final int OUTPUT_LINES = 2_000;

    /** The exit code after Ctrl-C. The terminal sends that to the search too, and it is no failure of the seed. */
    private static final int INTERRUPTED = 130;

    private final TestModule module;
    private final Duration replyTimeout;
    private final Process process;
    private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
    private final Deque<String> output = new ArrayDeque<>();

    private record Reply(String keyword, String text) {}

    Worker(TestModule module, Duration seedLimit) throws IOException {
        this.module = module;
        this.replyTimeout = seedLimit.plus(FIXTURE_TIME);
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(JVM_OPTIONS);
        command.add("-D" + SeedLimit.PROPERTY + "=" + seedLimit.toSeconds());
        command.addAll(List.of("-cp", module.classPath(), WorkerMain.class.getName()));
        var builder =
                new ProcessBuilder(command).directory(module.folder().toFile()).redirectErrorStream(true);
        builder.environment().put("AWS_EC2_METADATA_DISABLED", "true");
        this.process = builder.start();
        Thread.ofPlatform().daemon().start(this::readOutput);
    }

    TestModule module() {
        return module;
    }

    /** Returns the sweeps in some classes of the module. */
    List<SweepMethod> list(List<String> classes) throws IOException, InterruptedException {
        send(WorkerMain.LIST + " " + String.join(" ", classes));
        var sweeps = new ArrayList<SweepMethod>();
        for (var reply = nextReply(); !reply.keyword().equals(WorkerMain.DONE); reply = nextReply()) {
            if (!reply.keyword().equals(WorkerMain.SWEEP)) {
                throw new IOException("cannot list the sweeps of " + module.name() + ": " + reply.text() + "\n"
                        + String.join("\n", output()));
            }
            var words = reply.text().split(" ", 3);
            sweeps.add(new SweepMethod(module, words[1], words[2], Integer.parseInt(words[0])));
        }
        return sweeps;
    }

    /** Runs a sweep with one seed. After a failure, this worker must be closed. */
    Outcome run(SweepMethod sweep, long seed) throws InterruptedException {
        synchronized (output) {
            output.clear();
        }
        send(seed + " " + sweep.id());
        var outcome = new Outcome(Kind.FAILED, "JUnit has run no test");
        for (var reply = nextReply(); !reply.keyword().equals(WorkerMain.DONE); reply = nextReply()) {
            if (!reply.keyword().equals(WorkerMain.STARTED)) {
                var latest = new Outcome(Kind.valueOf(reply.keyword()), reply.text());
                if (latest.isFailure()) {
                    return latest;
                }
                if (outcome.kind() != Kind.PASSED) { // a parameterized test may skip only some of its arguments
                    outcome = latest;
                }
            }
        }
        return outcome;
    }

    /** Returns the end of the output of the last seed, with the stack trace if it has failed. */
    List<String> output() {
        synchronized (output) {
            return List.copyOf(output);
        }
    }

    private void send(String command) {
        try {
            process.getOutputStream().write((command + "\n").getBytes(UTF_8));
            process.getOutputStream().flush();
        } catch (IOException e) {
            replies.add(new Reply(Kind.CRASHED.name(), "the JVM accepts no commands: " + e));
        }
    }

    private Reply nextReply() throws InterruptedException {
        var reply = replies.poll(replyTimeout.toSeconds(), TimeUnit.SECONDS);
        return reply != null
                ? reply
                : new Reply(Kind.HUNG.name(), "the JVM has not replied for " + replyTimeout.toSeconds() + " s");
    }

    private void readOutput() {
        try (var lines = process.inputReader(UTF_8)) {
            for (var line = lines.readLine(); line != null; line = lines.readLine()) {
                accept(line);
            }
            int code = process.onExit().join().exitValue();
            if (code != INTERRUPTED) {
                replies.add(new Reply(Kind.CRASHED.name(), "the JVM has exited with code " + code));
            }
        } catch (IOException e) {
            replies.add(new Reply(Kind.CRASHED.name(), "the output of the JVM cannot be read: " + e));
        }
    }

    private void accept(String line) {
        int mark = line.indexOf(WorkerMain.MARK); // it follows any line that a test has not finished
        if (mark >= 0) {
            var words = line.substring(mark + WorkerMain.MARK.length()).split(" ", 2);
            replies.add(new Reply(words[0], words[1]));
            return;
        }
        synchronized (output) {
            if (output.size() == OUTPUT_LINES) {
                output.removeFirst();
            }
            output.addLast(line);
        }
    }

    @Override
    public void close() {
        var children = process.descendants().toList();
        process.destroy();
        process.onExit()
                .completeOnTimeout(process, EXIT_TIME.toSeconds(), TimeUnit.SECONDS)
                .join()
                .destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
