package dev.gyre.operator.story;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A process that stands for the container of a pod. */
final class Container {
    private static final int PROBE_TIMEOUT_MILLIS = 2_000;
    private static final int RESTART_DELAY_SECONDS = 2;

    private final Programs programs;
    private final String name;
    private final Map<String, String> environment;
    private final List<String> command;
    private final URI readiness;
    private Process process;
    private @Nullable Instant restartAt;
    private @Nullable Instant killAt;

    Container(Programs programs, String name, Map<String, String> environment, List<String> command, URI readiness)
            throws IOException {
        this.programs = programs;
        this.name = name;
        this.environment = environment;
        this.command = command;
        this.readiness = readiness;
        process = programs.start(name, environment, command);
    }

    synchronized void restartIfExited() throws IOException {
        if (process.isAlive()) {
            return;
        }
        if (restartAt == null) {
            restartAt = Instant.now().plusSeconds(RESTART_DELAY_SECONDS);
        } else if (Instant.now().isAfter(restartAt)) {
            restartAt = null;
            process = programs.start(name, environment, command);
        }
    }

    boolean isReady() {
        try {
            var connection = (HttpURLConnection) readiness.toURL().openConnection(Proxy.NO_PROXY);
            connection.setConnectTimeout(PROBE_TIMEOUT_MILLIS);
            connection.setReadTimeout(PROBE_TIMEOUT_MILLIS);
            int code = connection.getResponseCode();
            connection.disconnect();
            return code == HttpURLConnection.HTTP_OK;
        } catch (IOException notListening) {
            return false;
        }
    }

    /** Sends SIGTERM at the first call, and SIGKILL after the grace period. Returns whether the process has ended. */
    synchronized boolean terminate(long graceSeconds) {
        if (killAt == null) {
            killAt = Instant.now().plusSeconds(graceSeconds);
            process.destroy();
        } else if (Instant.now().isAfter(killAt)) {
            kill();
        }
        return !process.isAlive();
    }

    synchronized void kill() {
        Programs.kill(process);
    }
}
