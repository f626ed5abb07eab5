package dev.gyre.raft.engine;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.AdministeredGroup;
import dev.gyre.raft.admin.GroupRequest;
import dev.gyre.raft.admin.Promises;
import dev.gyre.raft.admin.StateAdmin;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.group.GroupInternals;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.DoubleConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps one {@link State} in step with the log of one Raft group.
 *
 * <p>The engine's user owns the format of the entries. It passes each committed entry to {@link #apply}, together with
 * the work that the entry stands for, and all other events to {@link #onEvent}. The engine runs that work, reads,
 * snapshots and backups one at a time and in the order of the log ({@link StateExecutor}). It stores the state
 * ({@link Persistence}), serves backups and restores ({@link Backups}, {@link Restores}), enforces a quota
 * ({@link StateQuota}), and keeps a node whose state is stuck from leading.
 *
 * <p>Unless a method says otherwise, it must be called on the node's thread.
 */
public final class Engine implements StateAdmin {
    private static final Logger log = LoggerFactory.getLogger(Engine.class);

    private static final String SIZE_GAUGE = "raft_state_bytes";
    private static final String QUOTA_GAUGE = "raft_state_quota_bytes";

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
    }

    private final NodeContext<?, Runnable> node;
    private final String group;
    private final RaftService<?> raft;
    private final GroupInternals internals;
    private final AdministeredGroup admin;
    private final StateQuota quota;
    private final StateHolder holder;
    private final StateExecutor executor;
    private final Images images;
    private final Persistence persistence;
    private final Backups backups;
    private final Restores restores;
    private final DoubleConsumer sizeGauge;
    private long reportedBytes = -1;
    private boolean isMeasuring;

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
        var scratch =
                internals.options().durability().isDurable() ? node.storage().folder() : Optional.<Path>empty();
        holder = new StateHolder(state, quota, scratch);
        executor =
                new StateExecutor(node, raft::holdDelivery, state instanceof State.OnDisk, group, internals.health());
        images = new Images(node, state, executor, quota);
        persistence = new Persistence(
                node,
                raft,
                holder,
                executor,
                images,
                index -> {
                    replaced();
                    driver.restored(index);
                },
                driver::checkpointDelayed);
        backups = new Backups(
                node,
                holder.folder(),
                scratch,
                () -> Promises.andThen(raft.read(), index -> node.guarded(persistence.backup())),
                images::release);
        restores = new Restores(
                admin,
                raft,
                holder,
                quota,
                () -> readCurrent(() -> new Restores.View(holder.upload(), holder.lastRestore()))
                        .map(Attempt::get),
                driver::propose);
        var monitoring = node.monitoring();
        sizeGauge = monitoring.gauge(
                SIZE_GAUGE, "Estimated size of the replicated state when it was last measured.", group);
        quota.limitBytes()
                .ifPresent(limit -> monitoring
                        .gauge(QUOTA_GAUGE, "Size of the state above which it may not grow.", group)
                        .accept((double) limit));
        admin.manageState(this);
    }

    // ---- the log

    /** Handles an event of the group other than a committed entry. */
    public void onEvent(RaftEvent<?> event) {
        admin.onEvent(event);
        if (event instanceof RaftEvent.SnapshotRequested<?>(long index)) {
            persistence.snapshotRequested(index);
        } else if (event instanceof RaftEvent.LeaderChanged<?> changed && changed.role() == RoleName.LEADER) {
            persistence.checkLeaderHasLog();
        }
    }

    /** Returns the answer to an entry that the state has skipped, because of a snapshot or a rollback. */
    public static <T> Outcome<T> skipped() {
        return StateHolder.skipped();
    }

    /**
     * Applies a committed entry. If the work throws, the node stops.
     *
     * @param work changes the state, and accounts for that with the quota
     * @param then receives the result on the node's thread, or nothing if the entry was skipped. For a state in memory,
     *     no other task runs in between.
     */
    public <T> void apply(long index, Callable<T> work, Consumer<Optional<T>> then) {
        persistence.delivered(index);
        executor.update(
                () -> "apply the entry at index " + index,
                false,
                () -> holder.advanceTo(index) ? Optional.of(work.call()) : Optional.<T>empty(),
                result -> {
                    then.accept(result);
                    watchQuota();
                });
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
        watchQuota();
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

    /**
     * {@linkplain State#reset Resets} the state, and has the log delivered again.
     *
     * @param resumed runs before the first entry that is repeated
     */
    public void rollBack(Runnable resumed) {
        persistence.rewound(0);
        executor.update(() -> "roll back the state machine", true, holder::rewind, index -> {
            if (raft.isRunning()) {
                internals.redeliver(index, () -> resume(index, resumed));
            }
        });
    }

    private void resume(long index, Runnable resumed) {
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

    // ---- reads

    /**
     * Runs work on the state as it is, which may be out of date. The promise fails with
     * {@link ErrorCode#TEMPORARILY_UNAVAILABLE} if the state cannot be read now.
     */
    public <T extends @Nullable Object> Promise<Attempt<T>> read(Callable<T> work) {
        Callable<Attempt<T>> checked = () -> {
            holder.requireAvailable();
            return Attempt.of(work);
        };
        return Promises.andThen(executor.read(checked), result -> Promises.ok(result.get()));
    }

    /** Runs work on a state that includes every acknowledged entry. The promise is guarded, and fails like a read. */
    public <T extends @Nullable Object> Promise<Attempt<T>> readCurrent(Callable<T> work) {
        return node.guarded(Promises.andThen(raft.read(), index -> read(work)));
    }

    /**
     * Runs work that visits the whole state after the entry at {@code index}, which has just been passed to
     * {@link #apply}. Nothing runs if that entry was skipped.
     */
    public <T> void scan(String activity, long index, Callable<T> work, Consumer<Attempt<T>> then) {
        executor.scan(
                activity,
                () -> holder.logIndex() == index && holder.obstacle().isEmpty()
                        ? Optional.of(Attempt.of(work))
                        : Optional.<Attempt<T>>empty(),
                result -> result.get().ifPresent(then));
    }

    /** Returns whether the calling thread, which may be any, is running work on a state of the given node. */
    public static boolean isInsideTask(NodeContext<?, ?> node) {
        return StateExecutor.isInsideTask(node);
    }

    // ---- the quota

    /** Measures a state in memory when that is due. One on disk is measured at each commit. */
    private void watchQuota() {
        if (!isMeasuring && holder.state() instanceof State.InMemory && quota.isMeasurementDue()) {
            isMeasuring = true;
            executor.scanNext(
                    "measure the state",
                    () -> {
                        quota.measureIfDue();
                        return true;
                    },
                    measured -> {
                        isMeasuring = false;
                        reportSize();
                    });
        }
        reportSize();
    }

    private long reportSize() {
        long bytes = quota.lastSizeBytes();
        if (bytes != reportedBytes) {
            reportedBytes = bytes;
            sizeGauge.accept((double) bytes);
        }
        return bytes;
    }

    @Override
    public long sizeBytes() {
        if (executor.isImmediate()) {
            var unused = read(quota::sizeBytes);
        }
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

    // ---- the group

    /** Returns the number that distinguishes the running group from others of the same name, or 0 if it has none. */
    public long groupNumber() {
        return internals.number();
    }

    public int maxEntryBytes() {
        return internals.maxEntryBytes();
    }

    /** Returns why this node cannot serve the group however long it waits, for example because it is not a member. */
    public Optional<Problem> refusal() {
        return internals.refusal();
    }

    /** Returns what needs an operator's attention. */
    public List<Problem> problems() {
        if (quota.problem().isPresent()) {
            var unused = sizeBytes(); // deletions alone do not make a measurement due
        }
        return Stream.of(images.problem(), quota.problem(), restores.problem())
                .flatMap(Optional::stream)
                .toList();
    }

    // ---- stopping

    /** Commits and closes a state on disk in the background, after its group has been stopped. */
    public Promise<Boolean> stop() {
        persistence.stop();
        restores.stop();
        node.monitoring().unregisterMeter(SIZE_GAUGE, group);
        node.monitoring().unregisterMeter(QUOTA_GAUGE, group);
        var stopped = new Promise<Boolean>();
        update("commit and close the machine", () -> close(true), done -> stopped.complete(new Outcome.Ok<>(done)));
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
            if (commits) {
                holder.commit(0);
            }
            return true;
        } finally {
            lock.unlock();
        }
    }
}
