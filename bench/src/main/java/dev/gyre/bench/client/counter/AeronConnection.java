package dev.gyre.bench.client.counter;

import dev.gyre.bench.Scratch;
import dev.gyre.bench.client.Client;
import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.Shape;
import dev.gyre.bench.raft.AppliedDigest;
import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.cluster.client.AeronCluster;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.Queue;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An {@link AeronCluster} client with a media driver of its own, which reaches the leader over UDP. The load driver's
 * thread sends the commands, polls for replies and runs that media driver, which saves a hand-off. The commands of one session are answered in order.
 */
final class AeronConnection implements Client {
    private static final long POLL_NANOS = 1_000_000;

    /** Small buffers suit a session with one open command, and stay in the processor's cache. */
    private static final String SMALL_TERMS = "|term-length=64k";

    private record Write(long number, Completion completion) {}

    /** One of many sessions, with its open command. */
    private record Busy(AeronCluster session, Completion completion) {}

    private final Layout layout;
    private final Path buffers;
    private final IdleStrategy idle;
    private final MediaDriver driver;
    private final Aeron aeron;
    private final AeronCluster cluster;
    private final UnsafeBuffer message = new UnsafeBuffer();

    // The load driver bounds both queues.
    private final Queue<Write> unsent = new ArrayDeque<>();
    private final Queue<Completion> unanswered = new ArrayDeque<>();

    private final List<AeronCluster> sessions = new ArrayList<>();
    private final Queue<AeronCluster> idleSessions = new ArrayDeque<>();
    private final Map<Long, Busy> busySessions = new HashMap<>();

    AeronConnection(Layout layout, Path buffers, AeronCounter.Idle idle) {
        this.layout = layout;
        this.buffers = buffers;
        this.idle = idle.strategy();
        driver = MediaDriver.launch(
                AeronCounter.driver(buffers.resolve("client")).threadingMode(ThreadingMode.INVOKER));
        aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driver.sharedAgentInvoker()));
        cluster = AeronCluster.connect(context("")
                .egressListener((session, timestamp, buffer, offset, length, header) ->
                        unanswered.remove().acknowledged()));
    }

    private AeronCluster.Context context(String parameters) {
        return new AeronCluster.Context()
                .aeron(aeron)
                .agentInvoker(driver.sharedAgentInvoker())
                .ingressChannel(AeronCounter.channel(parameters))
                .ingressEndpoints(Layout.join(",", member -> member + "=" + layout.address(member)))
                .egressChannel(AeronCounter.channel("|endpoint=" + Layout.HOST + ":0" + parameters))
                .isIngressExclusive(true)
                .messageTimeoutNs(TIMEOUT.toNanos());
    }

    /** Opens or closes the further sessions. The servers would poll them even while they are idle. */
    @Override
    public void select(Shape shape) throws IOException {
        sessions.forEach(AeronCluster::close);
        sessions.clear();
        idleSessions.clear();
        int sharedPort;
        try (var socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            sharedPort = socket.getLocalPort();
        }
        int leader = cluster.leaderMemberId();
        Queue<AeronCluster.AsyncConnect> connecting = new ArrayDeque<>();
        while (shape.hasManyClients() && connecting.size() < Shape.CLIENTS) {
            // With one publication in each direction, the messages of many sessions travel in one datagram.
            var context = shape == Shape.MANY_CONNECTIONS
                    ? context(SMALL_TERMS)
                    : context("")
                            .isIngressExclusive(false)
                            .egressChannel(AeronCounter.channel("|endpoint=" + Layout.HOST + ":" + sharedPort));
            connecting.add(AeronCluster.asyncConnect(context.ingressEndpoints(leader + "=" + layout.address(leader))
                    .egressListener((session, timestamp, buffer, offset, length, header) -> answered(session))));
        }
        while (!connecting.isEmpty()) {
            var attempt = connecting.remove();
            var session = attempt.poll();
            if (session == null) {
                connecting.add(attempt);
            } else {
                sessions.add(session);
            }
            idle(0);
        }
        idleSessions.addAll(sessions);
    }

    private void answered(long session) {
        var busy = Objects.requireNonNull(busySessions.remove(session));
        idleSessions.add(busy.session());
        busy.completion().acknowledged();
    }

    @Override
    public void write(long number, Completion completion) {
        unsent.add(new Write(number, completion));
    }

    @Override
    public void idle(long nanos) {
        long start = System.nanoTime();
        do {
            int work = cluster.pollEgress();
            for (var session : sessions) {
                work += session.pollEgress();
            }
            work += sessions.isEmpty() ? send() : sendInSessions();
            idle.idle(work
                    + driver.sharedAgentInvoker().invoke()
                    + aeron.conductorAgentInvoker().invoke());
        } while (System.nanoTime() - start < nanos);
    }

    private int send() {
        int sent = 0;
        while (!unsent.isEmpty()
                && offer(cluster, Payload.bytes(unsent.element().number()))) {
            unanswered.add(unsent.remove().completion());
            sent++;
        }
        return sent;
    }

    private int sendInSessions() {
        int sent = 0;
        while (!unsent.isEmpty()
                && offer(idleSessions.element(), Payload.bytes(unsent.element().number()))) {
            var session = idleSessions.remove();
            busySessions.put(
                    session.clusterSessionId(),
                    new Busy(session, unsent.remove().completion()));
            sent++;
        }
        return sent;
    }

    private boolean offer(AeronCluster session, byte[] bytes) {
        message.wrap(bytes);
        long result = session.offer(message, 0, bytes.length);
        if (result < 0 && !AeronNode.isTemporary(result)) {
            throw new IllegalStateException("the leader is lost: " + Publication.errorString(result));
        }
        return result >= 0;
    }

    @Override
    public OptionalInt leader() {
        return OptionalInt.of(cluster.leaderMemberId());
    }

    @Override
    public void verify(long acknowledged, long sent) throws IOException {
        long start = System.nanoTime();
        boolean isRequested = false;
        List<AppliedDigest> digests = new ArrayList<>();
        while (digests.size() < Layout.SERVERS) {
            isRequested = isRequested || offer(cluster, new byte[1]);
            var file = AeronNode.digestFile(digests.size(), layout);
            if (Files.exists(file)) {
                digests.add(AppliedDigest.fromBytes(Files.readAllBytes(file)));
            } else if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                throw new IOException("member " + digests.size() + " has not applied the whole log after " + TIMEOUT);
            }
            idle(POLL_NANOS);
        }
        Digests.verify(digests, acknowledged, sent);
    }

    @Override
    public void close() {
        sessions.forEach(AeronCluster::close);
        cluster.close();
        aeron.close();
        driver.close();
        Scratch.delete(buffers);
    }
}
