package dev.gyre.raft.storage;

import dev.gyre.core.Internal;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.SnapshotChunk;
import dev.gyre.raft.core.Write;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Internal: a log storage without a disk, in which every write counts as durable immediately. It keeps only snapshots,
 * because the core holds the entries. Applications select it with {@link dev.gyre.raft.RaftOptions#inMemory}: for
 * groups that may lose their state when a majority stops at the same time, for tests, and to measure the cost of the
 * disk.
 *
 * <p>A node that restarts has lost its vote and its log, and recovers like one with an empty folder.
 *
 * @param <E> the type of the entries' values
 * @hidden
 */
@Internal
public final class MemoryLog<E> implements LogStorage<E> {
    private final PersistedState<E> initial;
    private final Map<Snapshot, byte[]> snapshots = new LinkedHashMap<>();
    private final ByteArrayOutputStream incoming = new ByteArrayOutputStream();
    private Snapshot latest;
    private long token;

    /**
     * Creates an empty log.
     *
     * @param bootstrap the founding members, or {@link Membership#NONE} for a node that joins
     */
    public MemoryLog(Membership bootstrap) {
        initial = PersistedState.bootstrap(bootstrap);
        latest = initial.snapshot();
    }

    @Override
    public Promise<PersistedState<E>> recovered() {
        return Promise.of(new Outcome.Ok<>(initial));
    }

    @Override
    public void write(Write<E> write) {
        write.chunk().ifPresent(this::receive);
        write.installed().ifPresent(snapshot -> put(snapshot, incoming.toByteArray()));
        token = write.token();
    }

    private void receive(SnapshotChunk chunk) {
        if (chunk.offset() == 0) {
            incoming.reset();
        }
        if (incoming.size() != chunk.offset()) {
            throw new IllegalArgumentException(chunk + " is out of order: offset " + incoming.size() + " is expected");
        }
        incoming.writeBytes(chunk.bytes());
    }

    @Override
    public void keep(Snapshot snapshot, byte[] content) {
        if (snapshot.last().index() > latest.last().index()) {
            put(snapshot, content);
        }
    }

    @Override
    public void mark(Snapshot marker) {
        if (marker.supersedes(latest)) {
            latest = marker;
        }
    }

    @Override
    public Promise<Snapshot> keepCheckpoint(Snapshot described, SnapshotWriter content) {
        var bytes = EncodedSnapshot.of(described, content);
        var checkpoint = described.withContent(bytes.length, SnapshotChunk.checksum(bytes));
        snapshots.put(checkpoint, bytes);
        return Promise.of(new Outcome.Ok<>(checkpoint));
    }

    private void put(Snapshot snapshot, byte[] content) {
        if (content.length != snapshot.sizeBytes() || SnapshotChunk.checksum(content) != snapshot.crc32c()) {
            throw new IllegalArgumentException("the given bytes are not the content of " + snapshot);
        }
        snapshots.put(snapshot, content);
        latest = snapshot;
    }

    @Override
    public int read(Snapshot snapshot, long offset, ByteBuffer into) {
        var content = snapshots.get(snapshot);
        if (content == null) {
            throw new IllegalArgumentException("there is no snapshot " + snapshot.last());
        }
        int length = (int) Math.max(0, Math.min(into.remaining(), content.length - offset));
        into.put(content, (int) Math.min(offset, content.length), length);
        return length;
    }

    @Override
    public void deleteSnapshotsBut(Collection<Snapshot> inUse) {
        snapshots.keySet().removeIf(snapshot -> !snapshot.equals(latest) && !inUse.contains(snapshot));
    }

    @Override
    public Promise<Long> sync() {
        return Promise.of(new Outcome.Ok<>(token));
    }

    @Override
    public Promise<Storage.Synced> close() {
        return Promise.of(new Outcome.Ok<>(new Storage.Synced()));
    }
}
