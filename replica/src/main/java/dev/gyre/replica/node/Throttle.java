package dev.gyre.replica.node;

import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.session.SessionRequest;
import dev.gyre.replica.state.Entry;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Bounds the share of a group's time that rollbacks take, at the expense of the sessions that cause them.
 *
 * <p>A rollback stops the group for a time that grows with the state. Each one is therefore followed by a <em>pause</em> of
 * {@link #PAUSE_PER_OUTAGE} times its length. A single mistake holds back nobody. But if a command throws during the pause, the pause
 * grows, and for the rest of it the leader admits only the sessions that rank above that command's.
 *
 * <p>The <em>rank</em> of a session is the number of its requests that have succeeded, or {@link #HAS_THROWN}. So a session that keeps
 * throwing holds back only itself, and a client that keeps opening sessions also holds back other new ones. The required rank
 * doubles, so that few rollbacks can follow each other.
 *
 * <p>Nothing here is replicated. Every member keeps the ranks and the pause, so that they outlast a change of the leader.
 */
final class Throttle {
    /** Leaves rollbacks a fifth of the time. Clients lose about as much again, until they retry. */
    private static final int PAUSE_PER_OUTAGE = 4;

    /** A decision or a new leadership that takes longer has waited for a majority or an operator, which no client pays for. */
    private static final long MAX_COMMIT_NANOS = Duration.ofSeconds(1).toNanos();

    private static final int HAS_THROWN = -1;

    /** A session of this rank is never held back, because the mistakes of its peers would otherwise starve it. */
    private static final int ESTABLISHED = 16;

    /** If many established sessions fail one after the other, a corrected client must not wait for long. */
    private static final long MAX_EARLIER_PAUSES_NANOS = Duration.ofMinutes(1).toNanos();

    /** The time after a pause for which trials and the finding continue: enough for clients to retry, and for a scrape. */
    private static final long AFTERMATH_NANOS = Duration.ofSeconds(15).toNanos();

    private static final class Conduct {
        int rank;
        long thrown;

        /** The group's number of {@link #refusals} when a request has last succeeded. */
        long succeededAt;

        /** The number of the last command that has thrown, or 0. */
        long thrownSequence;
    }

    private final LongSupplier clock;

    /** Ordered from the least to the most recently used session. */
    private final LinkedHashMap<Long, Conduct> sessions = new LinkedHashMap<>();

    private long countedIndex;
    private long refusals;
    private int requiredRank = HAS_THROWN;
    private boolean isInOutage;
    private long outageStartNanos;
    private long replayedNanos;
    private long fencingToken;
    private long pauseEndNanos;
    private long findingEndNanos;
    private String lastCause = "";

    Throttle(LongSupplier clock) {
        this.clock = clock;
        pauseEndNanos = clock.getAsLong();
        findingEndNanos = pauseEndNanos;
    }

    private Conduct conductOf(long session) {
        var known = sessions.get(session);
        var conduct = known == null ? new Conduct() : known;
        sessions.putLast(session, conduct);
        return conduct;
    }

    private boolean isPausing() {
        return isInOutage || clock.getAsLong() - pauseEndNanos < 0;
    }

    /**
     * Takes note that the group has refused a command, and begins to roll back.
     *
     * @param cause what has happened, as a clause that every reader may see
     * @param haltedNanos the time at which the machine has halted
     */
    void refused(SessionRequest command, String cause, long haltedNanos) {
        replayedNanos = clock.getAsLong();
        long sinceNanos = replayedNanos - Math.min(replayedNanos - haltedNanos, MAX_COMMIT_NANOS);
        var conduct = conductOf(command.session());
        if (isInOutage) {
            // The replay has ended at this command. Neither the outage nor the pause counts a long wait for the
            // decision.
            outageStartNanos += sinceNanos - haltedNanos;
            pauseEndNanos += sinceNanos - haltedNanos;
        } else {
            outageStartNanos = sinceNanos;
        }
        if (isInOutage || sinceNanos - pauseEndNanos < 0) {
            requiredRank = Math.max(requiredRank, Math.clamp(2L * conduct.rank + 1, 0, ESTABLISHED));
        } else {
            requiredRank = HAS_THROWN;
            pauseEndNanos = sinceNanos;
        }
        isInOutage = true;
        refusals++;
        conduct.rank = HAS_THROWN;
        conduct.thrown++;
        conduct.thrownSequence = command.sequence();
        lastCause = "in session " + command.session() + ", " + cause;
    }

    /** Takes note of an entry that has been applied, and of the number of open sessions after it. */
    void applied(long index, Entry.Operation operation, Outcome<Wire> answer, int openSessions) {
        if (index <= countedIndex || !(answer instanceof Outcome.Ok<Wire>(var reply))) {
            return;
        }
        countedIndex = index;
        if (operation instanceof Entry.Turn(var requests) && reply instanceof Wire.TurnAnswers(var replies)) {
            for (int i = 0; i < requests.size(); i++) {
                var answers = replies.get(i).answers();
                if (!answers.isEmpty() && answers.getLast() instanceof Answer.Applied) {
                    succeeded(conductOf(requests.get(i).first().session()));
                }
            }
        } else if (operation instanceof Entry.Close close && reply instanceof Wire.Done) {
            sessions.remove(close.session());
        } else if (operation instanceof Entry.Refuse) {
            replayedNanos = clock.getAsLong();
        }
        while (sessions.size() > 2 * openSessions) { // the surplus stands for sessions that have expired
            sessions.pollFirstEntry();
        }
    }

    private void succeeded(Conduct conduct) {
        if (conduct.rank != HAS_THROWN || !isPausing()) {
            conduct.rank = Math.min(conduct.rank + 1, ESTABLISHED);
            conduct.succeededAt = refusals;
        }
    }

    /** Takes note of the fencing token in the state. A new one ends an outage, even if it has come with a snapshot. */
    void ledWith(long token) {
        if (token > fencingToken && isInOutage) {
            endOutage();
        }
        fencingToken = Math.max(fencingToken, token);
    }

    private void endOutage() {
        long now = clock.getAsLong();
        long outageNanos = replayedNanos - outageStartNanos + Math.min(now - replayedNanos, MAX_COMMIT_NANOS);
        long earnedNanos = PAUSE_PER_OUTAGE * outageNanos;
        long leftNanos = Math.min(pauseEndNanos - outageStartNanos, MAX_EARLIER_PAUSES_NANOS + 2 * earnedNanos);
        pauseEndNanos = now + leftNanos + earnedNanos;
        isInOutage = false;
        if (requiredRank > HAS_THROWN) {
            findingEndNanos = pauseEndNanos + AFTERMATH_NANOS;
        }
    }

    /**
     * Returns how many commands of a request may be proposed now. Those up to the one that has thrown always may, because their
     * answers are stored.
     */
    int admitted(Wire.Submit request) {
        int count = request.commands().size();
        if (requiredRank == HAS_THROWN || !isPausing()) {
            return count;
        }
        var conduct = sessions.getOrDefault(request.session(), new Conduct());
        if (conduct.rank >= requiredRank) {
            return count;
        }
        long known = conduct.thrownSequence - request.first() + 1;
        return request.isOrdered() || known == 1 ? Math.clamp(known, 0, count) : 0;
    }

    /** Returns whether a session may be sending the rest of a burst, because it has not succeeded since a recent refusal. */
    boolean needsTrial(long session) {
        return refusals > 0
                && clock.getAsLong() - pauseEndNanos < AFTERMATH_NANOS
                && sessions.getOrDefault(session, new Conduct()).succeededAt != refusals;
    }

    /** Returns the reason why a session has to wait. It does not quote another client's exception. */
    Problem refusal(long session) {
        return RaftProblem.COMMANDS_THROTTLED.problem((thrownBy(session) > 0
                        ? "commands of this session have thrown"
                        : "commands of other sessions keep throwing, and this one is new")
                + ", so it has to wait while the group makes up for its rollbacks");
    }

    /** Returns the number of a session's commands that this member has seen refused. */
    long thrownBy(long session) {
        var conduct = sessions.get(session);
        return conduct == null ? 0 : conduct.thrown;
    }

    /** Returns the finding for an operator, while sessions are held back and shortly afterwards. */
    Optional<Problem> problem() {
        return (isInOutage && requiredRank > HAS_THROWN) || clock.getAsLong() - findingEndNanos < 0
                ? Optional.of(RaftProblem.COMMANDS_THROTTLED.problem("commands keep throwing, and each costs a"
                        + " rollback, so their sessions are slowed down. The last time, " + lastCause
                        + ". Correct the client, which \"raft-admin sessions thrown\" shows, or let the machine refuse"
                        + " such commands with an RpcError"))
                : Optional.empty();
    }
}
