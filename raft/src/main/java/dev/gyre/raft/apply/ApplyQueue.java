package dev.gyre.raft.apply;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.shared.EventLoop;
import dev.gyre.raft.shared.GroupCensus;
import dev.gyre.raft.wire.OwnEntry;
import dev.gyre.raft.wire.Proposal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The queue of everything that a group delivers to the enclosing service: committed entries, other events, restored
 * snapshots and confirmed reads.
 *
 * <p>Events are delivered as signals, and a node processes all pending signals before it does anything else. An
 * unbounded burst would therefore starve its messages and timers. So the queue delivers in <i>rounds</i>, whose size
 * {@link ApplyRate} derives from the speed of the service. A round ends with a signal of the queue's own. Because
 * signals are processed in order, its arrival proves that the service has processed the whole round. After a full
 * round, the node attends to its messages and timers before the next one starts.
 *
 * <p>A read is served only between rounds, when the service has processed everything before it. Items are delivered in
 * the order in which they were added, except for those given to {@link #addAhead}.
 *
 * <p>A service that applies entries on another thread can {@link #hold} the queue. Only the outcomes of proposals and
 * changes of leadership are delivered during a hold, because they do not depend on the state.
 *
 * @param <E> the type of the replicated values
 */
public final class ApplyQueue<E> implements ApplyBacklog {
    /** The largest round: large enough that the signal that ends it costs nothing in comparison. */
    private static final int ROUND_MAX = 1 << 12;

    /**
     * The limit for the rounds of all groups together: half the signals that a node lets wait. One message or timer can
     * start a round in every group.
     */
    private static final int ALL_ROUNDS_MAX = 1 << 15;

    /** The callbacks of an apply queue. */
    public interface Listener<E> {
        /** Closes a committed proposal that is being delivered, and returns its proposer if it was open here. */
        @Nullable Proposer claim(Proposal<E> proposal);

        /** Examines the next entry for the service. If this opens a hold, the entry waits, and is then examined again. */
        default void delivering(long index, Proposal<E> proposal) {}

        /** Returns the state that Gyre's own entries change. */
        default OwnEntries ownEntries() {
            return OwnEntries.NONE;
        }

        /** Reports that an entry and the completion of its promise have been sent to the service. */
        default void delivered(long index) {}

        /** Reports that the service is about to be asked for a snapshot. */
        default void requestingSnapshot() {}

        /** Reports that the next entry to be delivered is the first of {@code term}. */
        void termReached(long term);

        /** Reports that a snapshot whose last entry has {@code term} is being delivered in place of entries. */
        void snapshotReached(long term);

        /** Starts to read a snapshot. The result is an action that delivers the state to the service. */
        Promise<Runnable> load(Snapshot snapshot);

        /** Asks for {@link ApplyQueue#drain} to be called at the end of the turn. */
        void requestDrain();
    }

    private sealed interface Item<E> {
        /** Committed entries, with the position of the next one to deliver. */
        final class Batch<E> implements Item<E> {
            private final List<Entry<Proposal<E>>> entries;
            private final long committedNanos;
            private int next;

            Batch(List<Entry<Proposal<E>>> entries, long committedNanos) {
                this.entries = entries;
                this.committedNanos = committedNanos;
            }
        }

        /** An event that is delivered as it is. */
        record Notification<E>(RaftEvent<E> event) implements Item<E> {}

        /** A snapshot that replaces the state. To save memory, it is not read until it is at the head of the queue. */
        final class Restore<E> implements Item<E> {
            private final Snapshot snapshot;
            private boolean isLoadStarted;
            private @Nullable Runnable delivery;

            Restore(Snapshot snapshot) {
                this.snapshot = snapshot;
            }
        }

        /** A request for a snapshot of the state at this position in the queue. */
        record SnapshotRequest<E>() implements Item<E> {}

        /** An action of the service, to be run as a signal. */
        record Signal<E>(Runnable action) implements Item<E> {}

        /** Confirmed reads. Some may time out before they reach the head of the queue. */
        record Reads<E>(List<Promise<Long>> promises, long index) implements Item<E> {}
    }

    private final EventLoop loop;
    private final GroupCensus census;
    private final ApplyRate rate;
    private final Consumer<RaftEvent<E>> events;
    private final Listener<E> listener;
    private final Holds holds;
    private final ArrayDeque<Item<E>> items = new ArrayDeque<>();

    /** Whether {@link #items} may contain an event that a hold must not delay. */
    private boolean mayHaveUrgent;

    /** Reports of proposals whose outcome is unknown. No entry is delivered while any of them is waiting. */
    private final ArrayDeque<Runnable> abandoned = new ArrayDeque<>();

    /** Reports of proposals that have failed. They share each round with the entries. */
    private final ArrayDeque<Runnable> refused = new ArrayDeque<>();

    /** The number of events in the current round, which the service may not have processed yet. */
    private int sent;

    /** How many of them complete the promise of a committed entry. The rate counts these as part of the entry. */
    private int sentCompletions;

    private boolean isRoundEnding;
    private boolean isDiscarding;

    /** Whether more items were waiting than the last round could hold. */
    private boolean isBacklogged;

    private StoredState stored;
    private LongConsumer onSnapshotRequest = index -> {};

    /** The last entry that the service knows of. Unlike {@link #appliedIndex}, it ignores Raft's own entries. */
    private long stateIndex;

    /** The action that delivers the next entry, if that is a prepared {@link OwnEntry}. */
    private @Nullable Promise<Runnable> ownEntry;

    private long roundStartNanos;
    private long appliedIndex;
    private long appliedTerm;
    private long unappliedEntries;
    private long unappliedBytes;
    private long appliedCount;
    private long restoredCount;

    /**
     * @param label the node and the group, for messages
     * @param events sends an event to the enclosing service as a signal
     */
    public ApplyQueue(
            String label,
            EventLoop loop,
            GroupCensus census,
            Timing timing,
            Consumer<RaftEvent<E>> events,
            Listener<E> listener) {
        this.loop = loop;
        this.census = census;
        this.rate = new ApplyRate(timing.heartbeatIntervalNanos());
        this.events = events;
        this.listener = listener;
        this.holds = new Holds(loop, this::released);
        this.stored = StoredState.none(label);
    }

    /**
     * Skips the entries and snapshots that the state machine has in its own files.
     *
     * @param onRequest receives the index of each snapshot request that is delivered
     * @throws IllegalStateException if delivery has begun, or if this method has been called before
     */
    public void resumeFrom(StoredState state, LongConsumer onRequest) {
        if (stored.isSelfPersisted() || appliedIndex > 0) {
            throw new IllegalStateException(
                    state.label() + ": call persistsItself once, right after the group is embedded or added");
        }
        stored = state;
        stateIndex = state.index();
        onSnapshotRequest = onRequest;
    }

    // ---- state

    /** Returns whether the service has processed everything that was added. */
    public boolean isEmpty() {
        return !hasWaiting() && !isRoundEnding;
    }

    private boolean hasWaiting() {
        return !items.isEmpty() || !abandoned.isEmpty() || !refused.isEmpty();
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    /** Returns the index of the last entry or snapshot that was delivered, without the entries of Raft itself. */
    public long stateIndex() {
        return stateIndex;
    }

    @Override
    public long unappliedEntries() {
        return unappliedEntries;
    }

    @Override
    public long unappliedBytes() {
        return unappliedBytes;
    }

    @Override
    public long lagNanos() {
        for (var item : items) {
            if (item instanceof Item.Batch<E> oldest) {
                return loop.nowNanos() - oldest.committedNanos;
            }
        }
        return 0;
    }

    @Override
    public long expectedNanos() {
        return items.peekFirst() instanceof Item.Restore<E>
                ? Long.MAX_VALUE
                : rate.expectedNanos(unappliedEntries) + holds.openNanos();
    }

    /** Returns the number of {@link RaftEvent.Committed} events delivered so far. */
    public long appliedCount() {
        return appliedCount;
    }

    /** Returns the number of snapshots delivered so far. */
    public long restoredCount() {
        return restoredCount;
    }

    /** Returns the snapshots that are waiting in the queue. Their files must not be deleted. */
    public List<Snapshot> pendingRestores() {
        List<Snapshot> snapshots = new ArrayList<>();
        for (var item : items) {
            if (item instanceof Item.Restore<E> restore) {
                snapshots.add(restore.snapshot);
            }
        }
        return snapshots;
    }

    // ---- adding

    public void addEntries(List<Entry<Proposal<E>>> committed) {
        if (!committed.isEmpty()) {
            items.add(new Item.Batch<>(committed, loop.nowNanos()));
            unappliedEntries += committed.size();
            for (var entry : committed) {
                unappliedBytes += entry.countedBytes();
            }
        }
    }

    public void add(RaftEvent<E> event) {
        items.add(new Item.Notification<>(event));
        mayHaveUrgent |= isUrgent(event);
    }

    private static boolean isUrgent(RaftEvent<?> event) {
        return event instanceof RaftEvent.LeaderChanged
                || event instanceof RaftEvent.ProposalFailed
                || event instanceof RaftEvent.ProposalUnknown;
    }

    /**
     * Adds the outcome of a proposal ahead of the waiting entries. A failure goes first so that the client learns of it
     * without delay. An unknown outcome has to go first: the proposal may be among the waiting entries, and the service
     * must hear that it was abandoned before it sees it committed without {@code here}.
     */
    public void addAhead(RaftEvent<E> event) {
        (event instanceof RaftEvent.ProposalFailed ? refused : abandoned).add(() -> events.accept(event));
    }

    /** Completes the promise of a proposal with an error, in the same order as {@link #addAhead(RaftEvent)}. */
    public void addAhead(Promise<Long> promise, RpcError error) {
        (error.isDefinite() ? refused : abandoned).add(() -> loop.signal(() -> promise.complete(Outcome.of(error))));
    }

    public void addRestore(Snapshot snapshot) {
        items.add(new Item.Restore<>(snapshot));
    }

    public void addSnapshotRequest() {
        items.add(new Item.SnapshotRequest<>());
    }

    /** Adds an action that runs when the service has processed everything before it. */
    public void addSignal(Runnable action) {
        items.add(new Item.Signal<>(action));
    }

    /** Adds confirmed reads, which complete with {@code readIndex} when everything before them has been processed. */
    public void addReads(List<Promise<Long>> promises, long readIndex) {
        stored.requireCommitted(readIndex);
        items.add(new Item.Reads<>(promises, readIndex));
    }

    /** Delivers nothing from now on, because there is no service to receive it. */
    public void discardAll() {
        isDiscarding = true;
    }

    // ---- holding

    public boolean isHeld() {
        return holds.isAnyOpen();
    }

    /** Starts no further round, read or restore until {@code until} completes. */
    public void hold(Promise<?> until) {
        holds.add(until);
    }

    private void released(long heldNanos) {
        rate.recordHold(heldNanos);
        if (hasWaiting()) {
            listener.requestDrain();
        }
    }

    /** Sends the events that overtake the held items, as far as they fit into a round of {@code max} events. */
    private void sendUrgent(int max) {
        items.removeIf(item -> {
            if (sent < max && item instanceof Item.Notification<E>(var event) && isUrgent(event)) {
                send(event);
                return true;
            }
            return false;
        });
        mayHaveUrgent = sent >= max;
    }

    // ---- delivering

    /**
     * Delivers the results of a step of the core: immediately if the service is fast, and otherwise at the end of the
     * turn. With a slow service, a round after every message would move the backlog into the host's inbox, where
     * admission control cannot see it and refusals have to wait behind it.
     */
    public void drainAfterStep() {
        if (!rate.isSlow()) {
            drain();
        } else if (hasWaiting()) {
            listener.requestDrain();
        }
    }

    /** Delivers one round, unless the service is still processing the previous one. */
    public void drain() {
        if (isDiscarding) {
            items.clear();
        }
        if (isRoundEnding) {
            return;
        }
        int max = Math.clamp(ALL_ROUNDS_MAX / Math.max(1, census.groups()), 1, ROUND_MAX);
        while (sent < max && !abandoned.isEmpty()) {
            sent++;
            abandoned.removeFirst().run();
        }
        while (sent < max && !refused.isEmpty()) {
            sent++;
            refused.removeFirst().run();
        }
        if (mayHaveUrgent && holds.isAnyOpen()) {
            sendUrgent(max);
        }
        int sentAhead = sent;
        if (abandoned.isEmpty()) {
            // Entries get a share of each round. Otherwise a node that refuses because it is behind never catches up.
            int room = Math.max(max - sentAhead, Math.ceilDiv(max, 2));
            max = sentAhead + Math.min(room, rate.roundMax(census.backloggedGroups()));
        }
        while (!isRoundEnding && sent < max && !items.isEmpty() && !holds.isAnyOpen()) {
            // The service may yet take a hold for the events of this round, and then no snapshot must be read.
            if (isLoading(items.getFirst(), sent == sentAhead)) {
                break;
            }
            if (items.getFirst() instanceof Item.Reads<E>(var promises, var readIndex)) {
                if (sent == 0) {
                    // Removed first, because the callback of a read may reenter this method.
                    items.removeFirst();
                    serve(promises, readIndex);
                    continue;
                }
                break;
            }
            if (sent == sentAhead) {
                loop.signal(() -> roundStartNanos = loop.nowNanos());
            }
            if (deliver(items.getFirst(), max)) {
                items.removeFirst();
            }
        }
        if (sent > 0 && !isRoundEnding) {
            endRound(sent - sentAhead - sentCompletions, sent >= max);
        }
    }

    private static void serve(List<Promise<Long>> promises, long readIndex) {
        for (var promise : promises) {
            if (!promise.isDone()) {
                promise.complete(new Outcome.Ok<>(readIndex));
            }
        }
    }

    /** Returns whether the item is a snapshot that has not been read yet, and starts to read it if allowed. */
    private boolean isLoading(Item<E> item, boolean mayStart) {
        if (!(item instanceof Item.Restore<E> restore)
                || stored.includes(restore.snapshot.last().index())) {
            return false;
        }
        if (mayStart && !restore.isLoadStarted) {
            stored.requireRestorable(restore.snapshot);
            restore.isLoadStarted = true;
            listener.load(restore.snapshot).whenDone(loaded -> {
                restore.delivery = loaded.orThrow();
                listener.requestDrain();
            });
        }
        return restore.delivery == null;
    }

    /** Delivers as much of an item as fits into a round of {@code max} events, and returns whether that was all. */
    private boolean deliver(Item<E> item, int max) {
        switch (item) {
            case Item.Batch<E> batch -> {
                return deliverEntries(batch, max);
            }
            case Item.Notification<E>(var event) -> send(event);
            case Item.Restore<E> restore -> {
                appliedIndex = restore.snapshot.last().index();
                appliedTerm = restore.snapshot.last().term();
                listener.snapshotReached(appliedTerm);
                if (!stored.includes(appliedIndex)) {
                    stateIndex = appliedIndex;
                    restoredCount++;
                    sent++;
                    Objects.requireNonNull(restore.delivery).run();
                }
                if (stored.isSelfPersisted() && !restore.snapshot.isMarker()) {
                    sendSnapshotRequest(); // the answer makes the snapshot's file unnecessary
                }
            }
            case Item.SnapshotRequest<E>() -> sendSnapshotRequest();
            case Item.Signal<E>(var action) -> {
                sent++;
                loop.signal(action);
            }
            case Item.Reads<E> reads -> {
                return false;
            }
        }
        return true;
    }

    private void sendSnapshotRequest() {
        // A machine that stores the index of its last entry must not be found behind the marker at a restart.
        long index = stored.isSelfPersisted() ? Math.min(stateIndex, appliedIndex) : appliedIndex;
        listener.requestingSnapshot();
        onSnapshotRequest.accept(index);
        send(new RaftEvent.SnapshotRequested<>(index));
    }

    private boolean deliverEntries(Item.Batch<E> batch, int max) {
        while (batch.next < batch.entries.size() && sent < max) {
            var entry = batch.entries.get(batch.next);
            if (entry instanceof Entry.Data<Proposal<E>> data && !stored.includes(data.index())) {
                examine(data);
                if (holds.isAnyOpen()) {
                    return false;
                }
            }
            batch.next++;
            unappliedEntries--;
            unappliedBytes -= entry.countedBytes();
            appliedIndex = entry.index();
            if (entry.term() != appliedTerm) {
                appliedTerm = entry.term();
                listener.termReached(appliedTerm);
            }
            if (entry instanceof Entry.Data<Proposal<E>>(var index, var term, var proposal, var size)) {
                deliverData(index, term, proposal);
            }
        }
        return batch.next == batch.entries.size();
    }

    private void examine(Entry.Data<Proposal<E>> data) {
        var bytes = data.value().bytes();
        if (!OwnEntry.isIn(bytes)) {
            listener.delivering(data.index(), data.value());
        } else if (ownEntry == null) {
            ownEntry = listener.ownEntries()
                    .prepare(data.index(), data.term(), OwnEntry.decode(bytes).content());
            hold(ownEntry);
        }
    }

    private void deliverData(long index, long term, Proposal<E> proposal) {
        var proposer = listener.claim(proposal);
        if (stored.includes(index)) {
            if (proposer != null) {
                stored.requireCommitted(index - 1); // this entry was proposed after the node started
            }
            return;
        }
        stateIndex = index;
        var prepared = ownEntry;
        if (prepared == null) {
            appliedCount++;
            send(new RaftEvent.Committed<>(index, term, proposal.value(), proposer != null));
        } else {
            ownEntry = null;
            sent++;
            prepared.outcome().orThrow().run();
        }
        if (proposer instanceof Proposer.ByPromise(var promise)) {
            sent++;
            sentCompletions++;
            loop.signal(() -> promise.complete(new Outcome.Ok<>(index)));
        }
        listener.delivered(index);
    }

    private void send(RaftEvent<E> event) {
        sent++;
        events.accept(event);
    }

    /**
     * Sends the signal that ends the round.
     *
     * @param count the number of events in the round, not counting those that were sent ahead
     * @param isFull whether the round reached its limit, in which case the next one waits for the end of the turn
     */
    private void endRound(int count, boolean isFull) {
        isRoundEnding = true;
        loop.signal(() -> {
            isRoundEnding = false;
            sent = 0;
            sentCompletions = 0;
            setBacklogged(isFull && !items.isEmpty());
            if (count > 0) {
                rate.recordRound(count, roundStartNanos, loop.nowNanos(), isBacklogged);
            }
            if ((!isFull && refused.isEmpty()) || items.peekFirst() instanceof Item.Reads<E>) {
                drain();
            }
            if (!isRoundEnding && hasWaiting()) {
                listener.requestDrain();
            }
        });
    }

    private void setBacklogged(boolean value) {
        if (value != isBacklogged) {
            isBacklogged = value;
            census.addBackloggedGroups(value ? 1 : -1);
        }
    }
}
