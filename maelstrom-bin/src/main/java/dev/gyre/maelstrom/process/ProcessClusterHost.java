package dev.gyre.maelstrom.process;

import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.SimulatedNetwork;
import dev.gyre.workloads.engine.ClusterHost;
import dev.gyre.workloads.engine.NodeEvent;
import dev.gyre.workloads.json.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/** Runs nodes as processes. They are killed when this is closed, and when the JVM ends. */
public final class ProcessClusterHost implements ClusterHost, AutoCloseable {
    /** Bound of the queue of node events that the driver has not read: enough for any burst. When it is full, nodes block on their pipes. */
    private static final int EVENTS_MAX = 1 << 14;

    /** How long a killed process may take to end and to release its folder. */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

    /** How long {@link #close} waits for each killed process. Nothing depends on their exit. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(1);

    private final ProcessSpec spec;
    private final Duration exitTimeout;
    private final Optional<ServerNetwork> network;
    private final BlockingQueue<NodeEvent> events = new ArrayBlockingQueue<>(EVENTS_MAX);
    private final Map<String, NodeProcess> processes = new TreeMap<>();
    /** The killed nodes whose files are to be deleted before they start again. */
    private final Set<String> wiped = new TreeSet<>();

    private final Thread hook = new Thread(this::killAll, "end nodes");

    /** Creates a host whose nodes communicate over their standard streams. */
    public ProcessClusterHost(ProcessSpec spec) {
        this(spec, Optional.empty());
    }

    /**
     * Creates a host.
     *
     * @param network the network on which the nodes run as servers, or empty to use their standard streams
     */
    public ProcessClusterHost(ProcessSpec spec, Optional<ServerNetwork> network) {
        this(spec, EXIT_TIMEOUT, network);
    }

    /** Creates a host that waits up to {@code patience} for a node's previous process to exit before restarting it. */
    ProcessClusterHost(ProcessSpec spec, Duration exitTimeout, Optional<ServerNetwork> network) {
        this.spec = spec;
        this.network = network;
        this.exitTimeout = exitTimeout;
        Runtime.getRuntime().addShutdownHook(hook);
    }

    /** Returns the queue of events from all nodes, in order of arrival. */
    public BlockingQueue<NodeEvent> events() {
        return events;
    }

    @Override
    public synchronized Optional<String> start(String node) {
        try {
            var earlier = processes.get(node);
            if (earlier != null && !earlier.awaitEnd(exitTimeout)) { // its file locks must be released
                return Optional.of("its previous process " + earlier.pid() + " was killed but has not exited within "
                        + exitTimeout.toMillis() + " ms; its disk may be hanging");
            }
            if (wiped.remove(node)) {
                var problem = delete(spec.dataDirectory().resolve(node));
                if (problem.isPresent()) {
                    return problem;
                }
            }
            processes.put(node, NodeProcess.start(node, spec, network, events));
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of(Objects.requireNonNullElse(e.getMessage(), e.toString())
                    + "; is it an executable, or a script whose first line names its interpreter?");
        }
    }

    @Override
    public void kill(String node) {
        process(node).kill();
        network.ifPresent(it -> it.ends(node));
    }

    /** Defers the deletion to the node's next start, because a killed process may still be writing. */
    @Override
    public synchronized void wipe(String node) {
        wiped.add(node);
    }

    /** Deletes a folder, without following links. Returns the problem if that fails. */
    private static Optional<String> delete(Path folder) {
        if (!Files.exists(folder, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try (var files = Files.walk(folder)) {
            for (var file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
            return Optional.empty();
        } catch (IOException | UncheckedIOException e) {
            return Optional.of("its folder " + folder + " could not be wiped: " + e);
        }
    }

    @Override
    public void pause(String node) {
        process(node).signal("STOP");
    }

    @Override
    public void resume(String node) {
        process(node).signal("CONT");
    }

    @Override
    public void deliver(String node, long number, Letter letter) {
        if (network.isPresent() && letter.type().equals("init")) {
            process(node).answer(letter);
        } else {
            process(node).write(line(number, letter));
        }
    }

    @Override
    public boolean connectsNodes() {
        return network.isPresent();
    }

    @Override
    public void followLinks(SimulatedNetwork links) {
        network.ifPresent(it -> it.follow(links));
    }

    /** Encodes a message as the line that a node receives, without the line feed. */
    static String line(long number, Letter letter) {
        var line = Json.object().put("id", number).put("src", letter.src()).put("dest", letter.dest());
        line.set("body", letter.toBody());
        return Json.write(line);
    }

    @Override
    public Optional<String> refusal(String node) {
        return process(node).refusal();
    }

    @Override
    public synchronized Optional<String> unfinishedOutput(String node) {
        var process = processes.get(node);
        return process == null ? Optional.empty() : process.unfinishedOutput();
    }

    @Override
    public synchronized List<String> logTail(String node) {
        var process = processes.get(node);
        return process == null ? List.of() : process.logTail();
    }

    /** Returns the process id of a running node, for debugging. */
    public long pid(String node) {
        return process(node).pid();
    }

    private synchronized NodeProcess process(String node) {
        return Objects.requireNonNull(processes.get(node), node);
    }

    /** Stops managing the nodes, so that they outlive the workbench. Returns their process ids. */
    public synchronized SequencedMap<String, Long> leave() {
        var left = new TreeMap<String, Long>();
        processes.forEach((node, process) -> left.put(node, process.pid()));
        processes.clear();
        return left;
    }

    private synchronized void killAll() {
        processes.values().forEach(NodeProcess::kill);
    }

    @Override
    public void close() {
        killAll();
        // Unblock readers that are waiting for room in the queue.
        events.clear();
        processes.values().forEach(process -> process.awaitEnd(CLOSE_TIMEOUT));
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException e) {
            // The JVM is shutting down. The hook kills the nodes again, which is harmless.
        }
    }
}
