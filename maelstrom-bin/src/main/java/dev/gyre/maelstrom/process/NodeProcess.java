package dev.gyre.maelstrom.process;

import dev.gyre.core.config.CommandLine;
import dev.gyre.core.config.Setting;
import dev.gyre.core.host.Node;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.text.LineReader;
import dev.gyre.workloads.engine.NodeEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** One node's process and its three threads. Messages travel on its standard streams or, if it is a server, on a connection. */
final class NodeProcess {
    /** How long a process may run after it has closed its stdout, before that counts as its end. */
    private static final long SILENT_MAX_MILLIS = 1_000;

    /** How long to wait for remaining output after the end of a process: a child may hold its pipes. */
    private static final long DRAIN_MAX_MILLIS = 1_000;

    private final String node;
    private final Process process;
    private final StdinWriter input;
    private final StderrCopier log;
    private final BlockingQueue<NodeEvent> events;
    private final LineReader lines;
    private final Optional<ServerConnection> server;
    private final Thread reader;
    private final Thread logger;
    private volatile boolean killed;

    private NodeProcess(
            String node,
            Process process,
            ProcessSpec spec,
            Optional<ServerConnection> server,
            BlockingQueue<NodeEvent> events) {
        this.node = node;
        this.process = process;
        this.server = server;
        this.events = events;
        var written = server.map(it -> it.watch(process.getInputStream())).orElseGet(process::getErrorStream);
        log = new StderrCopier(node, written, spec.logDirectory().resolve(node + ".log"), spec.logLines());
        input = new StdinWriter(server.map(ServerConnection::out).orElseGet(process::getOutputStream));
        logger = thread("stderr", log);
        lines = NodeLines.of(server.map(ServerConnection::in).orElseGet(process::getInputStream));
        reader = thread("stdout", this::read);
        thread("stdin", input);
        var unused = process.onExit().thenAccept(this::exited);
    }

    /**
     * Starts a process.
     *
     * @param network the network on which the node runs as a server, or empty to use its standard streams
     * @param events receives the node's events; while the queue is full, the node blocks on its output
     */
    static NodeProcess start(
            String node, ProcessSpec spec, Optional<ServerNetwork> network, BlockingQueue<NodeEvent> events)
            throws IOException {
        var command = new ArrayList<>(spec.command());
        int endOfFlags = CommandLine.beforeSeparator(command).size();
        network.ifPresent(it -> command.addAll(endOfFlags, it.arguments(node)));
        var builder = new ProcessBuilder(command)
                .directory(spec.directory().toFile())
                .redirectErrorStream(network.isPresent());
        builder.environment().put(Node.DATA_VARIABLE, spec.dataDirectory().toString());
        // A test starts many nodes for a short time, even if they listen on the network.
        builder.environment().putIfAbsent("GYRE_PROFILE", "short");
        network.ifPresent(any -> builder.environment().put(Setting.CLUSTER_STATE.variable(), "new"));
        var server = network.map(it -> it.starts(node));
        return new NodeProcess(node, builder.start(), spec, server, events);
    }

    private Thread thread(String name, Runnable body) {
        var thread = new Thread(body, node + " " + name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    /** Queues a line for the node. */
    void write(String line) {
        input.write(line);
    }

    /** Answers {@code init} on behalf of a server, as soon as it listens. */
    void answer(Letter init) {
        server.orElseThrow().whenOpen(() -> put(NodeEvent.Sent.initOk(init)));
    }

    /** Returns why the node cannot receive a line now, or empty if it can. */
    Optional<String> refusal() {
        if (!process.isAlive()) {
            return Optional.of(node + " is down");
        }
        return input.isFull() ? Optional.of(node + " does not read its input") : Optional.empty();
    }

    /** Returns an explanation of the node's silence, if its output offers one. */
    Optional<String> unfinishedOutput() {
        if (server.isPresent() && !server.get().isOpen()) {
            return Optional.of("It has not written \"" + node
                    + " listens at HOST:PORT\", as gyre-net nodes do when they are started with --listen");
        }
        return lines.unfinished()
                .map(output -> "It has written " + output.bytes()
                        + " bytes without a final line break, which every message needs: " + output.beginning());
    }

    List<String> logTail() {
        return log.logTail();
    }

    long pid() {
        return process.pid();
    }

    /** Kills the process and its children. Output that has not been read is lost. */
    void kill() {
        killed = true;
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly();
    }

    /** Sends the process and its children a signal, such as {@code STOP}; does nothing when it has ended. */
    void signal(String name) {
        if (!process.isAlive()) {
            return;
        }
        var command = new ArrayList<>(List.of("kill", "-" + name, Long.toString(process.pid())));
        process.descendants().map(child -> Long.toString(child.pid())).forEach(command::add);
        try {
            // Waited for, so that signals arrive in the order in which they are sent.
            new ProcessBuilder(command).redirectErrorStream(true).start().waitFor();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            put(new NodeEvent.Ended(node, "cannot be sent the signal " + name + ": " + e.getMessage()));
        }
    }

    /** Waits until the process has ended and its log is written. Returns whether it has ended: a process that is killed during an fsync lives until the disk has finished. */
    boolean awaitEnd(Duration timeout) {
        try {
            boolean isGone = process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
            logger.join(DRAIN_MAX_MILLIS);
            return isGone;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private void read() {
        try {
            for (var line = lines.next(); line.isPresent() && !killed; line = lines.next()) {
                var event = NodeLines.decode(node, line.get());
                if (server.isEmpty() || !ServerConnection.answersPing(event)) {
                    log.messageSent();
                    put(event);
                }
            }
            if (!process.waitFor(SILENT_MAX_MILLIS, TimeUnit.MILLISECONDS)) {
                put(new NodeEvent.Ended(
                        node,
                        server.isPresent()
                                ? "closed its client connection but is still running"
                                : "closed its stdout but is still running"));
            }
        } catch (IOException e) {
            put(new NodeEvent.Ended(node, "can no longer be read: " + e.getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reports the exit after the remaining output, which may explain it. */
    private void exited(Process ended) {
        try {
            reader.join(DRAIN_MAX_MILLIS);
            logger.join(DRAIN_MAX_MILLIS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        int code = ended.exitValue();
        // The JVM reports death by signal n as 128 + n, as shells do.
        put(new NodeEvent.Ended(
                node, code > 128 ? "was killed by signal " + (code - 128) : "exited with code " + code));
    }

    private void put(NodeEvent event) {
        try {
            if (!killed) {
                events.put(event);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
