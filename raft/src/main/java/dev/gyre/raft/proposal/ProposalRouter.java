package dev.gyre.raft.proposal;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Problem;
import dev.gyre.core.ProblemCode;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.loop.LeaderHint;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.apply.Proposer;
import dev.gyre.raft.core.Answer;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.Notice;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.proposal.OpenProposals.Open;
import dev.gyre.raft.proposal.OpenProposals.Stage;
import dev.gyre.raft.shared.EventLoop;
import dev.gyre.raft.wire.Forwarded;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.RaftWire.RaftForward;
import dev.gyre.raft.wire.RaftWire.RaftForwardFailed;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The router that takes proposals to the leader, and determines the outcome of those made at this node. Each of them
 * ends in exactly one way: committed, failed for certain, or unknown.
 *
 * <p>Proposals are queued during a turn and flushed together: into the local log if this node is the leader, and to the
 * leader if it is known. Otherwise they wait for one. Each carries its origin and a ticket. A forwarded proposal is
 * resent to the same leader while there is no news of it, and {@link ForwardDeduplicator} discards the duplicates
 * there. It is never sent to another leader, so it can appear in the log only with the term for which it was sent.
 *
 * <p>The outcome comes from one of these sources:
 *
 * <ul>
 *   <li>the committed log, which either contains the proposal or reaches a later term without it;
 *   <li>the leader, which reports the proposals that it did not accept;
 *   <li>the local core, if the proposal was appended here;
 *   <li>a snapshot that may include the forwarded proposal. Its outcome is unknown, unless it appears in the entries
 *       that follow;
 *   <li>the timeout. The proposal has failed if it never left the queue, and otherwise its outcome is unknown.
 * </ul>
 *
 * @param <E> the type of the replicated values
 */
public final class ProposalRouter<E> {
    /** This many proposals may be open even while the leader is unresponsive. They reveal when it responds again. */
    private static final int PROBES_MAX = 64;

    /** The leader counts as unresponsive when the oldest proposal has waited for this part of its timeout. */
    private static final int UNRESPONSIVE_DIVISOR = 4;

    // The events of proposals have no problem code, so tests tell their reasons apart by these constants.
    public static final String NO_LEADER = "no leader was found";
    public static final String UNCONFIRMED = "not known to be committed";
    public static final String SUPERSEDED = "it was superseded by the log of a new leader";
    public static final String SKIPPED = "this node caught up from a snapshot, which may or may not include it";

    /** The receiver of the outcomes of proposals made at this node. */
    public interface Listener<E> {
        /** Reports an outcome that follows from the log. It is to be delivered after the entries committed so far. */
        void report(RaftEvent<E> outcome);

        /** Reports a proposal that was refused or abandoned. It is to be delivered ahead of the waiting entries. */
        void reportAhead(RaftEvent<E> outcome);

        /** Reports that a proposal with a promise was not committed, or that its outcome is unknown. */
        void reportAhead(Promise<Long> promise, RpcError error);

        /** Reports that a proposal made at {@code proposedNanos} is being applied. */
        void applied(long proposedNanos);

        /** Returns why an encoded value must not be proposed for now, if that is so. */
        default Optional<Problem> refusalOf(byte[] value) {
            return Optional.empty();
        }

        /** Returns why the leader's log cannot take entries of the given size, if that is so. */
        default Optional<Problem> refusalOfEntries(long bytes) {
            return Optional.empty();
        }
    }

    private final RaftOptions<E> options;
    private final EventLoop loop;
    private final AdmissionControl admission;
    private final BiConsumer<String, RaftWire.OfGroup> sender;
    private final Listener<E> listener;
    private final String self;
    private final long timeoutNanos;
    private final long incarnation;
    private final OpenProposals<E> open;
    private final ForwardDeduplicator<E> deduplicator;

    /** The proposals for the next flush. On a leader, they include those of other nodes. */
    private ArrayDeque<Proposal<E>> queue = new ArrayDeque<>();

    /** The oldest ticket that may be open at the current leader. Older ones say nothing about its responsiveness. */
    private long sinceLeaderTicket;

    /** The time of the next {@linkplain #takeSkipCheck check} for proposals that a snapshot has skipped. */
    private OptionalLong skipCheckNanos = OptionalLong.empty();

    private boolean isClosed;
    private long proposedCount;
    private long forwardedCount;

    /**
     * @param sender sends a message to the given node
     * @param storedTerm the term in the log when the node started
     */
    public ProposalRouter(
            RaftOptions<E> options,
            EventLoop loop,
            AdmissionControl admission,
            BiConsumer<String, RaftWire.OfGroup> sender,
            Listener<E> listener,
            long storedTerm) {
        this.options = options;
        this.loop = loop;
        this.admission = admission;
        this.sender = sender;
        this.listener = listener;
        this.self = loop.nodeId();
        this.timeoutNanos = options.proposals().timeout().toNanos();
        // Both numbers are far from those of earlier incarnations, and exact in any JSON library.
        this.incarnation = loop.random().nextLong(1L << 53);
        this.open = new OpenProposals<>(1 + (loop.random().nextLong(1L << 30) << 20));
        this.deduplicator = new ForwardDeduplicator<>(storedTerm);
    }

    /** Returns the size of the largest encoded value that a group with these options accepts. */
    public static int maxEntryBytes(RaftOptions<?> options) {
        return Math.min(options.codec().maxBytes(), options.settings().limits().maxEntryBytes());
    }

    /** Returns the number of this node's proposals that have no outcome yet. */
    public int openCount() {
        return open.count();
    }

    /** Returns the number of proposals that are waiting for {@link #flush}. */
    public int queuedCount() {
        return queue.size();
    }

    /** Returns the number of calls to {@link #propose} so far. */
    public long proposedCount() {
        return proposedCount;
    }

    /** Returns the number of proposals forwarded to a leader so far, not counting retries. */
    public long forwardedCount() {
        return forwardedCount;
    }

    // ---- proposing

    /** Queues a proposal, or reports that it has failed. */
    public void propose(E value, Proposer proposer) {
        proposedCount++;
        long now = loop.nowNanos();
        var refusal = refusal(now);
        if (refusal.isPresent()) {
            refuse(proposer, value, ErrorCode.TEMPORARILY_UNAVAILABLE, refusal.get());
            return;
        }
        var bytes = options.codec().encode(value);
        int max = maxEntryBytes(options);
        if (bytes.length > max) {
            refuse(proposer, value, ErrorCode.MALFORMED_REQUEST, tooLarge(bytes.length, max));
            return;
        }
        var obstacle = listener.refusalOf(bytes);
        if (obstacle.isPresent()) {
            refuse(proposer, value, ErrorCode.TEMPORARILY_UNAVAILABLE, obstacle.get());
            return;
        }
        // The proposer has to apply the same value as the nodes that decode it.
        var decoded = options.codec().afterJourney(value, bytes);
        queue.add(new Proposal<>(self, open.add(decoded, proposer, now + timeoutNanos), decoded, bytes));
    }

    private static Problem tooLarge(int bytes, int max) {
        return RaftProblem.ENTRY_TOO_LARGE.problem(
                "the entry is too large: it has " + bytes + " bytes, but the limit is " + max
                        + ". Split it, or store it elsewhere and propose a reference to it");
    }

    private Optional<Problem> refusal(long nowNanos) {
        if (isClosed) {
            return Optional.of(NodeProblem.NODE_STOPPING.problem(shuttingDown()));
        }
        if (open.count() >= options.proposals().waitingMax()) {
            return Optional.of(RaftProblem.GROUP_BUSY.problem(
                    open.count() + " proposals are already waiting, which is the limit; retry later"));
        }
        var refusal = open.count() < PROBES_MAX ? Optional.<Problem>empty() : unresponsiveLeader(nowNanos);
        return refusal.isPresent() ? refusal : admission.refusal();
    }

    /** Sheds load early. An overloaded group would otherwise spend all its time on proposals that time out anyway. */
    private Optional<Problem> unresponsiveLeader(long nowNanos) {
        sinceLeaderTicket = open.oldestFrom(sinceLeaderTicket);
        var oldest = open.find(sinceLeaderTicket);
        if (oldest == null || oldest.stage == Stage.WAITING) {
            return Optional.empty();
        }
        long age = nowNanos - (oldest.deadlineNanos - timeoutNanos);
        return age < timeoutNanos / UNRESPONSIVE_DIVISOR
                ? Optional.empty()
                : Optional.of(RaftProblem.GROUP_BUSY.problem(open.count() + " proposals are waiting, the oldest for "
                        + age / 1_000_000 + " ms; retry later"));
    }

    /** Refuses all further proposals, because the node is shutting down. */
    public void close() {
        isClosed = true;
    }

    /** Closes the router and reports every open proposal as failed or unknown. */
    public void abandonAll() {
        close();
        queue.removeIf(this::isLocal);
        open.closeIf(
                one -> true,
                one -> reportAhead(
                        one.proposer,
                        one.stage == Stage.WAITING
                                ? new RaftEvent.ProposalFailed<>(one.value, shuttingDown())
                                : new RaftEvent.ProposalUnknown<>(
                                        one.value, self + " shut down before it was known to be committed"),
                        NodeProblem.NODE_STOPPING));
    }

    private Problem deposed() {
        return RaftProblem.NOT_LEADER.problem(self + " is no longer the leader");
    }

    private String shuttingDown() {
        return self + " is shutting down; ask another node";
    }

    /** Fails the proposals that are waiting for {@link #flush}. */
    public void failQueued(Problem reason) {
        if (!queue.isEmpty()) {
            var failed = queue;
            queue = new ArrayDeque<>();
            refused(List.copyOf(failed), reason);
        }
    }

    private boolean isLocal(Proposal<E> proposal) {
        return proposal.origin().equals(self);
    }

    // ---- appending and forwarding

    /**
     * Appends or forwards the queued proposals. They stay queued if they are to be forwarded and no leader is known.
     *
     * @param append proposes a batch to the local core and returns its answer
     */
    public void flush(Notice.LeadershipChanged leadership, Function<List<Proposal<E>>, Answer> append) {
        if (queue.isEmpty()) {
            return;
        }
        if (leadership.role() == RoleName.LEADER) {
            var flushed = queue;
            queue = new ArrayDeque<>();
            append(flushed, append);
        } else if (!options.proposals().isForwarded()) {
            failQueued(leadership
                    .leader()
                    .map(leader -> RaftProblem.NOT_LEADER.problem(LeaderHint.of(leader)))
                    .orElse(RaftProblem.NO_LEADER.problem("no leader is known")));
        } else if (leadership.leader().isPresent()) {
            forward(leadership.leader().get(), leadership.term());
        }
    }

    private void append(ArrayDeque<Proposal<E>> proposals, Function<List<Proposal<E>>, Answer> append) {
        while (!proposals.isEmpty()) {
            var batch = takeBatch(proposals);
            long bytes = 0;
            for (var proposal : batch) {
                bytes += Entry.OVERHEAD_BYTES + proposal.bytes().length;
            }
            var refusal = listener.refusalOfEntries(bytes);
            if (refusal.isPresent()) {
                refused(batch, refusal.get());
                continue;
            }
            switch (append.apply(batch)) {
                case Answer.Accepted(long term, long first, long last) -> appended(batch, term, first);
                case Answer.Overloaded(var reason) -> refused(batch, RaftProblem.GROUP_BUSY.problem(reason));
                case Answer.Refused(var reason) -> refused(batch, RaftProblem.ENTRY_TOO_LARGE.problem(reason));
                case Answer.NotLeader(var leader) ->
                    refused(batch, RaftProblem.NOT_LEADER.problem("leadership was lost"));
                case Answer.Started() ->
                    throw new IllegalStateException("the core answered a proposal as if it were a membership change");
            }
        }
    }

    /** Removes as many proposals as fit into one message, and at least one. */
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

    private void appended(List<Proposal<E>> batch, long term, long firstIndex) {
        long index = firstIndex;
        for (var proposal : batch) {
            var local = isLocal(proposal) ? open.find(proposal.ticket()) : null;
            if (local != null) {
                local.stage = Stage.APPENDED;
                local.term = term;
                local.index = index;
            }
            index++;
        }
    }

    private void refused(List<Proposal<E>> batch, Problem reason) {
        for (var proposal : batch) {
            if (isLocal(proposal)) {
                fail(proposal.ticket(), reason);
            } else {
                sendFailure(proposal.origin(), List.of(proposal.ticket()), reason);
            }
        }
    }

    private void forward(String leader, long term) {
        var outgoing = new ArrayDeque<Proposal<E>>(queue.size());
        for (var proposal : queue) {
            var waiting = open.find(proposal.ticket());
            if (waiting != null) {
                waiting.stage = Stage.FORWARDED;
                waiting.term = term;
                waiting.sentNanos = loop.nowNanos();
                outgoing.add(proposal);
            }
        }
        queue.clear();
        forwardedCount += outgoing.size();
        send(leader, term, outgoing);
    }

    /** Resends the oldest proposals that were forwarded to the current leader more than an election timeout ago. */
    public void resend(Notice.LeadershipChanged leadership, long nowNanos) {
        if (open.count() == 0) {
            return;
        }
        long sentBefore = nowNanos - options.settings().timing().electionTimeoutMinNanos();
        var overdue = new ArrayDeque<Proposal<E>>();
        open.resend(
                sentBefore,
                leadership.term(),
                nowNanos,
                (value, ticket) -> overdue.add(
                        new Proposal<>(self, ticket, value, options.codec().encode(value))));
        leadership.leader().ifPresent(leader -> send(leader, leadership.term(), overdue));
    }

    private void send(String leader, long term, ArrayDeque<Proposal<E>> proposals) {
        while (!proposals.isEmpty()) {
            var batch = Forwarded.of(takeBatch(proposals), options.codec());
            sender.accept(leader, new RaftForward(options.group(), term, incarnation, batch));
        }
    }

    // ---- messages from other nodes

    /**
     * Handles proposals from a node that believes this one to be the leader. If this node may have accepted them in an
     * earlier term or incarnation and cannot tell, it does not answer.
     *
     * @throws RpcError if the proposals cannot be decoded; nothing has changed in that case
     */
    public void receiveForward(String from, RaftForward forward, Notice.LeadershipChanged leadership) {
        var proposals = decode(from, forward);
        boolean leads = leadership.role() == RoleName.LEADER && leadership.term() == forward.term();
        if (leads) {
            var fresh = deduplicator.fresh(from, forward.life(), proposals);
            var refusal = admission.memoryRefusal();
            if (refusal.isPresent()) {
                sendFailure(from, ticketsOf(fresh), refusal.get());
            } else {
                queue.addAll(fresh);
            }
        } else if (deduplicator.neverLed(forward.term(), leadership.term())) {
            sendFailure(
                    from,
                    ticketsOf(proposals),
                    RaftProblem.NOT_LEADER.problem(self + " is not the leader of term " + forward.term()));
        } else if (deduplicator.hasLed(forward.term())) {
            var late = deduplicator.fresh(from, forward.life(), proposals);
            sendFailure(from, ticketsOf(late), deposed());
        }
    }

    private List<Proposal<E>> decode(String from, RaftForward forward) {
        try {
            return forward.proposals().read(from, options.codec());
        } catch (IllegalArgumentException e) {
            throw new RpcError(ErrorCode.MALFORMED_REQUEST, "malformed proposals from " + from + ": " + e.getMessage());
        }
    }

    private static <E> List<Long> ticketsOf(List<Proposal<E>> proposals) {
        return proposals.stream().map(Proposal::ticket).toList();
    }

    private void sendFailure(String origin, List<Long> tickets, Problem reason) {
        sender.accept(origin, new RaftForwardFailed(options.group(), tickets, reason.text(), reason.code()));
    }

    /** Rejects the queued proposals of other nodes, which rely on them being appended in the named term or never. */
    private void rejectForwarded() {
        queue.removeIf(proposal -> {
            boolean isForwarded = !isLocal(proposal);
            if (isForwarded) {
                sendFailure(proposal.origin(), List.of(proposal.ticket()), deposed());
            }
            return isForwarded;
        });
    }

    /** Fails the forwarded proposals that their receiver has rejected. */
    public void receiveFailure(RaftForwardFailed failure) {
        for (long ticket : failure.tickets()) {
            var local = open.find(ticket);
            if (local != null && local.stage == Stage.FORWARDED) {
                fail(ticket, failure.toProblem());
            }
        }
    }

    // ---- outcomes

    /** Closes a committed proposal that is being applied, and returns its proposer if it was open at this node. */
    public @Nullable Proposer claim(Proposal<E> proposal) {
        var closed = isLocal(proposal) ? open.close(proposal.ticket()) : null;
        if (closed != null) {
            listener.applied(closed.deadlineNanos - timeoutNanos);
        }
        return closed == null ? null : closed.proposer;
    }

    /**
     * Records that delivery has reached an entry of {@code term}. Terms never decrease along a log, so a proposal that
     * was forwarded in an earlier term and has not appeared yet never will.
     */
    public void termReached(long term) {
        open.closeIf(
                one -> one.stage == Stage.FORWARDED && one.term < term,
                closed -> report(
                        closed.proposer,
                        closed.mayBeInSnapshot
                                ? new RaftEvent.ProposalUnknown<>(closed.value, SKIPPED)
                                : new RaftEvent.ProposalFailed<>(closed.value, SUPERSEDED)));
    }

    /** Records that a snapshot has replaced the entries up to one of {@code term}. */
    public void snapshotReached(long term) {
        open.forEach(one -> one.mayBeInSnapshot |= one.stage == Stage.FORWARDED && one.term <= term);
        termReached(term);
        if (skipCheckNanos.isEmpty() && open.anyMatch(one -> one.mayBeInSnapshot)) {
            // The delay lets the proposals that were on their way to the leader be committed first.
            skipCheckNanos = OptionalLong.of(
                    loop.nowNanos() + options.settings().timing().electionTimeoutMinNanos());
        }
    }

    /**
     * Returns whether proposals that a snapshot may include are overdue, at most once for each snapshot. The caller then
     * has to catch up with the leader, and call {@link #abandonSkipped}.
     */
    public boolean takeSkipCheck(long nowNanos) {
        if (skipCheckNanos.isEmpty() || nowNanos - skipCheckNanos.getAsLong() < 0) {
            return false;
        }
        skipCheckNanos = OptionalLong.empty();
        return open.anyMatch(one -> one.mayBeInSnapshot);
    }

    /**
     * Reports the proposals that a snapshot may include as unknown. If it does include one, there will be no news of it:
     * its entry is never delivered, and the leader ignores it as a duplicate when it is resent.
     */
    public void abandonSkipped() {
        open.closeIf(
                one -> one.mayBeInSnapshot,
                skipped -> reportAhead(
                        skipped.proposer,
                        new RaftEvent.ProposalUnknown<>(skipped.value, SKIPPED),
                        RaftProblem.CATCHING_UP));
    }

    /** Handles a notice of the core. */
    public void noticed(Notice notice) {
        switch (notice) {
            case Notice.LeadershipChanged(var role, long term, var leader) -> {
                sinceLeaderTicket = open.nextTicket();
                rejectForwarded();
                if (role == RoleName.LEADER) {
                    deduplicator.lead(term);
                }
            }
            case Notice.ProposalsLost(long term, long first, long last) ->
                closeAppended(term, first, last, value -> new RaftEvent.ProposalFailed<>(value, SUPERSEDED));
            case Notice.ProposalsUnknown(long term, long first, long last) ->
                closeAppended(term, first, last, value -> new RaftEvent.ProposalUnknown<>(value, SKIPPED));
            default -> {}
        }
    }

    private void closeAppended(long term, long first, long last, Function<E, RaftEvent<E>> outcome) {
        open.closeIf(
                one -> one.stage == Stage.APPENDED && one.term == term && one.index >= first && one.index <= last,
                closed -> report(closed.proposer, outcome.apply(closed.value)));
    }

    private void fail(long ticket, Problem reason) {
        var closed = open.close(ticket);
        if (closed != null) {
            refuse(closed.proposer, closed.value, ErrorCode.TEMPORARILY_UNAVAILABLE, reason);
        }
    }

    /** Reports an outcome that follows from the log. A promise need not wait for the entries before it. */
    private void report(Proposer proposer, RaftEvent<E> outcome) {
        if (proposer instanceof Proposer.ByEvents) {
            listener.report(outcome);
        } else {
            reportAhead(proposer, outcome, RaftProblem.NOT_LEADER);
        }
    }

    private void refuse(Proposer proposer, E value, ErrorCode code, Problem reason) {
        if (proposer instanceof Proposer.ByPromise(var promise)) {
            listener.reportAhead(promise, new RpcError(code, reason));
        } else {
            listener.reportAhead(new RaftEvent.ProposalFailed<>(value, reason.text()));
        }
    }

    /** @param cause the cause if the proposal has failed for certain */
    private void reportAhead(Proposer proposer, RaftEvent<E> outcome, ProblemCode cause) {
        if (!(proposer instanceof Proposer.ByPromise(var promise))) {
            listener.reportAhead(outcome);
        } else if (outcome instanceof RaftEvent.ProposalFailed<E> failed) {
            refuse(proposer, failed.entry(), ErrorCode.TEMPORARILY_UNAVAILABLE, cause.problem(failed.reason()));
        } else if (outcome instanceof RaftEvent.ProposalUnknown<E> unknown) {
            listener.reportAhead(promise, new RpcError(ErrorCode.TIMEOUT, unknown.reason()));
        }
    }

    /** Abandons the proposals whose deadline has passed. */
    public void expire(long nowNanos, RoleName role) {
        var oldest = open.oldest();
        boolean wasAnyQueued = false;
        while (oldest != null && oldest.deadlineNanos - nowNanos <= 0) {
            open.close(open.oldestTicket());
            var cause = role == RoleName.LEADER ? RaftProblem.GROUP_BUSY : RaftProblem.NO_LEADER;
            reportAhead(oldest.proposer, timedOut(oldest, role), cause);
            wasAnyQueued |= oldest.stage == Stage.WAITING;
            oldest = open.oldest();
        }
        if (wasAnyQueued) {
            queue.removeIf(proposal -> isLocal(proposal) && open.find(proposal.ticket()) == null);
        }
    }

    private RaftEvent<E> timedOut(Open<E> one, RoleName role) {
        var reason = role == RoleName.LEADER ? "the leader was too busy to append it" : NO_LEADER;
        long millis = options.proposals().timeout().toMillis();
        return one.stage == Stage.WAITING
                ? new RaftEvent.ProposalFailed<>(one.value, reason + " within " + millis + " ms")
                : new RaftEvent.ProposalUnknown<>(one.value, UNCONFIRMED + " within " + millis + " ms");
    }
}
