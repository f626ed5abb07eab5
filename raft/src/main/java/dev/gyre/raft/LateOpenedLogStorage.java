package dev.gyre.raft;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Write;
import dev.gyre.raft.storage.GroupIdentity;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.storage.SnapshotReader;
import dev.gyre.raft.storage.SnapshotWriter;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The log of a group that begins when it is known how its node takes part; see {@link GroupBootstrapOrJoin}. Until then the group is as one that still reads its log. */
final class LateOpenedLogStorage<V> implements LogStorage<V> {
    private final Promise<PersistedState<V>> recovered = new Promise<>();
    private @Nullable LogStorage<V> log;

    /** From now on this is the log, which holds that. */
    void begin(LogStorage<V> opened, PersistedState<V> state) {
        log = opened;
        recovered.complete(new Outcome.Ok<>(state));
    }

    private LogStorage<V> log() {
        var here = log;
        if (here == null) {
            throw new IllegalStateException("the log has not begun yet");
        }
        return here;
    }

    @Override
    public Promise<PersistedState<V>> recovered() {
        return recovered;
    }

    @Override
    public Position lacksUpTo() {
        return log().lacksUpTo();
    }

    @Override
    public boolean knowsMembers() {
        return log().knowsMembers();
    }

    @Override
    public List<String> damages() {
        return log().damages();
    }

    @Override
    public GroupIdentity identity() {
        return log().identity();
    }

    @Override
    public void identify(GroupIdentity identity) {
        log().identify(identity);
    }

    @Override
    public Promise<Long> inspect() {
        return log().inspect();
    }

    @Override
    public List<String> damagesNow() {
        return log().damagesNow();
    }

    @Override
    public void rest() {
        log().rest();
    }

    @Override
    public void write(Write<V> write) {
        log().write(write);
    }

    @Override
    public void keep(Snapshot snapshot, byte[] content) {
        log().keep(snapshot, content);
    }

    @Override
    public Promise<Snapshot> keep(Snapshot described, SnapshotWriter content) {
        return log().keep(described, content);
    }

    @Override
    public <T> Promise<T> load(Snapshot snapshot, SnapshotReader<T> reader) {
        return log().load(snapshot, reader);
    }

    @Override
    public int read(Snapshot snapshot, long offset, ByteBuffer into) {
        return log().read(snapshot, offset, into);
    }

    @Override
    public void deleteSnapshotsBut(Collection<Snapshot> inUse) {
        log().deleteSnapshotsBut(inUse);
    }

    @Override
    public Promise<Long> sync() {
        return log().sync();
    }

    @Override
    public Promise<Storage.Synced> close() {
        return log().close();
    }
}
