package dev.gyre.raft;

import dev.gyre.core.Promise;
import dev.gyre.core.Timer;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Write;
import dev.gyre.raft.storage.GroupIdentity;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.storage.Roster;
import dev.gyre.raft.storage.SnapshotReader;
import dev.gyre.raft.storage.SnapshotWriter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log of a group as it writes to it: one sync a turn for all that was written, one at a time, and a watch on how long it takes. */
final class LogWriter<V> {
    private static final Logger log = LoggerFactory.getLogger(LogWriter.class);

    private final Group<?> group;
    private final GroupMultiplexer part;
    private final Duration stallTimeout;
    private final GroupCounters counters;
    private final Timer stall;
    private @Nullable LogStorage<V> storage;
    /** Snapshots of this node that are written, and not durable yet. */
    private List<Snapshot> taken = new ArrayList<>();

    /** What was found last while the node runs. */
    private List<String> damages = List.of();

    private boolean hasUnsynced;
    private boolean isSyncing;
    private long syncsBefore;
    private long syncsAtRest;

    /** @param group is told what becomes of what was written */
    LogWriter(Group<?> group, GroupMultiplexer part, Duration stallTimeout, GroupCounters counters) {
        this.group = group;
        this.part = part;
        this.stallTimeout = stallTimeout;
        this.counters = counters;
        this.stall = part.stoppedTimer(this::stalled);
    }

    /** The log was read: nothing is written or read here before. */
    void begin(LogStorage<V> recovered) {
        storage = recovered;
    }

    private LogStorage<V> storage() {
        return Objects.requireNonNull(storage);
    }

    private void stalled() {
        log.warn("{}: the disk has not answered for {}", group.label(), stallTimeout);
        group.stalled();
        // What is under way may be a snapshot alone, and the core have begun a write since.
        stall.reset(stallTimeout);
    }

    /** Called from time to time: a log that nobody has written to since is at rest. */
    void rest() {
        if (counters.syncs == syncsBefore && !hasUnsynced && !isSyncing) {
            storage().rest();
            syncsAtRest = counters.syncs;
        }
        syncsBefore = counters.syncs;
    }

    /** Whether {@link #rest} has nothing more to do, and no file is known to be damaged. */
    boolean isAtRest() {
        return syncsAtRest == counters.syncs && !hasUnsynced && !isSyncing && damages.isEmpty();
    }

    /** Reads one of its files through, and says how many bytes that were. Where it finds damage, a snapshot is asked for: it covers that. */
    Promise<Long> inspect() {
        return storage().inspect().map(bytes -> {
            var found = storage().damagesNow();
            if (!found.equals(damages)) {
                var all = found.isEmpty() ? "none any more, a snapshot covers it" : String.join("; ", found);
                log.warn("{}: DAMAGE on the disk, found while it runs: {}", group.label(), all);
                damages = found;
            }
            if (!found.isEmpty()) {
                group.damaged();
            }
            return bytes;
        });
    }

    /** What {@link #inspect} has found, and no snapshot covers yet. */
    List<String> damages() {
        return damages;
    }

    void write(Write<V> write) {
        storage().write(write);
        await();
    }

    /** Writes down which group this is; durable before anything that is written later. */
    void identify(GroupIdentity identity) {
        storage().identify(identity);
        await();
    }

    /** Writes a roster, which is durable no later than anything that is written after it. */
    void writeRoster(Roster roster) {
        storage().writeRoster(roster);
        await();
    }

    /** Keeps a snapshot that this node makes; see {@link LogStorage#keep(Snapshot, SnapshotWriter)}. */
    Promise<Snapshot> keep(Snapshot described, SnapshotWriter content) {
        return storage().keep(described, content).map(snapshot -> {
            taken.add(snapshot);
            await();
            return snapshot;
        });
    }

    private void await() {
        hasUnsynced = true;
        group.atTurnEnd();
    }

    boolean hasUnsynced() {
        return hasUnsynced;
    }

    /** Makes durable what was written, unless that is under way; then what came since is next. */
    void sync() {
        if (!hasUnsynced || isSyncing) {
            return;
        }
        hasUnsynced = false;
        isSyncing = true;
        long begun = part.node().nowNanos();
        var written = taken;
        taken = new ArrayList<>();
        var synced = storage().sync();
        if (!synced.isDone()) {
            stall.reset(stallTimeout);
        }
        synced.whenDone(token -> part.vital(() -> synced(token.orThrow(), written, begun)));
    }

    private void synced(long token, List<Snapshot> written, long begunNanos) {
        isSyncing = false;
        stall.cancel();
        counters.synced(part.node().nowNanos() - begunNanos);
        counters.snapshotsTaken += written.size();
        group.durable(token, written);
        if (hasUnsynced) {
            group.atTurnEnd();
        }
    }

    /** Deletes all but the latest, those that are sent to others, and those that are being restored here. */
    void deleteSnapshotsBut(Collection<Snapshot> sent, Collection<Snapshot> restoring) {
        var inUse = new ArrayList<>(sent);
        inUse.addAll(restoring);
        storage().deleteSnapshotsBut(inUse);
    }

    /** A part of a snapshot's content; empty when it is gone. */
    Optional<byte[]> content(Snapshot snapshot, long offset, int length) {
        var bytes = ByteBuffer.allocate(length);
        try {
            storage().read(snapshot, offset, bytes);
        } catch (IllegalArgumentException e) {
            log.info("{}: {}", group.label(), e.getMessage());
            return Optional.empty();
        }
        return bytes.hasRemaining() ? Optional.empty() : Optional.of(bytes.array());
    }

    /** Makes a state of what a snapshot holds; see {@link LogStorage#load}. */
    <T> Promise<T> load(Snapshot snapshot, SnapshotReader<T> reader) {
        return storage().load(snapshot, reader);
    }
}
