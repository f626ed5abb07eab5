package dev.gyre.testsupport;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** A process that a test can kill and start again. Its output is appended to a log. */
public final class ChildProcess implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Duration POLL = Duration.ofMillis(50);

    private final ProcessBuilder builder;
    private final Path log;
    private Process process;

    /** Starts a process with further environment variables. */
    public ChildProcess(Path log, Map<String, String> environment, List<String> command) throws IOException {
        this.log = log;
        this.builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        builder.environment().putAll(environment);
        this.process = builder.start();
    }

    /** Starts the {@code main} method of a class in a JVM with the class path of this one, and a heap of 256 MiB. */
    public static ChildProcess java(Path log, Map<String, String> environment, Class<?> main, String... arguments)
            throws IOException {
        var command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        return new ChildProcess(log, environment, command);
    }

    /** Waits until a condition holds, and fails with the log if the process ends or takes too long. */
    public void await(String what, Callable<Boolean> condition) throws Exception {
        long startNanos = System.nanoTime();
        boolean hasEnded = false;
        while (!condition.call()) {
            if (hasEnded || System.nanoTime() - startNanos > PATIENCE.toNanos()) {
                throw new AssertionError("waited in vain for " + what + ". The log of the process:\n" + log());
            }
            hasEnded = process.waitFor(POLL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    /** Waits until a URL answers with the status 200. */
    public void awaitAnswer(String url) throws Exception {
        try (var http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            await(url, () -> {
                try {
                    return http.send(
                                            HttpRequest.newBuilder(URI.create(url))
                                                    .timeout(PATIENCE)
                                                    .build(),
                                            HttpResponse.BodyHandlers.discarding())
                                    .statusCode()
                            == 200;
                } catch (IOException notYet) {
                    return false;
                }
            });
        }
    }

    public String log() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    /** Sends a line to the standard input. */
    public void send(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }

    public void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Kills the process if it is running, and starts another with the same command. */
    public void restart() throws IOException {
        kill();
        process = builder.start();
    }

    @Override
    public void close() {
        kill();
    }
}
