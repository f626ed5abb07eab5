package dev.gyre.raft;

import dev.gyre.core.EventSender;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.wire.Proposal;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Hands the service around what there is for it, in order: committed entries, events, reads. What it is given are signals, which it takes one after
 * the other, before the node does anything else. So a round has a bound, by its {@link ApplyRate}, and behind a full one the node sees to its messages and timers before the next.
 */
final class ApplyAndEventQueue<E> {
    private final EventSender<RaftEvent<E>> events;
    private final GroupMultiplexer part;
    private final Supplier<ProposalRouter<E>> proposals;
    private final Runnable goOn;
    private final Function<Snapshot, Promise<Runnable>> loader;
    private final GroupCounters counters;
    private final ApplyRate pace;
    private final ArrayDeque<Item<E>> items = new ArrayDeque<>();
    private final ArrayDeque<RaftEvent<E>> first = new ArrayDeque<>();
    private final ArrayDeque<RaftEvent<E>> refused = new ArrayDeque<>();
    /** Events of this round that the service around may not have taken yet. */
    private int sent;

    private boolean isRoundEnding;
    /** More waited than the last round could hold. */
    private boolean isBehind;

    private long roundBegunNanos;
    private long index;
    private long lastTerm;
    private long unapplied;
    private long unappliedBytes;

    /** What it works in. */
    record World(GroupMultiplexer part, GroupCounters counters, ApplyRate pace) {}

    private sealed interface Item<E> {
        /** Entries to apply, and which of them is next. */
        final class Entries<E> implements Item<E> {
            private final List<Entry<Proposal<E>>> entries;
            private final long committedNanos;
            private int next;

            Entries(List<Entry<Proposal<E>>> entries, long committedNanos) {
                this.entries = entries;
                this.committedNanos = committedNanos;
            }
        }

        /** Something else to tell. */
        record Told<E>(RaftEvent<E> event) implements Item<E> {}

        /** The state is to be replaced; entries go on behind this one. It is read when all before it was handed on: until then nobody has use for the memory. */
        final class Restored<E> implements Item<E> {
            private final Snapshot snapshot;
            private boolean isBegun;
            private @Nullable Runnable loaded;

            Restored(Snapshot snapshot) {
                this.snapshot = snapshot;
            }
        }

        /** A snapshot is wanted, of the state as it then is. */
        record Wanted<E>() implements Item<E> {}

        /** Reads that may be served when all before them was taken, unless their time is over by then. */
        record Read<E>(List<Promise<Long>> promises, long index) implements Item<E> {}
    }

    /**
     * @param proposals of this node: they are told how far the log was handed on. Asked for when there is a log
     * @param goOn sees to it that {@link #pump} is called in a turn to come
     * @param loader reads a state; what comes of it hands it on
     */
    ApplyAndEventQueue(
            EventSender<RaftEvent<E>> events,
            World world,
            Supplier<ProposalRouter<E>> proposals,
            Runnable goOn,
            Function<Snapshot, Promise<Runnable>> loader) {
        this.events = events;
        this.part = world.part();
        this.proposals = proposals;
        this.goOn = goOn;
        this.loader = loader;
        this.counters = world.counters();
        this.pace = world.pace();
    }

    /** Whether all that there was to tell was taken. */
    boolean isEmpty() {
        return !isAnyWaiting() && !isRoundEnding;
    }

    private boolean isAnyWaiting() {
        return !items.isEmpty() || !first.isEmpty() || !refused.isEmpty();
    }

    /** The last entry that was handed on. */
    long index() {
        return index;
    }

    void entries(List<Entry<Proposal<E>>> committed) {
        if (!committed.isEmpty()) {
            items.add(new Item.Entries<>(committed, part.node().nowNanos()));
            unapplied += committed.size();
            for (var entry : committed) {
                unappliedBytes += entry.countedBytes();
            }
        }
    }

    /** Committed entries that were not handed on yet. */
    long unapplied() {
        return unapplied;
    }

    long unappliedBytes() {
        return unappliedBytes;
    }

    /** How long the oldest of them has waited. */
    long lagNanos() {
        for (var item : items) {
            if (item instanceof Item.Entries<E> oldest) {
                return part.node().nowNanos() - oldest.committedNanos;
            }
        }
        return 0;
    }

    /** How long it will take until they are applied, as far as one can tell. */
    long expectedNanos() {
        // How long it takes to read a state is not known before it was read.
        return items.peekFirst() instanceof Item.Restored<E> ? Long.MAX_VALUE : pace.expectedNanos(unapplied);
    }

    void tell(RaftEvent<E> event) {
        items.add(new Item.Told<>(event));
    }

    /**
     * Tells it before all that waits. For a proposal that was refused, since whoever has asked is to know at once; and for one that was given up: it may be among the committed entries that wait, and is
     * then not {@code here} any more, so this has to come first.
     */
    void tellFirst(RaftEvent<E> event) {
        (event instanceof RaftEvent.ProposalFailed ? refused : first).add(event);
    }

    void restore(Snapshot snapshot) {
        items.add(new Item.Restored<>(snapshot));
    }

    /** The snapshots whose states were not handed on yet. */
    List<Snapshot> restoring() {
        List<Snapshot> snapshots = new ArrayList<>();
        for (var item : items) {
            if (item instanceof Item.Restored<E> restored) {
                snapshots.add(restored.snapshot);
            }
        }
        return snapshots;
    }

    void wantSnapshot() {
        items.add(new Item.Wanted<>());
    }

    void read(List<Promise<Long>> promises, long readIndex) {
        items.add(new Item.Read<>(promises, readIndex));
    }

    /**
     * Hands on what a step has brought: at once, or at the end of the turn if the service is slow. A round behind each message would let the backlog grow in the host's inbox, where nobody sees it and
     * refusals wait behind it.
     */
    void pumpBehindStep() {
        if (!pace.isSlow()) {
            pump();
        } else if (isAnyWaiting()) {
            goOn.run();
        }
    }

    /** Hands on what can be. */
    void pump() {
        if (isRoundEnding) {
            return;
        }
        int max = part.roundMax();
        while (sent < max && !first.isEmpty()) {
            send(first.removeFirst());
        }
        while (sent < max && !refused.isEmpty()) {
            send(refused.removeFirst());
        }
        int refusals = sent;
        if (first.isEmpty()) {
            // Entries keep a share of each round, or a node that refuses as it is behind would never catch up.
            int room = Math.max(max - refusals, Math.ceilDiv(max, 2));
            max = refusals + Math.min(room, pace.roundMax(part.groupsBehind()));
        }
        while (!isRoundEnding && sent < max && !items.isEmpty() && !isLoading(items.getFirst())) {
            if (items.getFirst() instanceof Item.Read<E>(var promises, var readIndex)) {
                if (sent == 0) {
                    // Before it is served: whoever reads may ask for something that leads here again.
                    items.removeFirst();
                    serve(promises, readIndex);
                    continue;
                }
                break;
            }
            if (sent == refusals) {
                part.signal(() -> roundBegunNanos = part.node().nowNanos());
            }
            if (hand(items.getFirst(), max)) {
                items.removeFirst();
            }
        }
        if (sent > 0 && !isRoundEnding) {
            endRound(sent - refusals, sent >= max);
        }
    }

    private static void serve(List<Promise<Long>> promises, long readIndex) {
        for (var promise : promises) {
            if (!promise.isDone()) {
                promise.complete(new Outcome.Ok<>(readIndex));
            }
        }
    }

    /** Whether this is a state that is being read: all behind it has to wait. */
    private boolean isLoading(Item<E> item) {
        if (!(item instanceof Item.Restored<E> restored)) {
            return false;
        }
        if (!restored.isBegun) {
            restored.isBegun = true;
            loader.apply(restored.snapshot).whenDone(loaded -> {
                restored.loaded = loaded.orThrow();
                goOn.run();
            });
        }
        return restored.loaded == null;
    }

    /** Whether all of it was handed on. */
    private boolean hand(Item<E> item, int max) {
        switch (item) {
            case Item.Entries<E> list -> {
                return hand(list, max);
            }
            case Item.Told<E>(var event) -> send(event);
            case Item.Restored<E> restored -> {
                index = restored.snapshot.last().index();
                lastTerm = restored.snapshot.last().term();
                proposals.get().skippedTo(lastTerm);
                counters.snapshotsRestored++;
                sent++;
                Objects.requireNonNull(restored.loaded).run();
            }
            case Item.Wanted<E>() -> send(new RaftEvent.SnapshotRequested<>(index));
            case Item.Read<E> later -> {
                return false;
            }
        }
        return true;
    }

    private boolean hand(Item.Entries<E> list, int max) {
        while (list.next < list.entries.size() && sent < max) {
            var entry = list.entries.get(list.next++);
            unapplied--;
            unappliedBytes -= entry.countedBytes();
            index = entry.index();
            if (entry.term() != lastTerm) {
                lastTerm = entry.term();
                proposals.get().passedTerm(lastTerm);
            }
            if (entry instanceof Entry.Data<Proposal<E>>(var at, var term, var proposal, var size)) {
                counters.applied++;
                send(new RaftEvent.Committed<>(
                        at, term, proposal.value(), proposals.get().isOwn(proposal)));
            }
        }
        return list.next == list.entries.size();
    }

    private void send(RaftEvent<E> event) {
        sent++;
        events.send(event);
    }

    /**
     * Signals are taken in order: when this one comes, all before it were taken.
     *
     * @param count of what waited in order
     * @param isFull whether there may be more than a round holds: then the node sees to all else before the next one
     */
    private void endRound(int count, boolean isFull) {
        isRoundEnding = true;
        part.signal(() -> {
            isRoundEnding = false;
            sent = 0;
            setBehind(isFull && !items.isEmpty());
            if (count > 0) {
                pace.taken(count, roundBegunNanos, part.node().nowNanos(), isBehind);
            }
            if ((!isFull && refused.isEmpty()) || items.peekFirst() instanceof Item.Read<E>) {
                pump();
            }
            if (!isRoundEnding && isAnyWaiting()) {
                goOn.run();
            }
        });
    }

    private void setBehind(boolean now) {
        if (now != isBehind) {
            isBehind = now;
            part.fellBehind(now ? 1 : -1);
        }
    }
}
