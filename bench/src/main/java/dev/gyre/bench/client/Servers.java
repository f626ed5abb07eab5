package dev.gyre.bench.client;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The server processes of one cluster. */
public final class Servers implements AutoCloseable {
    /** Short compared with any start, and long enough that the polling takes little CPU from the servers. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(5);

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(15);
    private static final int LOG_LINES_SHOWN = 15;

    private final Contender contender;
    private final Layout layout;
    private final List<Process> processes = new ArrayList<>();

    Servers(Contender contender, Layout layout) {
        this.contender = contender;
        this.layout = layout;
    }

    /** Starts the processes, without waiting for them. */
    void start() throws IOException {
        processes.clear();
        for (int i = 0; i < contender.serverProcesses(); i++) {
            var options = JvmOptions.forProcess(layout.jvmOptions(), contender, Layout.id(i));
            processes.add(contender
                    .server(i, new Layout(layout.folder(), layout.ports(), options))
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(log(i).toFile()))
                    .start());
        }
    }

    /** Returns the folder and the addresses of the servers. */
    public Layout layout() {
        return layout;
    }

    /** A test of whether a server is ready for clients. */
    @FunctionalInterface
    public interface Readiness {
        /** Returns whether the server with the given index is ready. */
        boolean isReady(int server) throws IOException;
    }

    /** Waits until all servers accept TCP connections. A client that connected earlier would back off and lose time. */
    public void awaitListening() throws IOException, InterruptedException {
        await(this::isListening);
    }

    /** Waits until all server processes are ready. */
    public void await(Readiness readiness) throws IOException, InterruptedException {
        long start = System.nanoTime();
        for (int i = 0; i < processes.size(); i++) {
            while (!readiness.isReady(i)) {
                if (!processes.get(i).isAlive()) {
                    throw new IOException(Layout.id(i) + " has ended with exit code "
                            + processes.get(i).exitValue());
                }
                if (System.nanoTime() - start > Client.TIMEOUT.toNanos()) {
                    throw new IOException(Layout.id(i) + " is not ready after " + Client.TIMEOUT.toSeconds() + " s");
                }
                Thread.sleep(POLL_INTERVAL);
            }
        }
    }

    private boolean isListening(int server) throws IOException {
        try {
            new Socket(InetAddress.getLoopbackAddress(), layout.port(server)).close();
            return true;
        } catch (ConnectException e) {
            return false;
        }
    }

    /** Returns the CPU time that the running servers have used. */
    long cpuNanos() {
        return processes.stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toNanos)
                .sum();
    }

    /** Returns the sum of a field of Linux's {@code smaps_rollup}, such as {@code Rss}, or NaN on other systems. */
    double memoryMebibytes(String field) throws IOException {
        return sum("smaps_rollup", field) / 1024;
    }

    /** Returns the bytes that all servers have had Linux write to disk, or NaN if that is unknown. */
    double diskBytes() throws IOException {
        return processes.size() == Layout.SERVERS ? sum("io", "write_bytes") : Double.NaN;
    }

    private double sum(String procFile, String field) throws IOException {
        double sum = 0;
        for (var process : processes) {
            var file = Path.of("/proc", Long.toString(process.pid()), procFile);
            if (!Files.isReadable(file)) {
                return Double.NaN;
            }
            for (var line : Files.readAllLines(file)) {
                if (line.startsWith(field + ":")) {
                    sum += Long.parseLong(line.replaceAll("\\D", ""));
                }
            }
        }
        return sum;
    }

    /** Kills a server with SIGKILL, and waits until it has ended. */
    void kill(int server) {
        processes.get(server).destroyForcibly().onExit().join();
    }

    /** Stops the servers with SIGTERM, so that a profiler in them can write its recording. */
    void stopGracefully() throws InterruptedException {
        processes.forEach(Process::destroy);
        for (var process : processes) {
            if (!process.waitFor(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                System.err.println("process " + process.pid() + " did not stop within " + STOP_TIMEOUT);
            }
        }
    }

    /** Prints the end of each server's log to standard error. */
    void printLogs() throws IOException {
        for (int i = 0; i < processes.size(); i++) {
            var lines = Files.readAllLines(log(i));
            for (var line : lines.subList(Math.max(0, lines.size() - LOG_LINES_SHOWN), lines.size())) {
                System.err.println(Layout.id(i) + "| " + line);
            }
        }
    }

    private Path log(int server) {
        return layout.folder().resolve(Layout.id(server) + ".log");
    }

    @Override
    public void close() {
        for (int i = 0; i < processes.size(); i++) {
            kill(i);
        }
    }
}
