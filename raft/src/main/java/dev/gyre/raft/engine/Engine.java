package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.MemoryStorage;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.health.Health;
import dev.gyre.core.log.FailureText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.AdministeredGroup;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.admin.StateAdmin;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.group.GroupInternals;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.shared.StateBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps one {@link State} in step with the log of one Raft group.
 *
 * <p>The engine's user owns the format of the entries. It passes each committed entry to {@link #apply}, together with
 * the work that the entry stands for, and all other events to {@link #onEvent}. The engine runs that work, reads,
 * snapshots and backups one at a time and in the order of the log ({@link StateExecutor}). It stores the state
 * ({@link Persistence}), serves backups and restores ({@link Backups}, {@link Restores}), enforces a quota
 * ({@link StateQuota}), and keeps a node whose state is stuck from leading. It halts a state that gives other replies to an entry
 * than it gave before ({@link ReplyLog}).
 *
 * <p>Unless a method says otherwise, it must be called on the node's thread.
 */
public final class Engine implements StateAdmin {
    private static final Logger log = SafeLogger.of(Engine.class);

    private static final String SIZE_GAUGE = "raft_state_bytes";
    private static final String QUOTA_GAUGE = "raft_state_quota_bytes";

    /** A rollback that waits longer for its savepoint starts from the snapshot before it. */
    private static final Duration SAVEPOINT_TIMEOUT = Duration.ofSeconds(30);

    /** A repaired state that does not fit on the disk is stored again after this time. */
    private static final Duration STORE_RETRY_DELAY = Duration.ofSeconds(5);

    /** A follower whose committed entries have waited longer could not serve at once as the leader. */
    private static final Duration MAX_SUCCESSOR_LAG = Duration.ofMillis(50);

    /** The same holds for one that is further behind the leader's log. */
    private static final int MAX_SUCCESSOR_MISSING = 1 << 10;

    /** The callbacks that the user of an engine implements. */
    public interface Driver {
        /** Puts a step of a restore into the log, and returns the result of {@link Engine#applyControl} for it. */
        Promise<Control.Result> propose(Control control);

        /** Takes note that a snapshot with the given index has just replaced the state. */
        void restored(long index);

        /**
         * Takes note that a follower is waiting for a checkpoint. If the state has halted, only a
         * {@linkplain Engine#rollBack rollback} can provide it.
         */
        default void checkpointDelayed() {}

        /**
         * Takes note that the snapshot of a large state is due, and returns whether the group's leader announces those
         * with an entry, for which {@link Engine#snapshot} is called.
         */
        default boolean announceSnapshot() {
            return false;
        }

        /** Takes note that the state has halted, because its replies to an entry differ from the given ones. */
        void repliesChanged(long index, Checksum given);

        /** Compares the checksums that are {@linkplain ReplyLog#hold held}, before a read, which fails if the promise does. */
        Promise<?> confirmReplies();

        /** Returns the class of the application's state machine. */
        Class<?> machineClass();
    }

    /**
     * The result of an entry's work.
     *
     * @param checksum that of its replies, if it has any
     */
    public record Applied<T>(T value, Optional<Checksum> checksum) {}

    private final NodeContext<?, Runnable> node;
    private final String group;
    private final Driver driver;
    private final Optional<Path> scratch;
    private final ReplyLog replies;
    private final Optional<RunRecord> run;
    private final RaftService<?> raft;
    private final GroupInternals internals;
    private final AdministeredGroup admin;
    private final StateQuota quota;
    private final StateHolder holder;

    /** How often the log has begun to be applied again. Reads in the background see it too. */
    private final AtomicLong repetitions = new AtomicLong();

    private final StateExecutor executor;
    private final Images images;
    private final Persistence persistence;
    private final Turns turns;
    private final Surveys surveys;
    private final StateBudget.Share share;
    private final boolean isBudgeted;
    private final Backups backups;
    private final Restores restores;
    private final DoubleConsumer sizeGauge;
    private long reportedBytes = -1;
    private boolean isReady = true;
    /** The end of the log when the first entry was delivered, or 0. */
    private long startIndex;

    /** The last term that this process has led, with an index that is not before its first entry. */
    private Position led = new Position(0, 0);

    private Promise<Boolean> savepoint = Promises.ok(true);
    private Optional<StateFailure> reportedFailure = Optional.empty();
    private Consumer<StateFailure> onFailure = failure -> {
        throw failure.toViolation();
    };

    /**
     * Creates the engine of a group, in the same step in which the group was added to the node.
     *
     * @param quota a quota that measures {@code state}
     * @throws IOException if a state on disk cannot continue from its last commit
     */
    public Engine(
            String group, RaftService<?> raft, AdministeredGroup admin, State state, StateQuota quota, Driver driver)
            throws IOException {
        this.group = group;
        this.raft = raft;
        this.admin = admin;
        this.quota = quota;
        node = admin.node();
        internals = raft.internals();
        this.driver = driver;
        boolean isDurable = internals.options().durability().isDurable();
        scratch = isDurable ? node.storage().folder() : Optional.empty();
        var memory = new MemoryStorage();
        replies = new ReplyLog(
                () -> isDurable ? internals.files() : memory,
                () -> raft.status().core().snapshot().last().index());
        run = scratch.map(folder -> new RunRecord(internals::files, CodeChecksum.of(driver.machineClass())));
        holder = new StateHolder(state, quota, scratch);
        boolean isOnDisk = state instanceof State.OnDisk;
        // Whoever turns the quota off, or sets it above the budget, has taken charge of the heap.
        isBudgeted = isOnDisk
                || quota.limitBytes().orElse(Long.MAX_VALUE)
                        <= internals.stateBudget().limitBytes();
        executor = new StateExecutor(node, raft::holdDelivery, isOnDisk, group, internals.health(), this::afterWork);
        var passes = new Passes(node, executor, isOnDisk, group, internals.health());
        turns = new Turns(node, raft, admin.peers(), passes, quota);
        images = new Images(node.nodeId() + " " + group, executor, passes, quota, scratch);
        persistence = new Persistence(
                node,
                raft,
                holder,
                executor,
                images,
                turns,
                quota,
                index -> {
                    afterWork();
                    replaced();
                    driver.restored(index);
                },
                driver);
        surveys = new Surveys(node, holder, executor, passes, turns, quota, this::reportSize);
        backups = new Backups(
                node,
                holder.folder(),
                scratch,
                () -> Promises.andThen(awaitCurrent(), current -> node.guarded(persistence.backup())),
                images::release);
        restores = new Restores(
                admin,
                raft,
                holder,
                quota,
                () -> readCurrent(() -> new Restores.View(holder.upload(), holder.lastRestore(), holder.lastRefusal()))
                        .map(Attempt::get),
                driver::propose);
        var monitoring = node.monitoring();
        sizeGauge = monitoring.gauge(
                SIZE_GAUGE, "Estimated size of the replicated state when it was last measured.", group);
        quota.limitBytes()
                .ifPresent(limit -> monitoring
                        .gauge(QUOTA_GAUGE, "Size of the state above which it may not grow.", group)
                        .accept((double) limit));
        share = internals.stateBudget().share();
        quota.attach(state, isBudgeted ? Optional.of(share) : Optional.empty());
        quota.watchDisks(internals.disk()::refusal);
        quota.recount();
        admin.manageState(this);
        raft.declareOwnState();
        internals.storeAtStopBy(persistence::savepoint);
    }

    /**
     * Passes the failures of the state to a handler, instead of stopping the node. The handler has to
     * {@linkplain #rollBack roll back}, or to stop the group.
     *
     * @param includesUnreadable whether that includes a snapshot which a state in memory cannot read
     */
    public void onFailure(Consumer<StateFailure> handler, boolean includesUnreadable) {
        onFailure = handler;
        if (includesUnreadable) {
            persistence.surviveUnreadableSnapshots();
        }
    }

    private void afterWork() {
        reportSize();
        var failure = holder.failure();
        if (!failure.equals(reportedFailure)) {
            reportedFailure = failure;
            failure.ifPresent(onFailure);
        }
    }

    // ---- the log

    /** Handles an event of the group other than a committed entry. */
    public void onEvent(RaftEvent<?> event) {
        admin.onEvent(event);
        if (event instanceof RaftEvent.SnapshotRequested<?>(long index)) {
            persistence.snapshotRequested(index);
        } else if (event instanceof RaftEvent.LeaderChanged<?> changed && changed.role() == RoleName.LEADER) {
            persistence.checkLeaderHasLog();
            led = new Position(raft.status().core().last().index(), changed.term());
        }
    }

    /** Returns the answer to an entry that the state has skipped, because of a snapshot or a rollback. */
    public static <T> Outcome<T> skipped() {
        return StateHolder.skipped();
    }

    /**
     * Applies a committed entry. If the work throws, the node stops.
     *
     * @param isLong returns whether the work is too long for the node's thread. It may read a state in memory.
     * @param work changes the state, and accounts for that with the quota
     * @param then receives the result on the node's thread, or nothing if the entry was skipped. For a state in memory,
     *     no other task runs in between, unless it {@linkplain State#place asks for batches}. A reply must not leave before
     *     {@link ReplyLog#flush}, which precedes any signal that is sent from here.
     */
    public <T> void apply(long index, BooleanSupplier isLong, Callable<Applied<T>> work, Consumer<Optional<T>> then) {
        persistence.delivered(index);
        if (startIndex == 0) {
            startIndex = raft.status().core().last().index();
        }
        var given = replies.get(index);
        // A member that has diverged has recorded wrong replies.
        boolean mustMatch = given.isPresent() && internals.results().stoppedBy().isEmpty();
        // Only another member may know what the clients were told, if any does.
        boolean needsWitness = given.isEmpty() && replies.isHeld() && mayHaveBeenAnswered(index);
        var policy = internals.results().policy();
        Callable<Optional<Applied<T>>> checked = () -> {
            var result = holder.advanceTo(index) ? Optional.of(work.call()) : Optional.<Applied<T>>empty();
            quota.recount();
            if (needsWitness && result.flatMap(Applied::checksum).isPresent()) {
                holder.storeNothingWhile(replies::isHeld);
            }
            if (mustMatch && contradicts(result, given) && policy.stopsAt(repliesChanged(index))) {
                holder.halt(repliesChanged(index)); // before any other task can read or store the state
            }
            return result;
        };
        executor.update(
                () -> "apply the entry at index " + index,
                () -> placeOf(() -> quota.mayScan() || isLong.getAsBoolean()),
                checked,
                result -> {
                    boolean isValid = !mustMatch
                            || !contradicts(result, given)
                            || survivesChangedReplies(index, given.orElseThrow());
                    if (isValid && result.isPresent() && !result.get().checksum.equals(given)) {
                        record(index, result.get().checksum);
                    }
                    persistence.applied();
                    surveys.changed();
                    then.accept(isValid ? result.map(Applied::value) : Optional.empty());
                });
    }

    private boolean mayHaveBeenAnswered(long index) {
        return run.filter(RunRecord::hasNewCode).isPresent()
                || (index <= internals.recoveredIndex()
                        && raft.status().core().membership().all().size() > 1);
    }

    private static <T> boolean contradicts(Optional<Applied<T>> result, Optional<Checksum> given) {
        return result.flatMap(Applied::checksum)
                .filter(given.orElseThrow()::contradicts)
                .isPresent();
    }

    private void record(long index, Optional<Checksum> checksum) {
        if (checksum.isPresent() && replies.add(index, checksum.get())) {
            node.vitalSignals().send(replies::flush);
        }
    }

    private State.Place placeOf(BooleanSupplier isLong) {
        var usual = holder.state().place();
        return usual == State.Place.NODE && isLong.getAsBoolean() ? State.Place.BACKGROUND : usual;
    }

    /**
     * Applies a committed step of a restore.
     *
     * @param first runs on the state before the step
     * @param then receives the result on the node's thread
     */
    public void applyControl(long index, Control control, Runnable first, Consumer<Outcome<Control.Result>> then) {
        persistence.delivered(index);
        boolean isRestore = control instanceof Control.Commit;
        executor.update(
                () -> "apply the step of a restore at index " + index,
                isRestore,
                () -> {
                    first.run();
                    return holder.apply(index, control);
                },
                result -> {
                    if (isRestore && result instanceof Outcome.Ok) {
                        log.info(
                                "{} {}: the state has been replaced by a backup at index {}",
                                node.nodeId(),
                                group,
                                index);
                        replaced();
                    }
                    restores.uploadChanged();
                    then.accept(result);
                });
    }

    private void replaced() {
        images.replaced();
        restores.uploadChanged();
        surveys.changed();
    }

    /**
     * Runs work on the state that is not part of an entry, even if the state has an obstacle. If it throws, the node
     * stops.
     *
     * @param activity completes the sentence "the replica cannot …"
     */
    public <T> void update(String activity, Callable<T> work, Consumer<T> then) {
        executor.update(() -> activity, false, work, then);
    }

    /** Stores the state soon, so that a restart does not repeat the entries that have been delivered. */
    public void store() {
        persistence.store();
    }

    /** Returns whether the state has failed, and has not been stored since. */
    public boolean hasFailed() {
        return holder.failure().isPresent();
    }

    /** Returns the size of the state if a {@link #savepoint} has to write all of it, and otherwise 0. */
    public long storingBytes() {
        return holder.state() instanceof State.OnDisk ? 0 : quota.lastSizeBytes();
    }

    /** Stores the state before any further entry, and returns a promise of whether a rollback now starts from there. */
    public Promise<Boolean> savepoint() {
        var stored = persistence.savepoint();
        savepoint = Deadlines.within(node, SAVEPOINT_TIMEOUT, stored);
        return stored;
    }

    /**
     * {@linkplain State#reset Resets} the state, and has the log delivered again.
     *
     * @param resumed runs before the first entry that is repeated, and not at all if the reset fails
     */
    public void rollBack(Runnable resumed) {
        replace("roll back the state machine", holder::rewind, resumed);
    }

    /** @param replacement returns the last entry that the new state includes, unless it fails */
    private void replace(String activity, Callable<OptionalLong> replacement, Runnable resumed) {
        savepoint.whenDone(stored -> {
            if (raft.isRunning()) {
                persistence.rewound(0);
                executor.update(
                        () -> activity,
                        true,
                        replacement,
                        reset -> reset.ifPresent(index -> repeatFrom(index, resumed)));
            }
        });
    }

    private void repeatFrom(long index, Runnable resumed) {
        if (!raft.isRunning()) {
            return;
        }
        if (persistence.canRepeatFrom(index)) {
            internals.redeliver(index, () -> resume(index, resumed));
            return;
        }
        var loss = new InvariantViolation("its files end at index " + index
                + ", before its last commit. Start this node with neither its data folder nor the machine's files");
        update(
                "roll back",
                () -> {
                    holder.fail("roll back the state machine", loss);
                    return true;
                },
                failed -> afterWork());
    }

    private void resume(long index, Runnable resumed) {
        repetitions.incrementAndGet();
        persistence.rewound(index);
        update(
                "resume",
                () -> {
                    holder.resume();
                    return true;
                },
                done -> replaced());
        persistence.resumed();
        resumed.run();
    }

    // ---- wrong states

    /** Returns the checksums of this member's replies. */
    public ReplyLog replies() {
        return replies;
    }

    /** Returns the record of the process that has last served, if this member has a folder. */
    public Optional<RunRecord> run() {
        return run;
    }

    private Problem repliesChanged(long index) {
        return RaftProblem.REPLIES_CHANGED.problem(
                "the program of " + node.nodeId() + " gives other replies to the entry at index "
                        + index + " of the group " + group
                        + " than were given before, so it has changed or is not deterministic. This member copies the state"
                        + " of one that still serves. If none does, start the former program at all members"
                        + " and stop it gracefully, as close() does, which leaves nothing to replay. A Replica can instead keep the former"
                        + " behavior until a higher ReplicaSpec.withVersion is active. To let the change alter what was acknowledged, start"
                        + " with --accept-findings replies-changed");
    }

    /** Handles the proof that the replies to an entry have changed: halts the state and returns false, unless that is accepted. */
    public boolean survivesChangedReplies(long index, Checksum given) {
        var problem = repliesChanged(index);
        var results = internals.results();
        if (results.policy().stopsAt(problem)) {
            halt(problem);
            driver.repliesChanged(index, given);
            return false;
        }
        var accepted = RaftProblem.REPLIES_CHANGED.problem(
                node.nodeId() + " has given other replies to the entry at index " + index
                        + " than before, so acknowledged results may have changed. Check them, and run \"raft-admin acknowledge replies-changed\"");
        if (results.report(accepted, index)) {
            log.error("{} {}: {}", node.nodeId(), group, accepted);
        }
        return true;
    }

    /** Halts a state that is wrong. It applies and serves nothing until it is {@linkplain #repair repaired}. */
    public void halt(Problem reason) {
        log.error("{} {}: {}", node.nodeId(), group, reason);
        holder.halt(reason);
        reportObjection();
    }

    /** Sets or withdraws the reason why the state may be wrong. Meanwhile it applies entries, but serves nothing. */
    public void doubt(Optional<Problem> reason) {
        holder.doubt(reason);
        reportObjection();
    }

    /** Returns the reason of a {@link #halt} or a {@link #doubt}. */
    public Optional<Problem> objection() {
        return holder.objection();
    }

    private void reportObjection() {
        var component = "state of " + group;
        internals.withholdState(objection().isPresent());
        objection()
                .ifPresentOrElse(problem -> internals.notReady(component, problem), () -> internals.ready(component));
    }

    @Override
    public Promise<GroupRequest.BackupPart> readSnapshot(long id, long offset) {
        return backups.read(
                id, offset, () -> Promises.andThen(awaitCurrent(), current -> node.guarded(persistence.copy())));
    }

    /** Fetches the state of another member, and waits until the log has been delivered that far. */
    public Promise<SnapshotCopy> fetch(SnapshotCopy.Source source) {
        var copy = new SnapshotCopy(node, scratch);
        var fetched = Promises.andThen(copy.fetch(source, 0, 0), complete -> raft.read());
        fetched.whenDone(outcome -> {
            if (!(outcome instanceof Outcome.Ok)) {
                copy.discard();
            }
        });
        return fetched.map(index -> copy);
    }

    /**
     * Replaces a halted state with a copy, and has the log delivered again from there. It must not overlap with a rollback.
     *
     * @param resumed runs as for a {@linkplain #rollBack rollback}
     * @return a promise that completes when a restart would no longer return to the wrong state, and otherwise never
     */
    public Promise<Boolean> repair(SnapshotCopy copy, Runnable resumed) {
        var repaired = new Promise<Boolean>();
        holder.doubt(Optional.empty());
        replace("repair the state", () -> holder.repair(copy), () -> {
            copy.discard();
            replies.clear();
            resumed.run();
            storeRepaired(repaired);
        });
        return repaired;
    }

    private void storeRepaired(Promise<Boolean> repaired) {
        savepoint().whenDone(isStored -> {
            if (isStored.orThrow()) {
                reportObjection();
                repaired.complete(isStored);
            } else if (internals.disk().snapshotFailure().isPresent()) {
                node.timers().after(STORE_RETRY_DELAY, () -> {
                    if (raft.isRunning()) {
                        storeRepaired(repaired);
                    }
                });
            }
        });
    }

    // ---- reads

    /**
     * Runs work on the state as it is, which may be out of date. The promise fails with
     * {@link ErrorCode#TEMPORARILY_UNAVAILABLE} if the state cannot be read now.
     */
    public <T extends @Nullable Object> Promise<Attempt<T>> read(Callable<T> work) {
        return replies.holdsAny() ? readCurrent(work) : read(holder.state()::place, () -> {}, work);
    }

    private <T extends @Nullable Object> Promise<Attempt<T>> read(
            Supplier<State.Place> place, Runnable precondition, Callable<T> work) {
        Callable<Attempt<T>> checked = () -> {
            holder.requireAvailable();
            precondition.run();
            return Attempt.of(work);
        };
        return Promises.andThen(executor.read(place, checked), result -> Promises.ok(result.get()));
    }

    /** Runs work on a state that includes every acknowledged entry. The promise is guarded, and fails like a read. */
    public <T extends @Nullable Object> Promise<Attempt<T>> readCurrent(Callable<T> work) {
        return readCurrent(holder.state()::place, work);
    }

    private <T extends @Nullable Object> Promise<Attempt<T>> readCurrent(
            Supplier<State.Place> place, Callable<T> work) {
        return node.guarded(Promises.andThen(awaitCurrent(), check -> read(place, check, work)));
    }

    /**
     * Waits until the state includes every acknowledged entry, and returns a check that it still does. Work may wait for its turn
     * while the state is rolled back, and would then find it without entries that Raft had already delivered.
     */
    private Promise<Runnable> awaitCurrent() {
        boolean isHeld = replies.isHeld();
        return Promises.andThen(raft.read(), index -> {
            long repetition = repetitions.get();
            Runnable check = () -> {
                if (repetitions.get() != repetition) {
                    throw new RpcError(
                            ErrorCode.TEMPORARILY_UNAVAILABLE,
                            RaftProblem.MACHINE_HALTED.problem("the state was rolled back while the read was waiting"));
                }
            };
            return isHeld
                    ? driver.confirmReplies().map(confirmed -> {
                        check.run();
                        return check;
                    })
                    : Promises.ok(check);
        });
    }

    /** Runs work like {@link #readCurrent}, but never on the node's thread. */
    public <T extends @Nullable Object> Promise<Attempt<T>> readCurrentInBackground(Callable<T> work) {
        return readCurrent(() -> State.Place.BACKGROUND_BATCH, work);
    }

    /**
     * Hashes the state after the entry at {@code index}, which has just been passed to {@link #apply}.
     *
     * @param isNeeded whether a leader takes part even if it has to stop for that, because its followers disagree
     * @return a promise of the hash, which fails with {@link RaftProblem#STATE_NOT_HASHABLE}. There is no hash if the entry
     *     was skipped, the previous one is still being computed, or a leader would have to stop for it.
     */
    public Promise<Optional<State.Hash>> hash(long index, boolean isNeeded) {
        return isStale(index) ? Promises.ok(Optional.empty()) : surveys.hash(index, isNeeded);
    }

    /**
     * Takes a snapshot after the entry at {@code index}, which has just been passed to {@link #apply}, unless one is under way.
     *
     * @return a promise of the hash, if the pass has yielded one for that index. It does not fail.
     */
    public Promise<Optional<State.Hash>> snapshot(long index) {
        return isStale(index) ? Promises.ok(Optional.empty()) : persistence.snapshotAnnounced(index);
    }

    /** Returns whether a pass would slow down the restart, for an entry at which the others have made theirs long ago. */
    private boolean isStale(long index) {
        return quota.isLarge() && index <= startIndex;
    }

    /** Returns whether a task on the state is running or waiting. */
    public boolean isBusy() {
        return executor.isBusy();
    }

    /** Returns whether the calling thread, which may be any, is running work on a state of the given node. */
    public static boolean isInsideTask(NodeContext<?, ?> node) {
        return StateExecutor.isInsideTask(node);
    }

    // ---- the quota

    /** Takes note that the state retains events. The listener receives the heap that they may take, whenever it changes. */
    public void budgetEvents(LongConsumer listener) {
        share.publishes(listener);
    }

    private long reportSize() {
        share.update(isBudgeted ? quota.heapBytes() : 0);
        long bytes = quota.lastSizeBytes();
        if (bytes != reportedBytes) {
            reportedBytes = bytes;
            sizeGauge.accept((double) bytes);
        }
        return bytes;
    }

    @Override
    public long sizeBytes() {

        return reportSize();
    }

    @Override
    public Optional<Long> quotaBytes() {
        return quota.limitBytes();
    }

    // ---- backups and restores

    /** Returns a whole backup, which includes every acknowledged entry. */
    public Promise<byte[]> copyOfState() {
        return backups.copy();
    }

    @Override
    public Promise<GroupRequest.BackupPart> readBackup(long id, long offset) {
        if (id == 0 && raft.isRunning() && holder.folder().isEmpty()) {
            Backups.requireSpace(
                    internals.disk(), raft.status().core().snapshot().sizeBytes());
        }
        return backups.read(id, offset);
    }

    @Override
    public Promise<GroupRequest.UploadProgress> beginUpload(long size, String sha256) {
        return restores.begin(size, sha256);
    }

    @Override
    public Promise<GroupRequest.UploadProgress> writeUpload(long id, long offset, byte[] bytes) {
        return restores.append(id, offset, bytes);
    }

    @Override
    public Promise<?> checkUpload(long id, long size) {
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
    public GroupRequest.AskStateOk activity() {
        if (!raft.isRunning()) {
            return StateAdmin.super.activity();
        }
        var load = raft.load();
        boolean canLead = !turns.isBusy()
                && !persistence.isSnapshotPending()
                && !surveys.isPending()
                && isReady
                && objection().isEmpty()
                && load.lag().compareTo(MAX_SUCCESSOR_LAG) <= 0
                && load.missing() <= MAX_SUCCESSOR_MISSING;
        return new GroupRequest.AskStateOk(
                turns.isBusy(), canLead, raft.status().core().snapshot().last().index());
    }

    // ---- the group

    /** Adds a remark to the report of a task that is stuck. Any thread may call the supplier. */
    public void explainStallsWith(Supplier<String> remark) {
        executor.explainStallsWith(remark);
    }

    /** Reports why a component keeps this member from serving, or that it no longer does. */
    public void reportReadiness(String component, Optional<Problem> obstacle) {
        isReady = obstacle.isEmpty();
        obstacle.ifPresentOrElse(problem -> internals.notReady(component, problem), () -> internals.ready(component));
    }

    /** Returns the number that distinguishes the running group from others of the same name, or 0 if it has none. */
    public long groupNumber() {
        return internals.number();
    }

    public Duration stallTimeout() {
        return Duration.ofNanos(Health.of(node).stallTimeoutNanos());
    }

    public int maxEntryBytes() {
        return internals.maxEntryBytes();
    }

    /** Returns why this node cannot serve the group however long it waits, for example because it is not a member. */
    public Optional<Problem> refusal() {
        return internals.refusal();
    }

    /** Returns the last known findings if the node's thread has stalled. Any thread may call this. */
    public Optional<List<Problem>> findingsIfBlocked() {
        return internals.findingsIfBlocked();
    }

    /** Returns what needs an operator's attention. */
    public List<Problem> problems() {

        return Stream.of(
                        holder.failure().map(StateFailure::problem),
                        objection(),
                        images.problem(),
                        quota.problem(),
                        restores.problem())
                .flatMap(Optional::stream)
                .toList();
    }

    // ---- stopping

    /** Records that the node has stopped gracefully, after its last event. */
    public void recordStop() {
        if (raft.isRunning()) {
            replies.flush();
            var status = raft.status();
            long commitIndex = status.core().commitIndex();
            boolean isSettled =
                    commitIndex >= led.index() && status.appliedIndex() >= commitIndex && holder.mayCommit();
            run.ifPresent(record -> record.stop(isSettled ? led.term() : 0));
        }
    }

    /** Commits and closes a state on disk in the background, after its group has been stopped. */
    public Promise<Boolean> stop() {
        persistence.stop();
        replies.close();
        restores.stop();
        surveys.stop();
        share.release();
        node.monitoring().unregisterMeter(SIZE_GAUGE, group);
        node.monitoring().unregisterMeter(QUOTA_GAUGE, group);
        var stopped = new Promise<Boolean>();
        update("commit and close the machine", () -> Attempt.of(() -> close(true)), closed -> {
            // The log has all that the last commit lacks.
            closed.failure()
                    .map(failure -> FailureText.forLog(failure, node.monitoring()))
                    .ifPresent(failure ->
                            log.warn("{} {}: cannot commit and close the machine", node.nodeId(), group, failure));
            stopped.complete(new Outcome.Ok<>(closed.failure().isEmpty() && closed.get()));
        });
        return stopped;
    }

    /**
     * Closes a state on disk when the node has ended, unless a task is stuck in it. Any thread may call this.
     *
     * @param commits whether to commit first, which is safe only if the node has shut down gracefully
     * @return whether the state is closed
     */
    public boolean close(boolean commits) throws IOException {
        if (!(holder.state() instanceof State.OnDisk disk)) {
            return true;
        }
        var lock = executor.lock();
        if (!lock.tryLock()) {
            return false;
        }
        try (disk) {
            if (commits && holder.mayCommit() && !holder.commit(0)) {
                var failure = holder.failure().orElseThrow();
                throw new IOException(failure.problem().text(), failure.cause());
            }
            return true;
        } finally {
            lock.unlock();
        }
    }
}
