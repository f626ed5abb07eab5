package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.disk.Headroom;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.AdministeredGroup;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.admin.StateAdmin;
import dev.gyre.raft.apply.OwnEntries;
import dev.gyre.raft.group.GroupInternals;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.storage.SnapshotWriter;
import dev.gyre.raft.wire.OwnEntry;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * The backups and restores of a service that embeds Raft itself. They use nothing but the service's snapshots.
 *
 * <p>A backup is a copy of a snapshot that includes every acknowledged entry. A restore is that of an {@link Engine}: its steps are
 * {@linkplain OwnEntry entries} that the service does not see, and an upload in progress is stored at the start of snapshots. At the
 * commit, the service receives the backup like a snapshot.
 */
public final class ServiceBackups implements StateAdmin, OwnEntries {
    private static final Logger log = SafeLogger.of(ServiceBackups.class);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    /** The service may be unable to answer a request for a snapshot, for example while it is busy with the previous one. */
    private static final int POLLS_PER_REQUEST = 100;

    /** A service that has neither begun nor stored a snapshot after this many requests is taken to have none. */
    private static final int REQUESTS_MAX = 10;

    /** The entry that begins a restore has about half of this. */
    private static final int ENTRY_BYTES_MIN = 256;

    private final NodeContext<?, Runnable> node;
    private final RaftService<?> raft;
    private final GroupInternals group;
    private final Optional<Path> scratch;
    private final ServiceState state;
    private final StateHolder holder;
    private final Backups backups;
    private final Restores restores;

    /** The index of the latest step that has begun to change the upload. */
    private long stepIndex;

    private Optional<Control.Result> lastRestore = Optional.empty();
    private Outcome<Control.Result> stepResult = Engine.skipped();

    /** Enables the backups of a group, in the same step in which the group was added to the node. */
    public ServiceBackups(RaftService<?> raft, AdministeredGroup admin, String name) throws IOException {
        this.raft = raft;
        node = admin.node();
        group = raft.internals();
        scratch = group.options().durability().isDurable() ? node.storage().folder() : Optional.empty();
        state = new ServiceState(group, name);
        var quota = new StateQuota(Long.MAX_VALUE, state::measure, node::nowNanos);
        quota.attach(state, Optional.empty());
        holder = new StateHolder(state, quota, scratch);
        backups = new Backups(node, Optional.empty(), scratch, this::capture, backup -> close(backup.image()));
        restores = new Restores(admin, raft, holder, quota, this::view, this::propose);
        group.keep(this);
        admin.manageState(this);
    }

    /** Sets the name that backups get, and that they must have to be restored. */
    public void rename(String name) {
        if (name.contains("\n") || name.getBytes(StandardCharsets.UTF_8).length > ServiceState.MAX_NAME_BYTES) {
            throw new IllegalArgumentException(
                    "the name of backups must be one line of at most " + ServiceState.MAX_NAME_BYTES + " bytes");
        }
        state.rename(name);
    }

    /** Returns the problem that a restore is in progress, if one is. */
    public Optional<Problem> problem() {
        return restores.problem();
    }

    private void requireSnapshots() {
        if (group.isSelfPersisted()) {
            throw new RpcError(
                    ErrorCode.NOT_SUPPORTED,
                    "this service persists its state itself, so back up and restore its own files");
        }
    }

    // ---- backups

    @Override
    public Promise<GroupRequest.BackupPart> readBackup(long id, long offset) {
        requireSnapshots();
        if (id == 0 && raft.isRunning()) {
            // The snapshot is copied twice.
            Backups.requireSpace(
                    group.disk(), 2 * raft.status().core().snapshot().sizeBytes());
        }
        return backups.read(id, offset);
    }

    private Promise<Images.Encoded> capture() {
        var snapshot = Promises.andThen(raft.read(), index -> {
            var stored = new Promise<Long>();
            awaitSnapshot(Math.max(1, group.stateIndex()), 0, group.disk().failedSnapshots(), stored);
            return stored;
        });
        return node.guarded(Promises.andThen(
                snapshot,
                index -> Promises.andThen(
                        group.readSnapshot(in -> Attempt.of(() -> copy(in))),
                        copied -> Promise.of(copied.toOutcome(ErrorCode.ABORT, this::cannotCopy)
                                .map(image -> new Images.Encoded(index, image))))));
    }

    private void awaitSnapshot(long index, int polls, long failures, Promise<Long> stored) {
        if (!raft.isRunning()) {
            stored.complete(Outcome.of(new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.GROUP_STOPPED.problem("the group has been stopped"))));
        } else if (raft.status().core().snapshot().last().index() >= index) {
            stored.complete(new Outcome.Ok<>(index));
        } else if (group.disk().failedSnapshots() > failures
                && group.disk().snapshotFailure().isPresent()) {
            var reason = group.disk().snapshotFailure().get();
            stored.complete(
                    Outcome.of(new RpcError(ErrorCode.ABORT, reason.prefixed("a backup needs a snapshot, but "))));
        } else if (polls == REQUESTS_MAX * POLLS_PER_REQUEST) {
            stored.complete(
                    Outcome.of(
                            new RpcError(
                                    ErrorCode.ABORT,
                                    RaftProblem.BACKUP_INTERRUPTED.problem(
                                            "the service at " + node.nodeId()
                                                    + " has provided no snapshot. It must call RaftService.snapshot on RaftEvent.SnapshotRequested"))));
        } else {
            boolean isWriting = group.isWritingSnapshot();
            if (polls % POLLS_PER_REQUEST == 0) {
                group.askForSnapshot();
            }
            node.timers().after(POLL_INTERVAL, () -> awaitSnapshot(index, isWriting ? 0 : polls + 1, failures, stored));
        }
    }

    /** Copies a snapshot, whose file the log may delete before a client has read it. */
    private State.Image copy(InputStream snapshot) throws IOException {
        var in = new BufferedInputStream(snapshot);
        var upload = Upload.in(in, Optional.empty(), scratch);
        if (upload.isPresent()) {
            upload.get().discard();
        }
        var spool = Spool.temporary(scratch);
        try (var out = Headroom.limit(spool.append(), scratch)) {
            state.writeHeader(out);
            in.transferTo(out);
        } catch (IOException | RuntimeException e) {
            spool.delete();
            throw e;
        }
        return new State.Image() {
            @Override
            public void write(OutputStream out) throws IOException {
                try (var content = spool.read(0)) {
                    content.transferTo(out);
                }
            }

            @Override
            public void close() throws IOException {
                spool.delete();
            }
        };
    }

    private Problem cannotCopy(Throwable failure) {
        return RaftProblem.BACKUP_INTERRUPTED.problem(
                node.nodeId() + " cannot copy its snapshot: " + Attempt.describe(failure));
    }

    private void close(State.Image image) {
        Callable<Boolean> deletion = () -> {
            image.close();
            return true;
        };
        Background.run(
                node,
                deletion,
                result -> result.failure()
                        .ifPresent(failure -> log.warn("{}: cannot delete a temporary file", node.nodeId(), failure)));
    }

    // ---- restores

    private Promise<Restores.View> view() {
        return raft.read().map(index -> new Restores.View(holder.upload(), lastRestore, Optional.empty()));
    }

    private Promise<Control.Result> propose(Control control) {
        // Raft completes its promise directly after it has delivered the entry.
        return Promises.andThen(
                group.submit(new OwnEntry(ControlBytes.encode(control))), index -> Promise.of(stepResult));
    }

    @Override
    public Promise<Runnable> prepare(long index, long term, byte[] content) {
        stepIndex = index;
        var prepared = new Promise<Runnable>();
        Background.run(node, () -> holder.apply(index, ControlBytes.decode(content)), result -> {
            var failure = result.failure().or(() -> holder.failure().map(StateFailure::cause));
            if (failure.isPresent()) {
                throw Attempt.fatal("cannot apply the step of a restore at index " + index, failure.get());
            }
            prepared.complete(new Outcome.Ok<>(() -> applied(index, term, result.get())));
        });
        return prepared;
    }

    private void applied(long index, long term, Outcome<Control.Result> result) {
        stepResult = result;
        lastRestore = holder.lastRestore();
        restores.uploadChanged();
        state.takeInstalled().ifPresent(backup -> {
            log.info("{}: the state has been replaced by a backup at index {}", node.nodeId(), index);
            backup.deliver(index, term);
            node.signals().send(group::askForSnapshot); // it lets the log discard the upload
        });
    }

    @Override
    public Optional<Promise<Long>> save(
            long index, SnapshotWriter service, Function<SnapshotWriter, Promise<Long>> store) {
        if (index < stepIndex) {
            return Optional.empty();
        }
        try {
            var upload = holder.upload();
            State.Image prefix = upload.isPresent() ? upload.get().image() : out -> {};
            var saved = store.apply(out -> {
                prefix.write(out);
                service.write(out);
            });
            if (upload.isPresent()) {
                saved.whenDone(outcome -> close(prefix));
            }
            return Optional.of(saved);
        } catch (IOException e) {
            throw new InvariantViolation("cannot read the upload of a restore: " + e, e);
        }
    }

    @Override
    public Runnable read(long index, InputStream in) throws IOException {
        var contents = new StateHolder.Contents(Upload.in(in, Optional.empty(), scratch), state.readSnapshot(in));
        return () -> {
            stepIndex = index;
            holder.restore(Attempt.of(() -> contents), index);
            restores.uploadChanged();
        };
    }

    @Override
    public Promise<GroupRequest.UploadProgress> beginUpload(long size, String sha256) {
        requireRestorable();
        return restores.begin(size, sha256);
    }

    private void requireRestorable() {
        requireSnapshots();
        if (group.maxEntryBytes() < ENTRY_BYTES_MIN) {
            throw new RpcError(
                    ErrorCode.PRECONDITION_FAILED,
                    RaftProblem.ENTRY_TOO_LARGE.problem("a restore needs entries of " + ENTRY_BYTES_MIN
                            + " bytes, but the limit is " + group.maxEntryBytes() + ": raise EntryCodec.maxBytes"));
        }
    }

    @Override
    public Promise<GroupRequest.UploadProgress> writeUpload(long id, long offset, byte[] bytes) {
        return restores.append(id, offset, bytes);
    }

    @Override
    public Promise<?> checkUpload(long id, long size) {
        requireRestorable();
        return restores.check(id, size);
    }

    @Override
    public Promise<Long> restore(long id) {
        return restores.commit(id);
    }

    @Override
    public Promise<Boolean> abortRestore() {
        return restores.abort();
    }

    @Override
    public long sizeBytes() {
        return 0;
    }

    @Override
    public Optional<Long> quotaBytes() {
        return Optional.empty();
    }
}
