package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A {@link State} with what the engine replicates beside it: its position in the log, and the upload in progress. Its
 * methods are the tasks of the {@link StateExecutor}, unless they say otherwise.
 */
final class StateHolder {
    /** The content of a snapshot of a state in memory. */
    record Contents(Optional<Upload> upload, State.Replacement state) {}

    /** A restore that was committed, and then refused because the state could not install it. */
    record Refusal(long restore, Problem reason) {}

    /** A codec that never returns from reading a backup must not prevent all further snapshots. */
    private static final int COPY_TIMEOUT_SECONDS = 30;

    private final State state;
    private final StateQuota quota;
    private final Optional<Path> folder;
    private final Optional<Path> scratch;

    /** The index up to which the state includes the log, counting Raft's own entries. */
    private long logIndex;

    /** The index of the last commit that is known to be durable, or 0. */
    private long committedIndex;

    private volatile ReentrantLock copying = new ReentrantLock();
    private volatile @Nullable Upload upload;

    /** The upload that the last commit refers to, whose file must stay until the next. */
    private String committedUpload = "";

    /** The last restore that this process has applied. It only serves to answer a repeated request. */
    private Optional<Control.Result> lastRestore = Optional.empty();

    /** Whether the state has been reset, and the entries that arrive are not yet the repeated ones. */
    private boolean isRewinding;
    /** Why the state is unusable until it is rewound, if it is. */
    private Optional<Problem> damage = Optional.empty();
    /** Why the state is known to be wrong, if it is. It then applies nothing until it is {@linkplain #repair repaired}. */
    private volatile Optional<Problem> halt = Optional.empty();

    /** Why the state may be wrong, if it may. It then applies entries and is hashed, but is neither read nor copied. */
    private volatile Optional<Problem> doubt = Optional.empty();

    /** Whether the state includes a replay that the other members have yet to confirm. */
    private BooleanSupplier isUnconfirmed = () -> false;

    /** The last failure, until the state has been stored again. */
    private volatile Optional<StateFailure> failure = Optional.empty();

    private long failedIndex;
    /** The last restore that the group has refused. It only serves to answer a repeated request. */
    private Optional<Refusal> lastRefusal = Optional.empty();

    /** @param scratch the folder for temporary files, without which they are kept on the heap */
    StateHolder(State state, StateQuota quota, Optional<Path> scratch) {
        this.scratch = scratch;
        this.state = state;
        this.quota = quota;
        folder = state instanceof State.OnDisk disk ? disk.folder() : Optional.empty();
    }

    State state() {
        return state;
    }

    Optional<Path> folder() {
        return folder;
    }

    /** Returns the upload in progress. Any thread may call this. */
    Optional<Upload> upload() {
        return Optional.ofNullable(upload);
    }

    Optional<Control.Result> lastRestore() {
        return lastRestore;
    }

    Optional<Refusal> lastRefusal() {
        return lastRefusal;
    }

    /** Returns the last failure, unless the state has been stored since. Any thread may call this. */
    Optional<StateFailure> failure() {
        return failure;
    }

    /** Runs work after whose failure the state is unusable, and returns whether it has succeeded. */
    private boolean guard(String activity, Callable<?> work) {
        var thrown = Attempt.of(work).failure();
        thrown.ifPresent(cause -> fail(activity, cause));
        return thrown.isEmpty();
    }

    /** @param activity completes the sentence "the replica cannot …" */
    void fail(String activity, Throwable cause) {
        var problem =
                RaftProblem.MACHINE_FAILED.problem("the replica cannot " + activity + ": " + Attempt.describe(cause));
        damage = Optional.of(problem);
        failedIndex = logIndex;
        failure = Optional.of(new StateFailure(
                problem,
                cause,
                cause instanceof InvariantViolation,
                failure.map(StateFailure::inARow).orElse(0) + 1));
    }

    long logIndex() {
        return logIndex;
    }

    /** Returns why the state must be neither read nor stored for now, if that is so. */
    Optional<Problem> obstacle() {
        if (damage.isPresent() || halt.isPresent()) {
            return damage.or(() -> halt);
        }
        return isRewinding
                ? Optional.of(RaftProblem.MACHINE_HALTED.problem("the state machine is being rolled back"))
                : state.obstacle();
    }

    /** Any thread may call this. */
    void halt(Problem reason) {
        halt = Optional.of(reason);
    }

    /** Any thread may call this. */
    void doubt(Optional<Problem> reason) {
        doubt = reason;
    }

    /** Prevents commits and snapshots while a condition holds, after which a wrong replay could be neither noticed nor undone. */
    void storeNothingWhile(BooleanSupplier isUnconfirmed) {
        this.isUnconfirmed = isUnconfirmed;
    }

    boolean mayCommit() {
        return obstacle().isEmpty() && !isUnconfirmed.getAsBoolean();
    }

    /** Returns why the state is or may be wrong, if that is so. Any thread may call this. */
    Optional<Problem> objection() {
        return halt.isPresent() ? halt : doubt;
    }

    /** Throws an error after which the request may be repeated, if there is an {@link #obstacle} or an {@link #objection}. */
    void requireAvailable() {
        refuseAt(doubt.isPresent() ? objection() : obstacle());
    }

    private static void refuseAt(Optional<Problem> obstacle) {
        if (obstacle.isPresent()) {
            throw new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, obstacle.get());
        }
    }

    // ---- entries

    /** Moves to an entry, and returns false if it has to be skipped. */
    boolean advanceTo(long index) {
        if (index <= logIndex || obstacle().isPresent()) {
            return false;
        }
        if (failure.isPresent() && index > failedIndex && state instanceof State.InMemory) {
            failure = Optional.empty(); // it has been rebuilt, and has no commit that could fail again
        }
        logIndex = index;
        return true;
    }

    static <T> Outcome<T> skipped() {
        return Outcome.of(new RpcError(ErrorCode.TIMEOUT, "the entry is committed, but its result is not known here"));
    }

    /** Applies a step of a restore, in the same way at every replica. */
    Outcome<Control.Result> apply(long index, Control control) throws Exception {
        if (control instanceof Control.Commit || control instanceof Control.Begin) {
            // A crash in the middle of the restore must find this entry to be the next. A rehearsal needs a commit too,
            // by which it tells the state in use from a new one.
            commit(index - 1);
        }
        if (!advanceTo(index)) {
            return skipped();
        }
        var current = upload;
        if (control instanceof Control.Begin(long size, var sha256)) {
            current = current != null && current.isOf(size, sha256)
                    ? current
                    : Upload.begin(index, size, sha256, folder, scratch);
            replaceUpload(current);
        } else if (current == null || current.id() != control.restore()) {
            return Outcome.of(notInProgress(control.restore()));
        }
        switch (control) {
            case Control.Begin begun -> {}
            case Control.Part part -> current.append(part.offset(), part.bytes());
            case Control.Commit commit -> {
                return restore(current, index);
            }
            case Control.Abandon idle -> replaceUpload(current.received() == idle.received() ? null : current);
        }
        return new Outcome.Ok<>(new Control.Result(current.id(), current.received(), index));
    }

    static RpcError notInProgress(long id) {
        return new RpcError(
                ErrorCode.PRECONDITION_FAILED,
                RaftProblem.RESTORE_NOT_IN_PROGRESS.problem(
                        "restore " + id + " is not in progress: it has expired, has been replaced by another, or has"
                                + " already been applied"));
    }

    /** A backup that has been verified may still fail here, for example on a full disk. */
    private Outcome<Control.Result> restore(Upload complete, long index) throws IOException {
        var attempt = Attempt.of(() -> state.restoreAt(index, () -> install(exclusively(() -> complete.take(state)))));
        attempt.failure().ifPresent(cause -> fail("restore the backup at index " + index, cause));
        if (obstacle().isPresent()) {
            return skipped();
        }
        replaceUpload(null);
        if (!commit(index)) {
            return skipped();
        }
        var refusal = attempt.get().map(RaftProblem.BACKUP_UNREADABLE::problem);
        if (refusal.isPresent()) {
            lastRefusal = Optional.of(new Refusal(complete.id(), refusal.get()));
            return Outcome.of(new RpcError(ErrorCode.PRECONDITION_FAILED, refusal.get()));
        }
        lastRestore = Optional.of(new Control.Result(complete.id(), complete.size(), index));
        return new Outcome.Ok<>(lastRestore.get());
    }

    private void replaceUpload(@Nullable Upload next) throws IOException {
        var former = upload;
        upload = next;
        if (former != null && !former.equals(next)) {
            former.discard();
        }
    }

    private boolean install(State.Replacement replacement) throws Exception {
        replacement.install();
        quota.measured(replacement.sizeBytes());
        return true;
    }

    // ---- storage

    /** Continues from the last commit of a state on disk, and returns its log index, which is 0 if there is none. */
    long recover() throws IOException {
        logIndex = 0;
        replaceUpload(null);
        if (state instanceof State.OnDisk disk) {
            var commit = disk.recover();
            if (commit.isPresent()) {
                logIndex = commit.get().logIndex();
                upload = Upload.attached(commit.get().attachment(), folder).orElse(null);
            }
            // After a kill, that commit may be only in the page cache, so what the one before it needs must stay.
            committedIndex = 0;
            quota.measure();
        }
        return logIndex;
    }

    private void committed() {
        committedIndex = logIndex;
        if (logIndex >= failedIndex) {
            failure = Optional.empty();
        }
        committedUpload =
                upload().map(current -> Upload.FILE_PREFIX + current.id()).orElse("");
        quota.measure();
    }

    /**
     * Commits a state on disk, and returns whether the state is durable up to the given index.
     *
     * @param deliveredIndex an index up to which all entries have been applied
     */
    boolean commit(long deliveredIndex) {
        if (!mayCommit()) {
            return false;
        }
        logIndex = Math.max(logIndex, deliveredIndex);
        if (logIndex > committedIndex && state instanceof State.OnDisk disk) {
            return guard("commit the state at index " + logIndex, () -> commit(disk));
        }
        return true;
    }

    private boolean commit(State.OnDisk disk) throws IOException {
        var current = upload;
        boolean mayHaveOldUpload = committedIndex == 0 || !committedUpload.isEmpty();
        disk.commit(new State.OnDisk.Commit(logIndex, current == null ? new byte[0] : current.attachment()));
        committed();
        if (mayHaveOldUpload) {
            Folders.deleteAll(folder, Upload.FILE_PREFIX, committedUpload);
        }
        return true;
    }

    /** Captures the state for a backup. */
    Passes.Source<State.Image> backup() {
        requireAvailable();
        if (logIndex == 0 && state instanceof State.OnDisk) { // it has no commit of which to take a checkpoint
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.GROUP_STARTING.problem("the group has not applied its first entry yet"));
        }
        commit(0);
        requireAvailable();
        return new Passes.Source<>(logIndex, quota.mark(), () -> exclusive(state.backup()), () -> {});
    }

    /** Captures the state and the upload for a snapshot. */
    Passes.Source<State.Image> snapshot(long deliveredIndex) throws IOException {
        boolean isConfirmed = !isUnconfirmed.getAsBoolean(); // it may become so at any time
        commit(deliveredIndex);
        requireAvailable();
        if (!isConfirmed) {
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.GROUP_STARTING.problem("the other members have not yet confirmed the replayed log"));
        }
        long index = logIndex;
        var current = upload;
        State.Image prefix = current == null ? out -> {} : current.image();
        Callable<State.Capture<State.Image>> both = () -> {
            var capture = exclusive(state.snapshot(index));
            return new State.Capture<>(
                    capture.isCopy(),
                    () -> new PrefixedImage(prefix, capture.pass().call()));
        };
        return new Passes.Source<>(index, quota.mark(), both, prefix);
    }

    private State.Capture<State.Image> exclusive(State.Capture<State.Image> capture) {
        return new State.Capture<>(capture.isCopy(), () -> exclusively(capture.pass()));
    }

    /** Runs work that copies a state on the heap after any other such work, as there is room for one copy. For any thread. */
    <T> T exclusively(Callable<T> work) throws Exception {
        if (state instanceof State.OnDisk) {
            return work.call();
        }
        var lock = copying;
        while (!lock.tryLock(COPY_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            lock = new ReentrantLock();
            copying = lock;
        }
        try {
            return work.call();
        } finally {
            lock.unlock();
        }
    }

    /** Captures the state for its size, and perhaps its hash. */
    Passes.Source<State.Survey> survey(boolean withHash) {
        refuseAt(obstacle());
        return new Passes.Source<>(logIndex, quota.mark(), () -> state.survey(withHash), () -> {});
    }

    /** Reads a snapshot of a state in memory. Any thread may call this. */
    Contents read(State.InMemory state, InputStream snapshot) throws IOException {
        var in = new BufferedInputStream(snapshot);
        return new Contents(Upload.in(in, Optional.empty(), scratch), state.readSnapshot(in));
    }

    /** Replaces a state in memory with a snapshot. */
    void restore(Attempt<Contents> snapshot, long index) {
        var thrown = Attempt.of(() -> {
                    install(snapshot.get().state());
                    replaceUpload(snapshot.get().upload().orElse(null));
                    logIndex = index;
                    return true;
                })
                .failure();
        // The program does not fit the snapshot, which another attempt would not change.
        thrown.ifPresent(cause ->
                fail("restore the snapshot at index " + index, new InvariantViolation(Attempt.describe(cause), cause)));
    }

    /** Replaces a state on disk with a snapshot, and commits it. */
    void restore(State.OnDisk disk, InputStream snapshot) {
        if (damage.isEmpty()) { // otherwise the rollback has the snapshot delivered again
            guard("restore a checkpoint of another member", () -> replace(disk, snapshot));
        }
    }

    private boolean replace(State.OnDisk disk, InputStream snapshot) throws IOException {
        var in = new BufferedInputStream(snapshot);
        upload = Upload.in(in, folder, scratch).orElse(null);
        logIndex = disk.restore(in);
        committedIndex = 0;
        boolean wasRewinding = isRewinding;
        isRewinding = false;
        commit(logIndex);
        isRewinding = wasRewinding;
        return true;
    }

    /**
     * Resets the state, and skips all entries until {@link #resume}.
     *
     * @return the last entry that the state includes, unless it has failed
     */
    OptionalLong rewind() {
        isRewinding = true;
        damage = Optional.empty();
        boolean isReset = guard("roll back the state machine", () -> {
            state.reset();
            recover();
            quota.measure();
            return true;
        });
        return isReset ? OptionalLong.of(logIndex) : OptionalLong.empty();
    }

    /**
     * Replaces the state with that of another member, and skips all entries until {@link #resume}.
     *
     * @return the last entry that the state includes, unless it has failed
     */
    OptionalLong repair(SnapshotCopy copy) {
        var before = halt;
        isRewinding = true;
        halt = Optional.empty(); // a state on disk has to be committed
        isUnconfirmed = () -> false;
        guard("restore the state of another member", () -> {
            try (var in = new DataInputStream(copy.open())) {
                long index = in.readLong();
                switch (state) {
                    case State.InMemory heap -> restore(Attempt.of(() -> read(heap, in)), index);
                    case State.OnDisk disk -> replace(disk, in);
                }
                return true;
            }
        });
        if (damage.isPresent()) {
            halt = before;
            return OptionalLong.empty();
        }
        return OptionalLong.of(logIndex);
    }

    void resume() {
        isRewinding = false;
    }
}
