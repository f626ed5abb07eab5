package dev.gyre.raft.engine;

import static dev.gyre.raft.group.Promises.andThen;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Timer;
import dev.gyre.core.disk.FreeSpace;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.AdministeredGroup;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.admin.Peers;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.replicated.Admin;
import dev.gyre.raft.replicated.ReplicaFlags;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Replaces the state on all replicas with one that a client uploads.
 *
 * <p>Every step is a {@link Control} entry in the log, and the {@link Upload} that they build is included in snapshots.
 * So all replicas hold the same upload at the same index, and a restore survives leader changes and restarts. The service
 * keeps running on its old state until the commit entry, which swaps the state in one step.
 *
 * <p>Applying an entry depends on nothing but the log. Everything that can differ between nodes (their quota, whether
 * they can read the state) is checked before the entry is proposed:
 *
 * <ul>
 *   <li>Before an upload begins, every member must confirm that it serves restores and has room for the backup.
 *   <li>Before the commit, a majority and every other member that answers must have verified the digest, and have
 *       had its state read the backup.
 * </ul>
 *
 * <p>The id of an upload is the index of its first entry, which is never used again. A late copy of a commit therefore
 * cannot restore the state a second time and erase later writes.
 */
final class Restores {
    /** The replicated part of a restore, as a linearizable read has found it. */
    record View(
            Optional<Upload> upload, Optional<Control.Result> lastRestore, Optional<StateHolder.Refusal> lastRefusal) {
        Upload upload(long id) {
            if (lastRefusal.isPresent() && lastRefusal.get().restore() == id) {
                throw refusal(lastRefusal.get().reason());
            }
            return upload.filter(current -> current.id() == id).orElseThrow(() -> StateHolder.notInProgress(id));
        }
    }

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

    /** The log of a state on disk is cut during an upload, by default long before it has this size. */
    private static final long MAX_LOG_BYTES = 256L << 20;

    private final NodeContext<?, Runnable> node;
    private final RaftService<?> raft;
    private final Peers peers;
    private final StateHolder holder;
    private final StateQuota quota;
    private final Supplier<Promise<View>> read;
    private final Function<Control, Promise<Control.Result>> proposer;
    private final int maxPartBytes;
    private final Timer expiry;
    private int proposed;

    /** The latest verification, which the members that ask for it share, and the id of its upload. */
    private Promise<Long> verification = Promises.ok(0L);

    private long verifiedId;

    Restores(
            AdministeredGroup admin,
            RaftService<?> raft,
            StateHolder holder,
            StateQuota quota,
            Supplier<Promise<View>> read,
            Function<Control, Promise<Control.Result>> proposer) {
        this.node = admin.node();
        this.peers = admin.peers();
        this.raft = raft;
        this.holder = holder;
        this.quota = quota;
        this.read = read;
        this.proposer = proposer;
        maxPartBytes =
                Math.clamp((raft.internals().maxEntryBytes() - ENTRY_OVERHEAD_BYTES) / 4 * 3L, 1, MAX_PART_BYTES);
        expiry = node.timers().every(IDLE_TIMEOUT, this::abandon);
        uploadChanged();
    }

    Promise<GroupRequest.UploadProgress> begin(long size, String sha256) {
        if (size <= 0 || !SHA_256.matcher(sha256).matches()) {
            throw new RpcError(
                    ErrorCode.MALFORMED_REQUEST,
                    "a restore needs a positive size, and a sha256 of 64 lower-case hexadecimal digits");
        }
        return andThen(checkEverywhere(0, size), checked -> propose(new Control.Begin(size, sha256)))
                .map(this::progress);
    }

    Promise<GroupRequest.UploadProgress> append(long id, long offset, byte[] bytes) {
        if (bytes.length > maxPartBytes) {
            throw new RpcError(
                    ErrorCode.MALFORMED_REQUEST,
                    "a part may have at most " + maxPartBytes + " bytes, but has " + bytes.length);
        }
        var shortage = raft.internals().disk().anyShortage();
        if (shortage.isPresent()) {
            // Discarding the upload frees its space.
            return andThen(
                    andThen(read.get(), view -> abort(id, view.upload(id).received())),
                    aborted -> Promise.of(
                            Outcome.of(refusal(shortage.get().prefixed("the restore has been cancelled: ")))));
        }
        // Without an upload, the members have not agreed to the restore.
        return andThen(
                        read.get(),
                        view -> propose(new Control.Part(view.upload(id).id(), offset, bytes)))
                .map(this::progress);
    }

    private GroupRequest.UploadProgress progress(Control.Result result) {
        return new GroupRequest.UploadProgress(result.restore(), result.received(), maxPartBytes);
    }

    Promise<Long> commit(long id) {
        return andThen(read.get(), view -> {
                    var done = view.lastRestore().filter(last -> last.restore() == id);
                    return done.isPresent()
                            ? Promises.ok(done.get())
                            : andThen(abandonIfRefused(view.upload(id)), checked -> propose(new Control.Commit(id)));
                })
                .map(Control.Result::index);
    }

    /** Discards the upload, and returns a promise of whether there was one that has not been restored. */
    Promise<Boolean> abort() {
        return andThen(
                read.get(),
                view -> view.upload()
                        .map(upload -> abort(upload.id(), upload.received()))
                        .orElseGet(() -> Promises.ok(false)));
    }

    private Promise<Boolean> abort(long id, long received) {
        // The step has no effect if a part has overtaken it.
        return andThen(
                propose(new Control.Abandon(id, received)),
                result -> result.received() == received ? Promises.ok(true) : abort(id, result.received()));
    }

    /** Checks an upload at all members, and discards it if it is complete and yet cannot be restored. */
    private Promise<Boolean> abandonIfRefused(Upload upload) {
        return checkEverywhere(upload.id(), upload.size())
                .then(outcome -> outcome instanceof Outcome.Failed<Boolean>(var error)
                                && error.code().equals(ErrorCode.PRECONDITION_FAILED)
                                && upload.received() == upload.size()
                        ? propose(new Control.Abandon(upload.id(), upload.size()))
                                .then(abandoned -> Promise.of(outcome))
                        : Promise.of(outcome));
    }

    /** Checks whether this node could apply a restore. */
    Promise<Boolean> check(long id, long size) {
        requireRoom(size);
        requireSpace(size, id == 0);
        if (id == 0) {
            return Promises.ok(true);
        }
        uploadChanged(); // its client is still waiting
        return andThen(andThen(read.get(), view -> verify(view.upload(id))), sizeBytes -> {
            requireRoom(sizeBytes);
            return Promises.ok(true);
        });
    }

    /**
     * Checks the disks. The upload and the restored state each take the size of the backup. Until then, the log and a snapshot
     * may each hold the upload once more.
     */
    private void requireSpace(long size, boolean isBeforeUpload) {
        long bytes = Math.min(size, Long.MAX_VALUE / 8);
        long stateBytes = isBeforeUpload ? 2 * bytes : bytes;
        long logBytes = isBeforeUpload ? 2 * bytes : 0;
        var folder = holder.folder();
        if (folder.isPresent()) {
            logBytes = Math.min(logBytes, MAX_LOG_BYTES);
            long freeBytes = FreeSpace.freeBytes(folder.get());
            if (freeBytes < stateBytes + logBytes) {
                throw refusal(RaftProblem.DISK_FULL.problem(node.nodeId() + " needs " + (stateBytes + logBytes)
                        + " bytes for the restore, but only " + freeBytes + " bytes are free on its disk at "
                        + folder.get()
                        + ". Free some space, or enlarge the disk"));
            }
        }
        raft.internals()
                .disk()
                .refusalOfFiles(folder.isPresent() ? logBytes : stateBytes + logBytes, "the restore")
                .ifPresent(reason -> {
                    throw refusal(reason);
                });
    }

    private void requireRoom(long sizeBytes) {
        boolean isOnHeap = holder.folder().isEmpty();
        if (!quota.fitsNode(sizeBytes) && quota.allowsRestoring(sizeBytes)) {
            throw refusal(RaftProblem.NODE_MEMORY_FULL.problem(
                    "the backup needs at least " + sizeBytes + " bytes, for which the other groups of " + node.nodeId()
                            + " leave no room: restart it with a larger heap"));
        }
        if (!quota.allowsRestoring(sizeBytes) || (isOnHeap && sizeBytes > node.memoryBytes() / 2)) {
            throw refusal(RaftProblem.STATE_QUOTA_EXCEEDED.problem(
                    "the backup needs at least " + sizeBytes + " bytes, which is too much for the state quota or"
                            + " the heap of " + node.nodeId() + ": restart it with a larger " + ReplicaFlags.STATE_QUOTA
                            + " and heap"));
        }
    }

    /** Returns a promise of the size of the state in an upload. */
    private Promise<Long> verify(Upload complete) {
        if (complete.received() < complete.size()) {
            throw refusal(RaftProblem.BACKUP_UNREADABLE.problem(
                    "only " + complete.received() + " of " + complete.size() + " bytes have been uploaded"));
        }
        if (verifiedId != complete.id() || (verification.isDone() && !(verification.outcome() instanceof Outcome.Ok))) {
            var result = new Promise<Long>();
            verification = result;
            verifiedId = complete.id();
            Callable<Long> staging = () -> {
                var replacement = holder.exclusively(() -> complete.verify(holder.state()));
                replacement.rehearse();
                return replacement.sizeBytes();
            };
            Background.run(
                    node,
                    staging,
                    size -> result.complete(size.toOutcome(ErrorCode.PRECONDITION_FAILED, this::unreadable)));
        }
        return node.guarded(verification);
    }

    private Problem unreadable(Throwable failure) {
        return RaftProblem.BACKUP_UNREADABLE.problem(node.nodeId()
                + " cannot read the backup, which is damaged or belongs to another service: "
                + (failure instanceof IllegalArgumentException ? failure.getMessage() : Attempt.describe(failure)));
    }

    /** Runs a check at all members at once. */
    private Promise<Boolean> checkEverywhere(long id, long size) {
        boolean isProbe = id == 0;
        // The read makes sure that this node knows the current members.
        return andThen(read.get(), view -> {
            var own = check(id, size);
            var others = raft.status().core().membership().all().stream()
                    .filter(member -> !member.equals(node.nodeId()))
                    .toList();
            // They are collected even if this node's check fails, or a member's error would answer the client.
            var replies = Promise.all(others.stream()
                    .map(member -> peers.checkUpload(member, id, size, isProbe ? PROBE_TIMEOUT : VERIFY_TIMEOUT))
                    .toList());
            return andThen(andThen(own, checked -> replies), outcomes -> {
                var voters = raft.status().core().membership().voters();
                var silent = new ArrayList<String>();
                for (int i = 0; i < others.size(); i++) {
                    requireConsent(others.get(i), outcomes.get(i), isProbe);
                    if (!(outcomes.get(i) instanceof Outcome.Ok) && voters.contains(others.get(i))) {
                        silent.add(others.get(i));
                    }
                }
                return 2 * silent.size() < voters.size()
                        ? Promises.ok(true)
                        : Promises.unavailable(RaftProblem.MEMBER_SILENT.problem(
                                "a majority must read the backup before it is restored, but " + silent
                                        + " have not done so yet: try again"));
            });
        });
    }

    private static void requireConsent(String member, Outcome<Admin> reply, boolean isProbe) {
        if (reply instanceof Outcome.Failed<Admin>(var error) && error.code().equals(ErrorCode.NOT_SUPPORTED)) {
            throw refusal(RaftProblem.MEMBER_OUTDATED.problem(
                    member + " runs a program that cannot restore: upgrade all members first"));
        }
        if (reply instanceof Outcome.Failed<Admin>(var error) && error.code().equals(ErrorCode.PRECONDITION_FAILED)) {
            throw error;
        }
        if (isProbe && !(reply instanceof Outcome.Ok)) {
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.MEMBER_SILENT.problem("a restore needs every member, but " + member
                            + " does not answer: start it, or remove it"));
        }
    }

    private Promise<Control.Result> propose(Control control) {
        if (proposed == MAX_PROPOSED) {
            return Promises.unavailable(
                    RaftProblem.GROUP_BUSY.problem(MAX_PROPOSED + " steps of a restore are waiting"));
        }
        proposed++;
        var result = proposer.apply(control);
        result.whenDone(outcome -> proposed--);
        return node.guarded(result);
    }

    private static RpcError refusal(Problem reason) {
        return new RpcError(ErrorCode.PRECONDITION_FAILED, reason);
    }

    /** Takes note that a step has been applied, or that the state has been replaced. */
    void uploadChanged() {
        if (holder.upload().isPresent()) {
            expiry.reset();
        } else {
            expiry.cancel();
        }
    }

    private void abandon() {
        var idle = holder.upload();
        if (idle.isEmpty() || !raft.isRunning()) {
            uploadChanged();
        } else if (raft.status().core().leadership().role() == RoleName.LEADER) {
            // If this fails, the timer tries again.
            var unused = propose(new Control.Abandon(idle.get().id(), idle.get().received()));
        }
    }

    void stop() {
        expiry.cancel();
    }

    Optional<Problem> problem() {
        return holder.upload()
                .map(
                        upload -> RaftProblem.RESTORE_IN_PROGRESS.problem(
                                "a restore is in progress (" + upload.received() + " of " + upload.size()
                                        + " bytes uploaded). It will replace the state, including the writes that are made until then"));
    }
}
