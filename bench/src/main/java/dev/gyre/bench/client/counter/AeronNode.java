package dev.gyre.bench.client.counter;

import dev.gyre.bench.client.Layout;
import dev.gyre.bench.client.Payload;
import dev.gyre.bench.client.Shape;
import dev.gyre.bench.raft.CountingStateMachine;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Publication;
import io.aeron.archive.Archive;
import io.aeron.archive.ArchiveThreadingMode;
import io.aeron.archive.client.AeronArchive;
import io.aeron.cluster.ClusteredMediaDriver;
import io.aeron.cluster.ConsensusModule;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.cluster.service.ClusteredServiceContainer;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.Header;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NoOpLock;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A member of an Aeron cluster that counts commands, as {@link CounterMachine} does. It has three or four
 * {@linkplain AeronCounter.Threading polling threads}, and its archive syncs what it records.
 *
 * <p>A command is answered with the new count. Only the leader can reply, so a message of any other length makes each
 * member write its digest to a file.
 */
public final class AeronNode implements ClusteredService {
    /** Syncs file data, as Gyre does. */
    private static final int FILE_SYNC_LEVEL = 1;

    private static final String LOCAL_CONTROL = "aeron:ipc?term-length=64k";

    private final CountingStateMachine counter;
    private final Path readyFile;
    private final Path digestFile;
    private final byte[] command = new byte[Payload.BYTES];
    private final UnsafeBuffer reply = new UnsafeBuffer(new byte[Long.BYTES]);
    private @Nullable IdleStrategy idle;

    private AeronNode(int index, Layout layout) {
        counter = new CountingStateMachine(index);
        readyFile = readyFile(index, layout);
        digestFile = digestFile(index, layout);
    }

    /** Starts a member. The arguments are its index, threading, idle strategy and folder for buffers, and the layout. */
    public static void main(String[] args) {
        int index = Integer.parseInt(args[0]);
        var threading = AeronCounter.Threading.valueOf(args[1]);
        var idle = AeronCounter.Idle.valueOf(args[2]);
        var buffers = Path.of(args[3], Layout.id(index));
        var layout = Layout.fromArguments(List.of(args).subList(4, args.length));
        var data = layout.folder().resolve(Layout.id(index));
        var anyPort = AeronCounter.channel("|endpoint=" + Layout.HOST + ":0");

        var driver = AeronCounter.driver(buffers);
        var archive = new Archive.Context()
                .aeronDirectoryName(buffers.toString())
                .archiveDir(data.resolve("archive").toFile())
                .controlChannel(AeronCounter.channel("|endpoint=" + layout.address(index, 4)))
                .localControlChannel(LOCAL_CONTROL)
                .replicationChannel(anyPort)
                .recordingEventsEnabled(false)
                .fileSyncLevel(FILE_SYNC_LEVEL)
                .catalogFileSyncLevel(FILE_SYNC_LEVEL)
                .threadingMode(ArchiveThreadingMode.SHARED)
                .idleStrategySupplier(idle::strategy);
        var archiveClient = new AeronArchive.Context()
                .lock(NoOpLock.INSTANCE)
                .aeronDirectoryName(buffers.toString())
                .controlRequestChannel(LOCAL_CONTROL)
                .controlResponseChannel(LOCAL_CONTROL);
        var consensus = new ConsensusModule.Context()
                .aeronDirectoryName(buffers.toString())
                .clusterDir(data.resolve("cluster").toFile())
                .clusterMemberId(index)
                .maxConcurrentSessions(4 * Shape.CLIENTS)
                .sessionTimeoutNs(TimeUnit.HOURS.toNanos(1))
                .clusterMembers(Layout.join("|", member -> member(member, layout)))
                .ingressChannel(AeronCounter.channel(""))
                .consensusChannel(AeronCounter.channel("|term-length=64k"))
                .logChannel(AeronCounter.channel("|term-length=64m"))
                .replicationChannel(anyPort)
                .archiveContext(archiveClient.clone())
                .fileSyncLevel(FILE_SYNC_LEVEL)
                .idleStrategySupplier(idle::strategy);
        var service = new ClusteredServiceContainer.Context()
                .aeronDirectoryName(buffers.toString())
                .clusterDir(data.resolve("cluster").toFile())
                .archiveContext(archiveClient.clone())
                .clusteredService(new AeronNode(index, layout))
                .errorHandler(Throwable::printStackTrace)
                .idleStrategySupplier(idle::strategy);
        // Their threads keep the process alive until it is killed.
        switch (threading) {
            case FOUR ->
                ClusteredMediaDriver.launch(
                        driver.threadingMode(ThreadingMode.SHARED).sharedIdleStrategy(idle.strategy()),
                        archive,
                        consensus);
            case THREE -> AeronInvokedDriver.launch(driver, archive, consensus, idle);
        }
        ClusteredServiceContainer.launch(service);
    }

    /** Returns a member's id and its endpoints for ingress, consensus, the log, catching up and the archive. */
    private static String member(int index, Layout layout) {
        return "%d,%s,%s,%s,%s,%s"
                .formatted(
                        index,
                        layout.address(index),
                        layout.address(index, 1),
                        layout.address(index, 2),
                        layout.address(index, 3),
                        layout.address(index, 4));
    }

    /** Returns the file that exists once the member has joined a leader's log. */
    static Path readyFile(int index, Layout layout) {
        return layout.folder().resolve(Layout.id(index) + ".ready");
    }

    static Path digestFile(int index, Layout layout) {
        return layout.folder().resolve(Layout.id(index) + ".digest");
    }

    @Override
    public void onStart(Cluster cluster, Image snapshot) {
        idle = cluster.idleStrategy();
    }

    @Override
    public void onSessionMessage(
            ClientSession session, long timestamp, DirectBuffer buffer, int offset, int length, Header header) {
        if (length != Payload.BYTES) {
            publish(digestFile, counter.applied().toBytes());
            return;
        }
        buffer.getBytes(offset, command);
        counter.apply(command);
        reply.putLong(0, counter.applied().count());
        while (isTemporary(session.offer(reply, 0, Long.BYTES))) {
            Objects.requireNonNull(idle).idle();
        }
    }

    @Override
    public void onNewLeadershipTermEvent(
            long term,
            long position,
            long timestamp,
            long termPosition,
            int leader,
            int logSession,
            TimeUnit unit,
            int version) {
        publish(readyFile, new byte[0]);
    }

    /** Returns whether the result of an offer means that it should be repeated. */
    static boolean isTemporary(long offered) {
        return offered == Publication.BACK_PRESSURED || offered == Publication.ADMIN_ACTION;
    }

    private static void publish(Path file, byte[] content) {
        try {
            Files.move(Files.write(Path.of(file + ".new"), content), file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void onTakeSnapshot(ExclusivePublication publication) {
        throw new UnsupportedOperationException("only an operator requests snapshots, and this benchmark has none");
    }

    @Override
    public void onSessionOpen(ClientSession session, long timestamp) {}

    @Override
    public void onSessionClose(ClientSession session, long timestamp, CloseReason reason) {}

    @Override
    public void onTimerEvent(long correlationId, long timestamp) {}

    @Override
    public void onRoleChange(Cluster.Role role) {}

    @Override
    public void onTerminate(Cluster cluster) {}
}
