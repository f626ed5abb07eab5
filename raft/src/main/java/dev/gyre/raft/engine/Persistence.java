package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Timer;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.group.Promises;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * Decides when the state is stored, and exchanges snapshots with Raft. A state in memory is encoded whenever Raft wants
 * to cut its log. A state on disk only commits for that, and is copied when a follower needs it. The members take {@link Turns}
 * with the snapshots of a large state.
 *
 * <p>Where the log has an entry for that, the leader <em>announces</em> such a snapshot. All members freeze their states at that
 * entry, and encode them in turns. The hashes of these passes are of the same index, and so can be compared.
 */
final class Persistence {
    private static final Logger log = SafeLogger.of(Persistence.class);

    /** Bounds the work that a restart repeats, and yet lets many entries share the cost of a commit. */
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);

    /** An attempt to encode the state holds up entries, so one that has failed is repeated only this often. */
    private static final Duration RECHECK_INTERVAL = Duration.ofMinutes(1);

    /** Raft asks only once for a checkpoint, and a follower is waiting for it. */
    private static final Duration CHECKPOINT_RETRY_DELAY = Duration.ofSeconds(5);

    /** A commit that fails costs a rollback, so the interval doubles with each, up to this many times. */
    private static final int MAX_COMMIT_DOUBLINGS = 5;

    /** Raft does not report when a snapshot has become durable, which takes about one sync. */
    private static final Duration DURABILITY_POLL = Duration.ofMillis(5);

    /** A snapshot becomes due at the same entry everywhere, so the leader announces it within a commit or not at all. */
    private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofSeconds(2);

    private final NodeContext<?, Runnable> node;
    private final RaftService<?> raft;
    private final StateHolder holder;
    private final StateExecutor executor;
    private final Images images;
    private final Turns turns;
    private final StateQuota quota;
    private final Engine.Driver driver;
    private final long recoveredIndex;
    private final long minDueBytes;

    /** The bytes of the commands since the last snapshot began, and the number at which the next may be due. */
    private long unsavedBytes;

    private long dueBytes;

    /** The index up to which Raft has delivered the log. Tasks that are submitted now see a state that includes it. */
    private long deliveredIndex;

    /** Counts the rollbacks, each of which invalidates the images that were begun before it. */
    private volatile long rollbacks;

    /** The index up to which Raft waits for a commit. It does not ask again if that commit fails. */
    private long cutIndex = Long.MAX_VALUE;

    /** Ends the wait of the current attempt for the leader's announcement, if it is waiting. */
    private Optional<Timer> announcement = Optional.empty();

    private boolean isCommitScheduled;
    private boolean isRecheckScheduled;
    private Promise<Boolean> snapshot = Promises.ok(true);
    private boolean survivesUnreadable;
    private boolean isCheckpointOwed;
    private boolean isStopped;

    /** @param onRestore receives the index of a snapshot, right after it has replaced the state */
    Persistence(
            NodeContext<?, Runnable> node,
            RaftService<?> raft,
            StateHolder holder,
            StateExecutor executor,
            Images images,
            Turns turns,
            StateQuota quota,
            LongConsumer onRestore,
            Engine.Driver driver)
            throws IOException {
        this.driver = driver;
        this.node = node;
        this.raft = raft;
        this.holder = holder;
        this.executor = executor;
        this.images = images;
        this.turns = turns;
        this.quota = quota;
        minDueBytes = raft.internals().options().settings().compaction().snapshotAfterBytes();
        recoveredIndex = holder.recover();
        deliveredIndex = recoveredIndex;
        switch (holder.state()) {
            case State.InMemory state ->
                raft.restoreWithIndexBy(
                        in -> read(state, in), (contents, index) -> install(contents, index, onRestore));
            case State.OnDisk state -> {
                raft.restoreWithIndexBy(in -> restore(state, in), (done, index) -> {
                    deliveredIndex = index;
                    onRestore.accept(index);
                });
                raft.persistsItself(recoveredIndex, state.groupNumber(), this::takeSnapshot);
            }
        }
    }

    /** Makes a snapshot that cannot be read a failure of the state, instead of one of the node's storage. */
    void surviveUnreadableSnapshots() {
        survivesUnreadable = true;
    }

    private Attempt<StateHolder.Contents> read(State.InMemory state, InputStream in) throws IOException {
        if (survivesUnreadable) {
            return Attempt.of(() -> holder.read(state, in));
        }
        var contents = holder.read(state, in);
        return Attempt.of(() -> contents);
    }

    private void install(Attempt<StateHolder.Contents> contents, long index, LongConsumer onRestore) {
        deliveredIndex = index;
        executor.update(
                () -> "restore the snapshot at index " + index,
                true,
                () -> {
                    holder.restore(contents, index);
                    return index;
                },
                onRestore::accept);
    }

    /** Runs on Raft's thread, because the stream is open only there. Raft delivers no entry meanwhile. */
    private boolean restore(State.OnDisk state, InputStream in) {
        executor.lock().lock();
        try {
            holder.restore(state, in);
            return true;
        } finally {
            executor.lock().unlock();
        }
    }

    private boolean isOnDisk() {
        return holder.state() instanceof State.OnDisk;
    }

    /** Takes note of an entry that is about to be passed to the executor. */
    void delivered(long index) {
        deliveredIndex = index;
        if (!isCommitScheduled && isOnDisk()) {
            isCommitScheduled = true;
            int doublings = Math.min(holder.failure().map(StateFailure::inARow).orElse(0), MAX_COMMIT_DOUBLINGS);
            node.timers().after(COMMIT_INTERVAL.multipliedBy(1L << doublings), () -> {
                isCommitScheduled = false;
                commit();
            });
        }
    }

    /**
     * Takes note of the result of an entry. Raft lets the log grow to twice the size of the snapshot, and a restart would
     * spend most of its time repeating that. So a large state whose snapshots cost no pause takes them sooner.
     */
    void applied() {
        if (isOnDisk()) {
            return;
        }
        unsavedBytes += quota.takeCommandBytes();
        if (unsavedBytes > dueBytes && quota.isTracked() && quota.isLarge() && snapshot.isDone()) {
            dueBytes = Math.max(minDueBytes, raft.status().core().snapshot().sizeBytes() / 2);
            if (unsavedBytes > dueBytes) {
                takeSnapshot();
            }
        }
    }

    /** Lets Raft discard its log up to {@code index}. */
    void snapshotRequested(long index) {
        deliveredIndex = Math.max(deliveredIndex, index);
        if (isOnDisk()) {
            cutIndex = index;
            commit();
        } else {
            takeSnapshot();
        }
    }

    /** Stores the state now, so that a restart does not repeat the entries that have been applied. */
    void store() {
        snapshotRequested(deliveredIndex);
    }

    /** Stores the state before any further entry, and returns a promise of whether a rollback now starts from there. */
    Promise<Boolean> savepoint() {
        long index = deliveredIndex;
        if (isOnDisk()) {
            commit();
            return Promises.ok(true);
        }
        if (index <= snapshotIndex()) {
            return Promises.ok(true);
        }
        var durable = new Promise<Boolean>();
        long failures = raft.internals().disk().failedSnapshots();
        encodeSnapshot().whenDone(isWritten -> {
            if (isWritten.orThrow()) {
                awaitSnapshot(index, failures, durable);
            } else {
                durable.complete(isWritten);
            }
        });
        return durable;
    }

    private long snapshotIndex() {
        return raft.status().core().snapshot().last().index();
    }

    private void awaitSnapshot(long index, long failures, Promise<Boolean> durable) {
        if (snapshotIndex() >= index || !raft.isRunning()) {
            durable.complete(new Outcome.Ok<>(raft.isRunning()));
        } else if (raft.internals().disk().failedSnapshots() > failures) {
            durable.complete(new Outcome.Ok<>(false));
        } else {
            node.timers().after(DURABILITY_POLL, () -> awaitSnapshot(index, failures, durable));
        }
    }

    /** Returns whether Raft can deliver everything that follows an index again. */
    boolean canRepeatFrom(long index) {
        boolean hasCopy = !raft.status().core().snapshot().isMarker() && snapshotIndex() > recoveredIndex;
        return hasCopy || index >= Math.max(recoveredIndex, snapshotIndex());
    }

    /** Takes note that the state is being reset to the given index. */
    void rewound(long index) {
        rollbacks = Math.incrementExact(rollbacks);
        deliveredIndex = index;
    }

    private void commit() {
        long generation = rollbacks;
        long index = deliveredIndex;
        if (!isStopped) {
            executor.update(
                    () -> "commit the state at index " + index, false, () -> holder.commit(index), isDurable -> {
                        if (isDurable && index >= cutIndex && generation == rollbacks) {
                            cutIndex = Long.MAX_VALUE;
                            raft.persisted(index);
                        }
                    });
        }
    }

    /** Returns an image for a backup, which includes every entry that has been delivered. */
    Promise<Images.Encoded> backup() {
        if (!isOnDisk()) {
            return encode(holder::backup);
        }
        // A client that gets no answer asks the next member, so a checkpoint that hangs would stop them all.
        return Promises.andThen(
                turns.ask(),
                busy -> busy.isEmpty()
                        ? encode(holder::backup)
                        : Promises.unavailable(RaftProblem.GROUP_BUSY.problem("the machine of " + busy.getFirst()
                                + " is taking a checkpoint: try again, and restart that node if this lasts")));
    }

    /** Returns an image for a {@link SnapshotCopy}, which includes every entry that has been delivered. */
    Promise<Images.Encoded> copy() {
        return encode(snapshotSource()).map(encoded -> {
            State.Image index = out -> new DataOutputStream(out).writeLong(encoded.logIndex());
            return new Images.Encoded(encoded.logIndex(), new PrefixedImage(index, encoded.image()));
        });
    }

    private Promise<Images.Encoded> encode(Callable<Passes.Source<State.Image>> source) {
        var image = images.encode(source, Passes.Gate.OPEN, false);
        turns.occupy(image);
        image.whenDone(outcome -> scheduleRecheck());
        return image;
    }

    /** A command may repair a state that cannot be encoded, and only another attempt shows that. */
    private void scheduleRecheck() {
        if (!isRecheckScheduled && !isOnDisk() && images.problem().isPresent()) {
            isRecheckScheduled = true;
            node.timers().after(RECHECK_INTERVAL, () -> {
                isRecheckScheduled = false;
                if (images.problem().isPresent()) {
                    takeSnapshot();
                }
            });
        }
    }

    /** Takes a snapshot in this member's turn, unless one is under way, and returns a promise of the end of the attempt. */
    Promise<Boolean> takeSnapshot() {
        if (!snapshot.isDone() || isStopped) {
            return snapshot;
        }
        var attempt = new Promise<Boolean>();
        snapshot = attempt;
        isCheckpointOwed = false;
        if (isOnDisk() || !quota.isLarge()) {
            encodeSnapshot().whenDone(attempt::complete);
        } else if (driver.announceSnapshot()) {
            announcement = Optional.of(node.timers().after(ANNOUNCEMENT_TIMEOUT, () -> {
                announcement = Optional.empty();
                snapshotAlone().whenDone(attempt::complete);
            }));
        } else {
            snapshotAlone().whenDone(attempt::complete);
        }
        return attempt;
    }

    boolean isSnapshotPending() {
        return !snapshot.isDone();
    }

    /** See {@link Engine#snapshot}. */
    Promise<Optional<State.Hash>> snapshotAnnounced(long index) {
        if (isOnDisk() || isStopped || (isSnapshotPending() && announcement.isEmpty())) {
            return Promises.ok(Optional.empty());
        }
        announcement.ifPresentOrElse(Timer::cancel, () -> snapshot = new Promise<>());
        announcement = Optional.empty();
        // Followers that cannot freeze their states pause together, which delays no commit.
        var image = capture(isCopy -> isCopy ? turns.await() : Promises.ok(!turns.leads(1)));
        store(image, this::snapshotAlone).whenDone(snapshot::complete);
        return image.then(outcome -> Promises.ok(
                outcome instanceof Outcome.Ok<Images.Encoded>(var encoded) && encoded.logIndex() == index
                        ? encoded.image().hash()
                        : Optional.empty()));
    }

    /** Captures a large state in this member's turn. A leader that would pause for long hands over first. */
    private Promise<Boolean> snapshotAlone() {
        return turns.await().then(turn -> {
            var image = capture(isCopy -> Promises.ok(isCopy || !turns.shouldHandOver()));
            turns.occupy(image);
            return store(image, () -> turns.handOver(snapshotIndex() + 1).then(done -> encodeSnapshot()));
        });
    }

    private Callable<Passes.Source<State.Image>> snapshotSource() {
        long index = deliveredIndex;
        long generation = rollbacks;
        // Entries that are applied before the capture raise its index. A rollback before it must not.
        return () -> holder.snapshot(generation == rollbacks ? index : 0);
    }

    /** Returns a promise of whether Raft has been given a snapshot. It does not fail. */
    private Promise<Boolean> encodeSnapshot() {
        var image = capture(Passes.Gate.OPEN);
        turns.occupy(image);
        return store(image, () -> Promises.ok(false));
    }

    /** Begins an image for a snapshot. This member is busy from the moment at which the gate has decided. */
    private Promise<Images.Encoded> capture(Passes.Gate gate) {
        unsavedBytes = 0;
        dueBytes = 0;
        var image = new Promise<Images.Encoded>();
        Passes.Gate occupying = isCopy -> {
            var admitted = gate.admit(isCopy);
            admitted.whenDone(decision -> turns.occupy(image));
            return admitted;
        };
        // A checkpoint that throws in Raft's writer would stop the node, and a restore in progress needs the heap.
        images.encode(snapshotSource(), occupying, isOnDisk() || holder.upload().isPresent())
                .whenDone(image::complete);
        return image;
    }

    /** Gives an image that has just been begun to Raft, or continues with {@code ifDeclined} if its gate declines it. */
    private Promise<Boolean> store(Promise<Images.Encoded> image, Supplier<Promise<Boolean>> ifDeclined) {
        long generation = rollbacks;
        return image.map(encoded -> provide(encoded, generation)).then(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                return Promise.of(outcome);
            }
            if (outcome instanceof Outcome.Failed<Boolean>(var error)
                    && error.code().equals(Passes.Gate.DECLINED)) {
                return ifDeclined.get();
            }
            if (outcome instanceof Outcome.Failed<Boolean>(var error)
                    && error.code().equals(ErrorCode.ABORT)) {
                // The node keeps its log and continues to serve. Raft asks again when the log has grown further.
                log.error("{} at index {}: {}", node.nodeId(), deliveredIndex, error.problem());
                scheduleRecheck();
                if (isOnDisk()) {
                    node.timers().after(CHECKPOINT_RETRY_DELAY, this::takeSnapshot);
                }
            } else {
                isCheckpointOwed = isOnDisk();
                node.timers().after(COMMIT_INTERVAL, this::retrySnapshot);
            }
            return Promises.ok(false);
        });
    }

    private void retrySnapshot() {
        if (!isOnDisk()) {
            takeSnapshot();
        } else if (isCheckpointOwed) {
            takeSnapshot();
            driver.checkpointDelayed();
        }
    }

    /** Takes the checkpoint that a follower is waiting for, before the log is repeated and may halt the state again. */
    void resumed() {
        if (isCheckpointOwed) {
            takeSnapshot();
        }
    }

    private boolean provide(Images.Encoded encoded, long generation) {
        if (generation != rollbacks || encoded.logIndex() > deliveredIndex) {
            images.release(encoded); // a rollback or a restore has overtaken the request
            node.timers().after(COMMIT_INTERVAL, this::takeSnapshot);
            return false;
        }
        var written = raft.snapshot(encoded.logIndex(), encoded.image()::write);
        if (!isOnDisk()) {
            turns.occupy(written);
        }
        written.whenDone(outcome -> images.release(encoded));
        return true;
    }

    /** Stops a leader whose state is ahead of its log. A leader has every committed entry, so the two cannot match. */
    void checkLeaderHasLog() {
        long lastIndex = raft.status().core().last().index();
        if (lastIndex < recoveredIndex) {
            throw new InvariantViolation("the machine has applied the log up to index " + recoveredIndex
                    + ", but the group's log ends at index " + lastIndex + ": restore the data folder that belongs to"
                    + " the machine's files, or delete those files to start from the log");
        }
    }

    /** Starts no further commit or snapshot. */
    void stop() {
        isStopped = true;
    }
}
