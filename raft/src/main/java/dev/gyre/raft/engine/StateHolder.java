package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A {@link State} with what the engine replicates beside it: its position in the log, and the upload in progress. Its
 * methods are the tasks of the {@link StateExecutor}, unless they say otherwise.
 */
final class StateHolder {
    /**
     * A state that has been captured.
     *
     * @param logIndex the last entry that it includes
     * @param mark the point for which encoding it reveals the size
     */
    record Captured(long logIndex, State.Capture capture, StateQuota.Mark mark) {}

    /** The content of a snapshot of a state in memory. */
    record Contents(Optional<Upload> upload, State.Replacement state) {}

    private final State state;
    private final StateQuota quota;
    private final Optional<Path> folder;
    private final Optional<Path> scratch;

    /** The index up to which the state includes the log, counting Raft's own entries. */
    private long logIndex;

    /** The index of the last commit that is known to be durable, or 0. */
    private long committedIndex;

    private volatile @Nullable Upload upload;

    /** The upload that the last commit refers to, whose file must stay until the next. */
    private String committedUpload = "";

    /** The last restore that this process has applied. It only serves to answer a repeated request. */
    private Optional<Control.Result> lastRestore = Optional.empty();

    /** Whether the state has been reset, and the entries that arrive are not yet the repeated ones. */
    private boolean isRewinding;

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

    long logIndex() {
        return logIndex;
    }

    /** Returns why the state must be neither read nor stored for now, if that is so. */
    Optional<Problem> obstacle() {
        return isRewinding
                ? Optional.of(RaftProblem.MACHINE_HALTED.problem("the state machine is being rolled back"))
                : state.obstacle();
    }

    /** Throws an error after which the request may be repeated, if there is an {@link #obstacle}. */
    void requireAvailable() {
        var obstacle = obstacle();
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
        logIndex = index;
        return true;
    }

    static <T> Outcome<T> skipped() {
        return Outcome.of(new RpcError(ErrorCode.TIMEOUT, "the entry is committed, but its result is not known here"));
    }

    /** Applies a step of a restore, in the same way at every replica. */
    Outcome<Control.Result> apply(long index, Control control) throws Exception {
        if (control instanceof Control.Commit) {
            commit(index - 1); // a crash in the middle of the restore must find this entry to be the next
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
            case Control.Commit commit -> restore(current, index);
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

    /** If the backup cannot be read here although it was verified elsewhere, this throws and so stops the node. */
    private void restore(Upload complete, long index) throws Exception {
        install(complete.verify(state));
        replaceUpload(null);
        lastRestore = Optional.of(new Control.Result(complete.id(), complete.size(), index));
        commit(index);
    }

    private void replaceUpload(@Nullable Upload next) throws IOException {
        var former = upload;
        upload = next;
        if (former != null && !former.equals(next)) {
            former.discard();
        }
    }

    private void install(State.Replacement replacement) throws Exception {
        replacement.install();
        quota.measured(replacement.sizeBytes());
    }

    // ---- storage

    /** Continues from the last commit of a state on disk, and returns its log index, which is 0 if there is none. */
    long recover() throws IOException {
        logIndex = 0;
        upload = null;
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
        committedUpload =
                upload().map(current -> Upload.FILE_PREFIX + current.id()).orElse("");
        quota.measure();
    }

    /**
     * Commits a state on disk, and returns whether the state is durable up to the given index.
     *
     * @param deliveredIndex an index up to which all entries have been applied
     */
    boolean commit(long deliveredIndex) throws IOException {
        if (obstacle().isPresent()) {
            return false;
        }
        logIndex = Math.max(logIndex, deliveredIndex);
        if (logIndex > committedIndex && state instanceof State.OnDisk disk) {
            var current = upload;
            boolean mayHaveOldUpload = committedIndex == 0 || !committedUpload.isEmpty();
            disk.commit(new State.OnDisk.Commit(logIndex, current == null ? new byte[0] : current.attachment()));
            committed();
            if (mayHaveOldUpload) {
                Folders.deleteAll(folder, Upload.FILE_PREFIX, committedUpload);
            }
        }
        return true;
    }

    /** Captures the state for a backup. */
    Captured backup() throws IOException {
        requireAvailable();
        if (logIndex == 0 && state instanceof State.OnDisk) { // it has no commit of which to take a checkpoint
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.GROUP_STARTING.problem("the group has not applied its first entry yet"));
        }
        commit(0);
        return new Captured(logIndex, state.backup(), quota.mark());
    }

    /** Captures the state and the upload for a snapshot. */
    Captured snapshot(long deliveredIndex) throws IOException {
        requireAvailable();
        commit(deliveredIndex);
        var capture = state.snapshot(logIndex);
        var current = upload;
        if (current == null) {
            return new Captured(logIndex, capture, quota.mark());
        }
        var prefix = current.image();
        var both = new State.Capture(
                capture.isCopy(),
                () -> new Concatenation(prefix, offHeap(capture.encoding().call())));
        return new Captured(logIndex, both, quota.mark());
    }

    /** Moves the image of a state in memory to a file, because the restore in progress needs the heap. */
    private State.Image offHeap(State.Image image) throws IOException {
        if (state instanceof State.OnDisk || scratch.isEmpty()) {
            return image;
        }
        var spool = Spool.temporary(scratch);
        try (image;
                var out = spool.append()) {
            image.write(out);
            return new Spooled(spool, image.sizeBytes());
        }
    }

    private record Spooled(Spool spool, OptionalLong sizeBytes) implements State.Image {
        @Override
        public void write(OutputStream out) throws IOException {
            try (var in = spool.read(0)) {
                in.transferTo(out);
            }
        }

        @Override
        public void close() throws IOException {
            spool.delete();
        }
    }

    private record Concatenation(State.Image upload, State.Image state) implements State.Image {
        @Override
        public void write(OutputStream out) throws IOException {
            upload.write(out);
            state.write(out);
        }

        @Override
        public OptionalLong sizeBytes() {
            return state.sizeBytes();
        }

        @Override
        public void close() throws IOException {
            try (upload) {
                state.close();
            }
        }
    }

    /** Reads a snapshot of a state in memory. Any thread may call this. */
    Contents read(State.InMemory state, InputStream snapshot) throws IOException {
        var in = new BufferedInputStream(snapshot);
        return new Contents(Upload.in(in, Optional.empty(), scratch), state.readSnapshot(in));
    }

    /** Replaces a state in memory with a snapshot. */
    void restore(Contents snapshot, long index) throws Exception {
        install(snapshot.state());
        replaceUpload(snapshot.upload().orElse(null));
        logIndex = index;
    }

    /** Replaces a state on disk with a snapshot, and commits it. */
    void restore(State.OnDisk disk, InputStream snapshot) throws IOException {
        var in = new BufferedInputStream(snapshot);
        upload = Upload.in(in, folder, scratch).orElse(null);
        logIndex = disk.restore(in);
        committedIndex = 0;
        boolean wasRewinding = isRewinding;
        isRewinding = false;
        commit(logIndex);
        isRewinding = wasRewinding;
    }

    /** Resets the state, skips all entries until {@link #resume}, and returns the last entry that the state includes. */
    long rewind() throws IOException {
        isRewinding = true;
        state.reset();
        long index = recover();
        quota.measure();
        return index;
    }

    void resume() {
        isRewinding = false;
    }
}
