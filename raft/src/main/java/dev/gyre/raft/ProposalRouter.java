package dev.gyre.raft;

import dev.gyre.core.NodeContext;
import dev.gyre.raft.OpenProposals.Open;
import dev.gyre.raft.OpenProposals.Stage;
import dev.gyre.raft.core.Answer;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.wire.Forwarded;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Proposals on their way to the leader, and what became of those of this node. Each ends in one way: committed, failed for certain, or unknown.
 *
 * <p>They are gathered during a turn of the node and go together: into the own log if this node leads, to the leader if it is known, or they wait for
 * one. A proposal is handed on again while its leader is silent about it, and taken once. What happens to it then is known from the log, where it comes with its name, or
 * the first entry of the next leader without it; from the leader, which tells what it did not take; or from the own core, if it was appended here. Where
 * none of them tells anything in time, its fate is unknown.
 */
final class ProposalRouter<E> {
    /** So many may always wait: they show when answers come again. */
    private static final int FEW = 64;

    /** When the oldest has waited for this part of its time, no more than a few are taken. */
    private static final int WAITS_A_TIMEOUT = 4;

    private static final String OTHERS_PREVAILED = "another leader's log prevailed";
    private static final String SNAPSHOT_CAME = "a snapshot came in place of the log";

    private final RaftOptions<E> options;
    private final GroupMultiplexer part;
    private final Consumer<RaftEvent<E>> events;
    private final Consumer<RaftEvent<E>> givenUp;
    private final GroupCounters counters;
    private final String self;
    private final long life;
    private final OpenProposals<E> open;
    private final ForwardedProposalDeduplicator<E> here;
    private ArrayDeque<Proposal<E>> queue = new ArrayDeque<>();
    /** The oldest that may have been sent to the present leader and be open: what an earlier one got tells nothing of it. */
    private long sinceLeaderTicket;

    private boolean isClosed;

    /**
     * @param givenUp is told of those that were refused, and of those that this node waits for no longer, which may be committed all the same: before what else there is to tell
     * @param storedTerm that this node starts from
     */
    ProposalRouter(
            RaftOptions<E> options,
            GroupMultiplexer part,
            Consumer<RaftEvent<E>> events,
            Consumer<RaftEvent<E>> givenUp,
            GroupCounters counters,
            long storedTerm) {
        this.givenUp = givenUp;
        this.options = options;
        this.part = part;
        this.events = events;
        this.counters = counters;
        NodeContext<?, ?> node = part.node();
        this.self = node.nodeId();
        // Both far from those of an earlier life of this node, and exact in any JSON library.
        this.life = node.random().nextLong(1L << 53);
        this.open = new OpenProposals<>(1 + (node.random().nextLong(1L << 30) << 20));
        this.here = new ForwardedProposalDeduplicator<>(storedTerm);
    }

    int openCount() {
        return open.count();
    }

    int queuedCount() {
        return queue.size();
    }

    /** Takes one, if it may; its fate is told later. */
    void propose(E value, ApplyLagAdmissionControl admission) {
        counters.proposals++;
        long now = part.node().nowNanos();
        var refusal = refusal(admission, now);
        if (refusal.isPresent()) {
            givenUp.accept(new RaftEvent.ProposalFailed<>(value, refusal.get()));
            return;
        }
        var bytes = options.codec().encode(value);
        int max = options.maxEntryBytes();
        if (bytes.length > max) {
            givenUp.accept(new RaftEvent.ProposalFailed<>(value, MessageSizeLimit.tooLarge(bytes.length, max)));
            return;
        }
        long deadline = now + options.proposals().timeout().toNanos();
        var same = options.codec().afterJourney(value, bytes);
        queue.add(new Proposal<>(self, open.add(same, deadline), same, bytes));
    }

    private Optional<String> refusal(ApplyLagAdmissionControl admission, long nowNanos) {
        if (isClosed) {
            return Optional.of(self + " ends: ask another node");
        }
        if (open.count() >= options.proposals().waitingMax()) {
            return Optional.of(open.count() + " proposals wait already");
        }
        var refusal = open.count() < FEW ? Optional.<String>empty() : noAnswers(nowNanos);
        return refusal.isPresent() ? refusal : admission.refusal();
    }

    /** What nobody will answer in time costs those who still could be answered: a node that is given more than it can take in would at last do nothing else. */
    private Optional<String> noAnswers(long nowNanos) {
        sinceLeaderTicket = open.oldestFrom(sinceLeaderTicket);
        var oldest = open.find(sinceLeaderTicket);
        if (oldest == null || oldest.stage == Stage.WAITING) {
            return Optional.empty();
        }
        long timeout = options.proposals().timeout().toNanos();
        long age = nowNanos - (oldest.deadlineNanos - timeout);
        return age < timeout / WAITS_A_TIMEOUT
                ? Optional.empty()
                : Optional.of(open.count() + " proposals wait, the oldest for " + age / 1_000_000 + " ms");
    }

    /** Takes no more, since this node ends. Returns whether nothing is open. */
    boolean hasClosed() {
        isClosed = true;
        return open.count() == 0;
    }

    /** Tells of all that are open, since nothing more will be known here. */
    void giveUpAll() {
        isClosed = true;
        queue.removeIf(proposal -> proposal.origin().equals(self));
        open.closeIf(
                one -> true,
                one -> givenUp.accept(
                        one.stage == Stage.WAITING
                                ? new RaftEvent.ProposalFailed<>(one.value, self + " ends: ask another node")
                                : new RaftEvent.ProposalUnknown<>(
                                        one.value, self + " has ended before it was known to be committed")));
    }

    /** Fails the proposals that are still waiting for a leader. */
    void failWaiting(String reason) {
        if (!queue.isEmpty()) {
            failQueued(reason);
        }
    }

    // ---- on their way

    /**
     * Hands on what was gathered.
     *
     * @param append proposes to the own core
     */
    void flush(Notice.LeadershipChanged leadership, Function<List<Proposal<E>>, Answer> append) {
        if (queue.isEmpty()) {
            return;
        }
        boolean isForwarded = options.proposals().isForwarded();
        if (leadership.role() == RoleName.LEADER) {
            var taken = queue;
            queue = new ArrayDeque<>();
            append(taken, append);
        } else if (!isForwarded) {
            failQueued(leadership.leader().map(leader -> leader + " leads").orElse("no leader is known"));
        } else if (leadership.leader().isPresent()) {
            forward(leadership.leader().get(), leadership.term());
        }
    }

    private void append(ArrayDeque<Proposal<E>> taken, Function<List<Proposal<E>>, Answer> append) {
        while (!taken.isEmpty()) {
            var batch = takeBatch(taken);
            switch (append.apply(batch)) {
                case Answer.Accepted(long term, long first, long last) -> appended(batch, term, first);
                case Answer.Overloaded(var reason) -> refused(batch, reason);
                case Answer.Refused(var reason) -> refused(batch, reason);
                case Answer.NotLeader(var leader) -> refused(batch, "leadership was lost");
                case Answer.Started() -> throw new IllegalStateException("a proposal was answered as a change");
            }
        }
    }

    /** As many as the settings have in one message, or one that is larger. */
    private List<Proposal<E>> takeBatch(ArrayDeque<Proposal<E>> from) {
        var limits = options.settings().limits();
        long room = Math.min(limits.maxBatchBytes(), limits.maxUncommittedBytes());
        List<Proposal<E>> batch = new ArrayList<>(from.size());
        while (!from.isEmpty()) {
            room -= Entry.OVERHEAD_BYTES + from.getFirst().bytes().length;
            if (room < 0 && !batch.isEmpty()) {
                break;
            }
            batch.add(from.removeFirst());
        }
        return batch;
    }

    private void appended(List<Proposal<E>> batch, long term, long first) {
        long index = first;
        for (var proposal : batch) {
            var mine = proposal.origin().equals(self) ? open.find(proposal.ticket()) : null;
            if (mine != null) {
                mine.stage = Stage.APPENDED;
                mine.term = term;
                mine.index = index;
            }
            index++;
        }
    }

    private void refused(List<Proposal<E>> batch, String reason) {
        for (var proposal : batch) {
            if (proposal.origin().equals(self)) {
                fail(proposal.ticket(), reason);
            } else {
                tellFailed(proposal.origin(), List.of(proposal.ticket()), reason);
            }
        }
    }

    private void failQueued(String reason) {
        var failed = queue;
        queue = new ArrayDeque<>();
        refused(List.copyOf(failed), reason);
    }

    private void forward(String leader, long term) {
        var mine = new ArrayDeque<Proposal<E>>(queue.size());
        for (var proposal : queue) {
            var waiting = open.find(proposal.ticket());
            if (waiting != null) {
                waiting.stage = Stage.FORWARDED;
                waiting.term = term;
                waiting.sentNanos = part.node().nowNanos();
                mine.add(proposal);
            }
        }
        queue.clear();
        counters.forwarded += mine.size();
        send(leader, term, mine);
    }

    /** Hands the oldest on again that the leader should have by now: a message may be lost, and of copies it takes one. */
    void repeat(Notice.LeadershipChanged leadership, long nowNanos) {
        if (open.count() == 0) {
            return;
        }
        long since = nowNanos - options.settings().timing().electionTimeoutMinNanos();
        var late = new ArrayDeque<Proposal<E>>();
        open.sendAgain(since, leadership.term(), nowNanos, (value, ticket) -> late.add(again(value, ticket)));
        leadership.leader().ifPresent(leader -> send(leader, leadership.term(), late));
    }

    private Proposal<E> again(E value, long ticket) {
        return new Proposal<>(self, ticket, value, options.codec().encode(value));
    }

    private void send(String leader, long term, ArrayDeque<Proposal<E>> mine) {
        while (!mine.isEmpty()) {
            var batch = Forwarded.of(takeBatch(mine), options.codec());
            part.send(leader, new RaftWire.RaftForward(options.group(), term, life, batch));
        }
    }

    // ---- from other nodes

    /** Another node means this one to lead, and hands on proposals of its own. */
    void forwarded(
            String from,
            RaftWire.RaftForward forward,
            Notice.LeadershipChanged leadership,
            ApplyLagAdmissionControl admission) {
        List<Proposal<E>> proposals =
                GroupMultiplexer.readable(from, () -> forward.proposals().read(from, options.codec()));
        boolean leads = leadership.role() == RoleName.LEADER && leadership.term() == forward.term();
        if (leads) {
            var fresh = here.fresh(from, forward.life(), proposals);
            var refusal = admission.fullLogs();
            if (refusal.isPresent()) {
                tellFailed(from, ticketsOf(fresh), refusal.get());
            } else {
                queue.addAll(fresh);
            }
        } else if (here.neverLed(forward.term(), leadership.term())) {
            tellFailed(from, ticketsOf(proposals), self + " does not lead term " + forward.term());
        } else if (here.hasLed(forward.term())) {
            var late = here.fresh(from, forward.life(), proposals);
            tellFailed(from, ticketsOf(late), self + " does not lead any more");
        }
    }

    private static <E> List<Long> ticketsOf(List<Proposal<E>> proposals) {
        return proposals.stream().map(Proposal::ticket).toList();
    }

    private void tellFailed(String origin, List<Long> tickets, String reason) {
        part.send(origin, new RaftWire.RaftForwardFailed(options.group(), tickets, reason));
    }

    /** What was taken as the leader of a term that is over: it may be appended in that term alone, since its sender goes by that. */
    private void returnForwarded() {
        queue.removeIf(proposal -> {
            boolean isForwarded = !proposal.origin().equals(self);
            if (isForwarded) {
                tellFailed(proposal.origin(), List.of(proposal.ticket()), self + " does not lead any more");
            }
            return isForwarded;
        });
    }

    /** The node that these were handed to has not taken them. */
    void forwardFailed(RaftWire.RaftForwardFailed failed) {
        for (long ticket : failed.tickets()) {
            var mine = open.find(ticket);
            if (mine != null && mine.stage == Stage.FORWARDED) {
                fail(ticket, failed.reason());
            }
        }
    }

    // ---- fates

    /** Whether a committed proposal is one of those that are open here; it is closed with that. */
    boolean isOwn(Proposal<E> proposal) {
        var closed = proposal.origin().equals(self) ? open.close(proposal.ticket()) : null;
        if (closed != null && counters.meters.isExported) {
            long proposedNanos =
                    closed.deadlineNanos - options.proposals().timeout().toNanos();
            counters.meters.proposalNanos.accept(part.node().nowNanos() - proposedNanos);
        }
        return closed != null;
    }

    /**
     * An entry of this term was handed on, and so all before it. Terms never fall along a log: what was sent to the leader of an earlier one, and has not come by now, never will.
     */
    void passedTerm(long term) {
        open.closeIf(
                one -> one.stage == Stage.FORWARDED && one.term < term,
                closed -> events.accept(
                        closed.mayBeInSnapshot
                                ? new RaftEvent.ProposalUnknown<>(closed.value, SNAPSHOT_CAME)
                                : new RaftEvent.ProposalFailed<>(closed.value, OTHERS_PREVAILED)));
    }

    /** A snapshot came in place of all up to an entry of this term. */
    void skippedTo(long term) {
        open.forEach(one -> one.mayBeInSnapshot |= one.stage == Stage.FORWARDED && one.term <= term);
        passedTerm(term);
    }

    void noticed(Notice notice) {
        switch (notice) {
            case Notice.LeadershipChanged(var role, long term, var leader) -> {
                sinceLeaderTicket = open.nextTicket();
                returnForwarded();
                if (role == RoleName.LEADER) {
                    here.lead(term);
                }
            }
            case Notice.ProposalsLost(long term, long first, long last) ->
                close(term, first, last, value -> new RaftEvent.ProposalFailed<>(value, OTHERS_PREVAILED));
            case Notice.ProposalsUnknown(long term, long first, long last) ->
                close(term, first, last, value -> new RaftEvent.ProposalUnknown<>(value, SNAPSHOT_CAME));
            default -> {}
        }
    }

    private void close(long term, long first, long last, Function<E, RaftEvent<E>> event) {
        open.closeIf(
                one -> one.stage == Stage.APPENDED && one.term == term && one.index >= first && one.index <= last,
                closed -> events.accept(event.apply(closed.value)));
    }

    private void fail(long ticket, String reason) {
        var closed = open.close(ticket);
        if (closed != null) {
            givenUp.accept(new RaftEvent.ProposalFailed<>(closed.value, reason));
        }
    }

    /** Gives up those whose time is over. */
    void expire(long nowNanos, RoleName role) {
        var oldest = open.oldest();
        boolean isAnyQueued = false;
        while (oldest != null && oldest.deadlineNanos - nowNanos <= 0) {
            open.close(open.oldestTicket());
            givenUp.accept(late(oldest, role));
            isAnyQueued |= oldest.stage == Stage.WAITING;
            oldest = open.oldest();
        }
        if (isAnyQueued) {
            queue.removeIf(proposal -> proposal.origin().equals(self) && open.find(proposal.ticket()) == null);
        }
    }

    private RaftEvent<E> late(Open<E> one, RoleName role) {
        var reason = role == RoleName.LEADER ? "the leader was too busy to append it" : "no leader was found";
        long millis = options.proposals().timeout().toMillis();
        return one.stage == Stage.WAITING
                ? new RaftEvent.ProposalFailed<>(one.value, reason + " within " + millis + " ms")
                : new RaftEvent.ProposalUnknown<>(one.value, "not known to be committed within " + millis + " ms");
    }
}
