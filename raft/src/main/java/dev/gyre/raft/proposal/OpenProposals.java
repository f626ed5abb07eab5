package dev.gyre.raft.proposal;

import dev.gyre.raft.apply.Proposer;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The proposals of this node that have no outcome yet, indexed by ticket. Tickets are consecutive and proposals mostly
 * finish in order, so a ring buffer that starts at the oldest open ticket gives constant-time access without garbage.
 */
final class OpenProposals<E> {
    private static final int INITIAL_CAPACITY = 64;

    /** Most open proposals are delayed rather than lost, and a slow leader must not receive all of them again. */
    private static final int RESEND_MAX = 64;

    /** The progress of a proposal. */
    enum Stage {
        /** It is queued at this node, and no other node knows of it. */
        WAITING,
        /** It has been sent to a leader. */
        FORWARDED,
        /** This node has appended it to its log as the leader. */
        APPENDED
    }

    /** A proposal without an outcome. */
    static final class Open<E> {
        final E value;
        final Proposer proposer;
        final long deadlineNanos;
        Stage stage = Stage.WAITING;
        /**
         * The term for which it was forwarded or in which it was appended. It can be in the log only with this term.
         */
        long term;

        /** The time at which it was last forwarded. */
        long sentNanos;

        /** Its index in the log, if it was appended. */
        long index;

        /** Whether a snapshot has replaced entries that may have included it. */
        boolean mayBeInSnapshot;

        Open(E value, Proposer proposer, long deadlineNanos) {
            this.value = value;
            this.proposer = proposer;
            this.deadlineNanos = deadlineNanos;
        }
    }

    // The array holds only what add() puts there.
    @SuppressWarnings("unchecked")
    private @Nullable Open<E>[] ring = (Open<E>[]) new Open<?>[INITIAL_CAPACITY];
    /** The ticket of the oldest open proposal, or {@link #next} if there is none. */
    private long first;

    private long next;

    private int count;

    OpenProposals(long firstTicket) {
        first = firstTicket;
        next = firstTicket;
    }

    int count() {
        return count;
    }

    /** Adds a proposal and returns its ticket. */
    long add(E value, Proposer proposer, long deadlineNanos) {
        if (next - first == ring.length) {
            grow();
        }
        ring[slot(next)] = new Open<>(value, proposer, deadlineNanos);
        count++;
        return next++;
    }

    /** Returns the proposal with the given ticket, or null if it is not open. */
    @Nullable Open<E> find(long ticket) {
        return ticket >= first && ticket < next ? ring[slot(ticket)] : null;
    }

    /** Removes and returns the proposal with the given ticket, or returns null if it is not open. */
    @Nullable Open<E> close(long ticket) {
        var open = find(ticket);
        if (open != null) {
            ring[slot(ticket)] = null;
            count--;
            while (first < next && ring[slot(first)] == null) {
                first++;
            }
        }
        return open;
    }

    /** Removes the proposals that match {@code test} and passes them to {@code closed}, oldest first. */
    void closeIf(Predicate<Open<E>> test, Consumer<Open<E>> closed) {
        for (long ticket = first; ticket < next; ticket++) {
            var open = find(ticket);
            if (open != null && test.test(open)) {
                close(ticket);
                closed.accept(open);
            }
        }
    }

    /** Returns whether any open proposal matches {@code test}. */
    boolean anyMatch(Predicate<Open<E>> test) {
        for (long ticket = first; ticket < next; ticket++) {
            var open = find(ticket);
            if (open != null && test.test(open)) {
                return true;
            }
        }
        return false;
    }

    /** Passes all open proposals to {@code action}, oldest first. */
    void forEach(Consumer<Open<E>> action) {
        for (long ticket = first; ticket < next; ticket++) {
            var open = find(ticket);
            if (open != null) {
                action.accept(open);
            }
        }
    }

    /**
     * Passes to {@code sender} those of the oldest proposals that were forwarded for {@code term} before the given
     * time.
     */
    void resend(long sentBeforeNanos, long term, long nowNanos, ObjLongConsumer<E> sender) {
        for (long ticket = first; ticket < Math.min(next, first + RESEND_MAX); ticket++) {
            var open = find(ticket);
            if (open != null
                    && open.stage == Stage.FORWARDED
                    && open.term == term
                    && open.sentNanos - sentBeforeNanos < 0) {
                open.sentNanos = nowNanos;
                sender.accept(open.value, ticket);
            }
        }
    }

    /** Returns the oldest open proposal, or null if there is none. */
    @Nullable Open<E> oldest() {
        return find(first);
    }

    /** Returns the ticket that the next proposal will get. */
    long nextTicket() {
        return next;
    }

    /** Returns the first open ticket that is at least {@code ticket}, or {@link #nextTicket} if there is none. */
    long oldestFrom(long ticket) {
        long from = Math.max(first, ticket);
        while (from < next && find(from) == null) {
            from++;
        }
        return from;
    }

    /** Returns the ticket of the oldest open proposal, or {@link #nextTicket} if there is none. */
    long oldestTicket() {
        return first;
    }

    private int slot(long ticket) {
        return (int) ticket & (ring.length - 1);
    }

    // The new array holds only the elements of the old one.
    @SuppressWarnings("unchecked")
    private void grow() {
        var wider = (@Nullable Open<E>[]) new Open<?>[ring.length * 2];
        for (long ticket = first; ticket < next; ticket++) {
            wider[(int) ticket & (wider.length - 1)] = ring[slot(ticket)];
        }
        ring = wider;
    }
}
