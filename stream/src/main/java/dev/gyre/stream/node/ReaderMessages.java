package dev.gyre.stream.node;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.stream.checkpoint.DamagedObjects;
import dev.gyre.stream.checkpoint.SnapshotParts;
import dev.gyre.stream.checkpoint.SnapshotReaders;
import dev.gyre.stream.control.ControlState;
import java.time.Duration;
import java.util.TreeMap;

/**
 * The sender of the leases and findings of a node's readers. They go to all nodes, since any may become the leader. If this
 * node dies, its leases expire.
 */
final class ReaderMessages implements SnapshotReaders {
    /** How long a snapshot is kept after a renewal: several ticks of any job. */
    static final Duration LEASE = Duration.ofSeconds(5);

    private final NodeContext<JobMessage, ?> node;
    private final ControlState state;
    private final SnapshotParts parts;

    /** By leased snapshot, the number of its readers. */
    private final TreeMap<Long, Integer> leases = new TreeMap<>();

    ReaderMessages(NodeContext<JobMessage, ?> node, ControlState state, SnapshotParts parts) {
        this.node = node;
        this.state = state;
        this.parts = parts;
    }

    @Override
    public void lease(long snapshot, Promise<?> reading) {
        if (leases.merge(snapshot, 1, Integer::sum) == 1) {
            renew(snapshot);
        }
        reading.whenDone(
                outcome -> leases.computeIfPresent(snapshot, (same, readers) -> readers == 1 ? null : readers - 1));
    }

    @Override
    public void report(DamagedObjects.Damage damage) {
        if (parts.damaged().add(damage)) {
            announce(damage);
        }
    }

    void tick() {
        leases.keySet().forEach(this::renew);
        state.lastCommitted().ifPresent(last -> parts.damaged().check(last, parts.store(), this::announce));
    }

    private void renew(long snapshot) {
        broadcast(new JobMessage.JobSnapshotInUse(snapshot));
    }

    private void announce(DamagedObjects.Damage damage) {
        broadcast(new JobMessage.JobSnapshotDamaged(damage.snapshot(), damage.objects(), damage.reason()));
    }

    private void broadcast(JobMessage message) {
        node.nodeIds().forEach(each -> node.network().send(each, message));
    }
}
