package dev.gyre.raft.replicated;

import static dev.gyre.raft.replicated.Promises.andThen;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Timer;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.core.RoleName;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the state on all replicas with one that a client uploads.
 *
 * <p>Every step is a {@link Control} entry in the log, and the {@link Upload} that they build is included in snapshots.
 * So all replicas hold the same upload at the same index, and a restore survives leader changes and restarts. The service
 * keeps running on its old state until the commit entry, which swaps the state in one step.
 *
 * <p>Applying an entry depends on nothing but the log. Everything that can differ between nodes (their release, their
 * quota, whether they can read the state) is checked before the entry is proposed:
 *
 * <ul>
 *   <li>Before an upload begins, every member must confirm it. A member of an earlier release could not read the entries.
 *   <li>Before the commit, every member that answers must have verified the digest and decoded the state.
 * </ul>
 *
 * <p>The id of an upload is the index of its first entry, which is never used again. A late copy of a commit therefore
 * cannot restore the state a second time and erase later writes.
 */
final class Restores<M, S extends StateMachine<M>> {
    /** The decoded contents of a snapshot. */
    record Contents<S>(Optional<Upload> upload, Replica.Decoded<S> state) {}

    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration VERIFY_TIMEOUT = Duration.ofSeconds(30);
    private static final Pattern SHA_256 = Pattern.compile("[0-9a-f]{64}");

    /** An entry of this size does not delay heartbeats for long. */
    private static final int MAX_PART_BYTES = 512 << 10;

    /** More than an entry takes beside the Base64 of its part. */
    private static final int ENTRY_OVERHEAD_BYTES = 192;

    /** A client sends one step at a time, so this leaves ample room for retries. */
    private static final int MAX_PROPOSED = 64;

    private final NodeContext<Admin, Runnable> node;
    private final RaftService<Command<M>> raft;
    private final Replica<M, S> replica;
    private final int maxPartBytes;
    private final Map<Long, Promise<Admin>> proposed = new HashMap<>();
    private long lastTicket;

    private @Nullable Upload upload;
    private @Nullable Timer expiry;

    /** The verification of {@link #upload}, once one has been requested. It saves decoding the state at the commit. */
    private @Nullable Promise<Replica.Decoded<S>> verification;

    /** The last upload that this process has applied, and where. They only serve to answer a repeated commit. */
    private long restoredId = -1;

    private long restoredIndex;

    Restores(
            NodeContext<Admin, Runnable> node, RaftService<Command<M>> raft, Replica<M, S> replica, int maxEntryBytes) {
        this.node = node;
        this.raft = raft;
        this.replica = replica;
        this.maxPartBytes = Math.clamp((maxEntryBytes - ENTRY_OVERHEAD_BYTES) / 4 * 3L, 1, MAX_PART_BYTES);
    }

    // ---- requests

    Promise<Admin> begin(Admin.RestoreBegin request) {
        if (request.size() <= 0 || !SHA_256.matcher(request.sha256()).matches()) {
            throw new RpcError(
                    ErrorCode.MALFORMED_REQUEST,
                    "a restore needs a positive size, and a sha256 of 64 lower-case hexadecimal digits");
        }
        return andThen(
                checkEverywhere(new Admin.RestoreCheck(0, request.size())),
                checked -> propose(new Control.Begin(request.size(), request.sha256())));
    }

    Promise<Admin> append(Admin.RestorePart part) {
        if (part.bytes().length > maxPartBytes) {
            throw new RpcError(
                    ErrorCode.MALFORMED_REQUEST,
                    "a part may have at most " + maxPartBytes + " bytes, but has " + part.bytes().length);
        }
        // Without an upload, the members have not confirmed that they can read the entry.
        return andThen(raft.read(), index -> {
            var unused = uploadOf(part.restore());
            return propose(new Control.Part(part.restore(), part.offset(), part.bytes()));
        });
    }

    Promise<Admin> commit(Admin.RestoreCommit request) {
        long id = request.restore();
        return andThen(raft.read(), index -> {
            if (id == restoredId) {
                return Promise.of(new Outcome.Ok<>(new Admin.RestoreOk(restoredIndex)));
            }
            return andThen(
                    checkEverywhere(new Admin.RestoreCheck(id, uploadOf(id).size())),
                    checked -> propose(new Control.Commit(id)));
        });
    }

    /** Checks whether this node could apply a restore. */
    Promise<Admin> check(Admin.RestoreCheck request) {
        requireRoom(request.size());
        if (request.restore() == 0) {
            return Promise.of(new Outcome.Ok<>(new Admin.RestoreCheckOk()));
        }
        return andThen(andThen(raft.read(), index -> verify(uploadOf(request.restore()))), decoded -> {
            requireRoom(decoded.sizeBytes());
            return Promise.of(new Outcome.Ok<>(new Admin.RestoreCheckOk()));
        });
    }

    private void requireRoom(long sizeBytes) {
        if (!replica.quota().allowsRestoring(sizeBytes) || sizeBytes > node.memoryBytes() / 2) {
            throw refusal("the backup needs at least " + sizeBytes + " bytes, which is too much for the state quota or"
                    + " the heap of " + node.nodeId() + ": restart it with a larger " + ReplicaFlags.STATE_QUOTA
                    + " and heap");
        }
    }

    private Promise<Replica.Decoded<S>> verify(Upload complete) {
        if (!complete.isComplete()) {
            throw refusal("only " + complete.received() + " of " + complete.size() + " bytes have been uploaded");
        }
        if (verification == null || (verification.isDone() && !(verification.outcome() instanceof Outcome.Ok))) {
            var id = node.nodeId();
            verification = node.background(() -> {
                try {
                    return replica.decode(complete.content());
                } catch (IllegalArgumentException e) {
                    throw refusal(id + " cannot read the backup, which is damaged or belongs to another service: "
                            + e.getMessage());
                }
            });
        }
        return verification;
    }

    /** Runs a check here, and then at all other members. */
    private Promise<Admin> checkEverywhere(Admin.RestoreCheck check) {
        boolean isProbe = check.restore() == 0;
        // The read makes sure that this node knows the current members.
        return andThen(andThen(raft.read(), index -> check(check)), own -> {
            var others = raft.status().core().membership().all().stream()
                    .filter(member -> !member.equals(node.nodeId()))
                    .toList();
            var replies = others.stream()
                    .map(member -> node.network().rpc(member, check, isProbe ? PROBE_TIMEOUT : VERIFY_TIMEOUT))
                    .toList();
            return andThen(Promise.all(replies), outcomes -> {
                for (int i = 0; i < others.size(); i++) {
                    requireConsent(others.get(i), outcomes.get(i), isProbe);
                }
                return Promise.of(new Outcome.Ok<>(own));
            });
        });
    }

    private static void requireConsent(String member, Outcome<Admin> reply, boolean isProbe) {
        if (reply instanceof Outcome.Failed<Admin>(var error) && error.code().equals(ErrorCode.NOT_SUPPORTED)) {
            throw refusal(member + " runs a release that cannot restore: upgrade all members first");
        }
        if (reply instanceof Outcome.Failed<Admin>(var error) && error.code().equals(ErrorCode.PRECONDITION_FAILED)) {
            throw error;
        }
        if (isProbe && !(reply instanceof Outcome.Ok)) {
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    "a restore needs every member, but " + member + " does not answer: start it, or remove it");
        }
    }

    private Promise<Admin> propose(Control control) {
        if (proposed.size() == MAX_PROPOSED) {
            throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, MAX_PROPOSED + " steps of a restore are waiting");
        }
        raft.propose(ControlCodec.commandOf(new Control.Entry(++lastTicket, control)));
        var reply = new Promise<Admin>();
        proposed.put(lastTicket, reply);
        return node.guarded(reply);
    }

    /** Answers the request that waits for an entry which this node has proposed. */
    void answer(Control.Entry entry, Outcome<Admin> outcome) {
        var reply = proposed.remove(entry.ticket());
        if (reply != null) {
            reply.complete(outcome);
        }
    }

    private Upload uploadOf(long id) {
        if (upload == null || upload.id() != id) {
            throw refusal("restore " + id + " is not in progress: it has expired, has been replaced by another, or has"
                    + " already been applied");
        }
        return upload;
    }

    private static RpcError refusal(String text) {
        return new RpcError(ErrorCode.PRECONDITION_FAILED, text);
    }

    // ---- the log

    /** Applies a committed entry in the same way on every replica, and returns the reply to its request. */
    Outcome<Admin> apply(long index, Control control) {
        try {
            return new Outcome.Ok<>(
                    switch (control) {
                        case Control.Begin(int size, var sha256) -> {
                            var begun = upload != null && upload.isOf(size, sha256)
                                    ? upload
                                    : new Upload(index, size, sha256);
                            yield progress(begun);
                        }
                        case Control.Part(long id, int offset, var bytes) -> {
                            var current = uploadOf(id);
                            current.append(offset, bytes);
                            yield progress(current);
                        }
                        case Control.Commit(long id) -> replaceState(uploadOf(id), index);
                        case Control.Abandon(long id, int received) -> {
                            if (uploadOf(id).received() == received) {
                                setUpload(null);
                            }
                            yield new Admin.RestoreProgress(id, received, maxPartBytes);
                        }
                    });
        } catch (RpcError e) {
            return Outcome.of(e);
        }
    }

    private Admin progress(Upload current) {
        setUpload(current);
        return new Admin.RestoreProgress(current.id(), current.received(), maxPartBytes);
    }

    /** If the state cannot be decoded here although it was verified elsewhere, this throws and so stops the node. */
    private Admin replaceState(Upload complete, long index) {
        replica.replace(
                verification != null
                                && verification.isDone()
                                && verification.outcome() instanceof Outcome.Ok<Replica.Decoded<S>>(var decoded)
                        ? decoded
                        : replica.decode(complete.content()));
        restoredId = complete.id();
        restoredIndex = index;
        setUpload(null);
        return new Admin.RestoreOk(index);
    }

    @SuppressWarnings("ReferenceEquality") // A verification belongs to one object.
    private void setUpload(@Nullable Upload next) {
        if (next != upload) {
            verification = null;
        }
        upload = next;
        if (expiry != null) {
            expiry.cancel();
        }
        expiry = next == null ? null : node.timers().every(IDLE_TIMEOUT, () -> abandon(next));
    }

    private void abandon(Upload idle) {
        if (raft.status().core().leadership().role() == RoleName.LEADER) {
            // If this fails, the timer tries again.
            var unused = propose(new Control.Abandon(idle.id(), idle.received()));
        }
    }

    /** Returns whether no upload is in progress. */
    boolean isIdle() {
        return upload == null;
    }

    /**
     * Returns the snapshot of this replica at {@code index}, given the encoded state of the service. Later entries may
     * have been applied only if this object {@linkplain #isIdle was idle} at that index.
     */
    byte[] snapshotOf(long index, byte[] state) {
        return upload == null || upload.id() > index ? state : upload.prependTo(state);
    }

    /** Reads a snapshot that {@link #snapshotOf} has returned, on any thread. */
    Contents<S> read(InputStream in) throws IOException {
        var snapshot = in.readAllBytes();
        var stored = Upload.in(snapshot);
        return new Contents<>(
                stored,
                replica.decode(stored.map(found -> found.stateIn(snapshot)).orElse(snapshot)));
    }

    /** Replaces the upload and the state of the service with those of a snapshot. */
    void restore(Contents<S> snapshot) {
        setUpload(snapshot.upload().orElse(null));
        replica.replace(snapshot.state());
    }

    List<String> problems() {
        return upload == null
                ? List.of()
                : List.of("a restore is in progress (" + upload.received() + " of " + upload.size()
                        + " bytes uploaded). It will replace the state, including the writes that are made until then");
    }
}
