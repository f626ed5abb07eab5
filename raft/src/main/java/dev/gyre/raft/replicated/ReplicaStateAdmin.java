package dev.gyre.raft.replicated;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftService;
import java.util.Optional;

/** Backs up, restores and measures the state of a {@link ReplicatedNode}. */
final class ReplicaStateAdmin<M, S extends StateMachine<M>> implements StateAdmin {
    private final Replica<M, S> replica;
    private final StateEncoder encoder;
    private final Backups backups;
    private final Restores<M, S> restores;

    ReplicaStateAdmin(
            NodeContext<Admin, Runnable> node,
            RaftService<Command<M>> raft,
            RaftOptions<Command<M>> options,
            Replica<M, S> replica) {
        this.replica = replica;
        int maxEntryBytes =
                Math.min(options.codec().maxBytes(), options.settings().limits().maxEntryBytes());
        restores = new Restores<>(node, raft, replica, maxEntryBytes);
        encoder = new StateEncoder(node, raft, replica, restores::isIdle);
        backups = new Backups(node, encoder::linearizableCopy);
    }

    StateEncoder encoder() {
        return encoder;
    }

    Restores<M, S> restores() {
        return restores;
    }

    @Override
    public Promise<Admin> serve(Admin request) {
        return switch (request) {
            case Admin.Backup backup -> backups.read(backup);
            case Admin.RestoreBegin begin -> restores.begin(begin);
            case Admin.RestorePart part -> restores.append(part);
            case Admin.RestoreCommit commit -> restores.commit(commit);
            case Admin.RestoreCheck check -> restores.check(check);
            default -> throw new IllegalArgumentException("not a step of a backup or a restore: " + request);
        };
    }

    @Override
    public long sizeBytes() {
        return replica.sizeBytes();
    }

    @Override
    public Optional<Long> quotaBytes() {
        return replica.quota().limitBytes();
    }
}
