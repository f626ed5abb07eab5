package dev.gyre.raft.replicated;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Timer;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;

/** Takes backups of the state, and keeps each in memory until a client has read all of its parts. */
final class Backups {
    /** In Base64, this is a sixth of the longest line that a client may be sent. */
    private static final int PART_BYTES = 1 << 20;

    /** Each holds the whole state. Two let a manual backup overlap with a scheduled one; a third evicts the oldest. */
    private static final int MAX_OPEN = 2;

    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

    @SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
    private record Open(byte[] state, Timer expiry) {}

    private final NodeContext<?, Runnable> node;
    private final Supplier<Promise<byte[]>> state;
    private final SequencedMap<Long, Open> open = new LinkedHashMap<>();

    /** Creates the service for a {@code state} that is read linearizably and is known to be restorable. */
    Backups(NodeContext<?, Runnable> node, Supplier<Promise<byte[]>> state) {
        this.node = node;
        this.state = state;
    }

    Promise<Admin> read(Admin.Backup request) {
        if (request.backup() == 0) {
            // A random id is not confused with one of another node, or of this node before a restart.
            return state.get().map(bytes -> part(1 + node.random().nextLong(1L << 50), bytes, 0));
        }
        var backup = open.get(request.backup());
        if (backup == null) {
            throw new RpcError(
                    ErrorCode.PRECONDITION_FAILED,
                    node.nodeId() + " does not have backup " + request.backup() + " (any more): start a new one");
        }
        if (request.offset() < 0 || request.offset() >= backup.state().length) {
            throw new RpcError(
                    ErrorCode.PRECONDITION_FAILED,
                    "offset " + request.offset() + " is outside the backup of " + backup.state().length + " bytes");
        }
        close(request.backup());
        return Promise.of(new Outcome.Ok<>(part(request.backup(), backup.state(), request.offset())));
    }

    private Admin part(long id, byte[] bytes, int from) {
        int to = from + Math.min(bytes.length - from, PART_BYTES);
        if (to < bytes.length) {
            if (open.size() == MAX_OPEN) {
                close(open.firstEntry().getKey());
            }
            open.put(id, new Open(bytes, node.timers().after(IDLE_TIMEOUT, () -> close(id))));
        }
        return new Admin.BackupOk(id, bytes.length, Arrays.copyOfRange(bytes, from, to));
    }

    private void close(long id) {
        var closed = open.remove(id);
        if (closed != null) {
            closed.expiry().cancel();
        }
    }
}
