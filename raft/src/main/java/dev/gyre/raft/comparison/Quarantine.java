package dev.gyre.raft.comparison;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.admin.Peers;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.engine.Checksum;
import dev.gyre.raft.engine.Engine;
import dev.gyre.raft.engine.SnapshotCopy;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.group.ResultFindings;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * Keeps a member that has diverged from serving, and repairs it. The member keeps voting and replicating meanwhile.
 *
 * <p>While no majority has decided, the member is <em>in doubt</em>, and still applies entries. Once a majority agrees against it, it
 * <em>halts</em>, and replaces its state with that of one of them. It does so once in a process: if it diverges again, the cause is
 * its program. Both conditions are stored, so that a restart does not end them.
 *
 * <p>A member whose replay has changed halts too, and may copy the state of any member that has applied that entry as before.
 */
final class Quarantine {
    private static final Logger log = SafeLogger.of(Quarantine.class);

    /** The first part of a large state takes as long as a snapshot. */
    private static final Duration FETCH_TIMEOUT = Duration.ofMinutes(1);

    private static final String REMEDY =
            ". Give all members the same deterministic program and settings, and restart this node";

    private final NodeContext<?, Runnable> node;
    private final RaftService<?> raft;
    private final ResultFindings results;
    private final Engine engine;
    private final Peers peers;
    private final ComparedMember member;

    /** The members from which a halted state may be repaired. */
    private List<String> sources = List.of();

    /** The checksum of the entry at which a replay has halted, as its clients have had it, by its index. */
    private final NavigableMap<Long, Checksum> givenReplies = new TreeMap<>();

    private long index;
    private boolean isHalted;
    private boolean isRepairing;
    private boolean wasRepaired;
    private int rounds;

    Quarantine(NodeContext<?, Runnable> node, RaftService<?> raft, Engine engine, Peers peers, ComparedMember member) {
        this.node = node;
        this.raft = raft;
        this.engine = engine;
        this.peers = peers;
        this.member = member;
        results = raft.internals().results();
    }

    /** Returns whether the state is known to be wrong. */
    boolean isHalted() {
        return isHalted;
    }

    boolean isInDoubt() {
        return !isHalted && engine.objection().isPresent();
    }

    /** Continues the doubt with which an earlier process has ended, and returns whether there is one. */
    boolean resumeStored() {
        var stored = results.stoppedBy().filter(results.policy()::stopsAt);
        if (stored.isPresent()) {
            index = raft.internals().recoveredIndex();
            engine.doubt(stored);
        }
        return stored.isPresent();
    }

    /** Stops serving, because some members differ at an index, and no majority has decided. */
    void doubt(Collection<String> dissenters, long at) {
        if (engine.objection().isEmpty()) {
            var problem = RaftProblem.STATE_DIVERGED.problem(node.nodeId() + " does not serve, because it differs from "
                    + dissenters + " at index " + at
                    + ", and no majority agrees with either. Start any member that is down. If that"
                    + " decides nothing, make the machine deterministic, start the best member with --accept-findings state-diverged,"
                    + " and replace the others");
            log.error("{}: {}", node.nodeId(), problem);
            engine.doubt(Optional.of(problem));
            stop(problem, at);
        }
    }

    /** Serves again, because a majority agrees with this member. */
    void acquit() {
        if (isInDoubt()) {
            results.reportResumed(
                    finding(node.nodeId() + " has differed from another member, but a majority agrees with it"));
            engine.doubt(Optional.empty());
        }
    }

    /** Halts the state, because it has to be replaced with that of a majority. */
    void convict(List<String> majority, long at) {
        var problem = RaftProblem.STATE_DIVERGED.problem(node.nodeId() + " does not serve, because " + majority
                + " agree against it at index " + at
                + (wasRepaired ? ", although it has been repaired before" + REMEDY : ". It is fetching their state"));
        sources = wasRepaired ? List.of() : majority;
        isHalted = true;
        engine.halt(problem);
        engine.replies().clear();
        stop(problem, at);
    }

    /** Takes note that the engine has halted the state because its replies to an entry differ from the given ones. */
    void repliesChanged(long at, Checksum given) {
        givenReplies.put(at, given);
        isHalted = true;
        member.stoppedServing();
    }

    NavigableMap<Long, Checksum> givenReplies() {
        return givenReplies;
    }

    private void stop(Problem problem, long at) {
        index = Math.max(index, at);
        results.reportStop(problem, index);
        member.stoppedServing();
    }

    /** Returns the finding that stays when members have differed, although this one serves. */
    static Problem finding(String text) {
        return RaftProblem.STATE_DIVERGED.problem(
                text + ". The machine is not deterministic, or the members run different programs or"
                        + " settings, so some replies may have been wrong. Correct that, and run \"raft-admin acknowledge state-diverged\"");
    }

    /** Hands over the leadership, or begins the repair. It is called repeatedly while this member does not serve. */
    void tend(Witnesses.Census census) {
        var objection = engine.objection();
        if (objection.isEmpty() || isRepairing) {
            return;
        }
        if (objection.get().is(RaftProblem.STATE_DIVERGED)
                && results.stoppedBy().isEmpty()) {
            results.reportStop(objection.get(), index); // an acknowledgement does not make the state right
        }
        var serving = census.serving();
        if (raft.status().core().leadership().role() == RoleName.LEADER) {
            var unused = next(serving).map(raft::transferLeadership); // if it fails, the next round tries another
        } else if (isHalted) {
            next(serving.stream()
                            .filter(other -> sources.contains(other) || hasGivenReplies(other, census))
                            .filter(census::compares)
                            .toList())
                    .ifPresent(this::repairFrom);
        }
    }

    private boolean hasGivenReplies(String other, Witnesses.Census census) {
        if (wasRepaired || givenReplies.isEmpty()) {
            return false;
        }
        var given = givenReplies.firstEntry();
        var theirs = census.checksumsOf(other).get(given.getKey()); // a snapshot may have replaced it
        return census.reachedBy(other) >= given.getKey() && (theirs == null || !theirs.contradicts(given.getValue()));
    }

    private Optional<String> next(List<String> candidates) {
        return candidates.isEmpty()
                ? Optional.empty()
                : Optional.of(candidates.get(Math.floorMod(rounds++, candidates.size())));
    }

    private void repairFrom(String source) {
        isRepairing = true;
        // An entry without effect makes the copy newer than this member's own snapshot, which it has to replace.
        var fetched = Promises.andThen(
                member.proposeNothing(),
                done -> engine.fetch((id, offset) -> peers.readSnapshot(source, id, offset, FETCH_TIMEOUT)));
        fetched.whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok<SnapshotCopy>(var copy)) {
                if (!member.tryReplace(resumed -> install(copy, source, resumed))) {
                    copy.discard();
                    isRepairing = false;
                }
            } else {
                log.warn("{}: the state of {} cannot be fetched now: {}", node.nodeId(), source, outcome);
                isRepairing = false;
            }
        });
    }

    private void install(SnapshotCopy copy, String source, Runnable resumed) {
        wasRepaired = true;
        engine.repair(copy, resumed).whenDone(durable -> {
            isHalted = false;
            isRepairing = false;
            var problem = finding(node.nodeId() + " has diverged, and has been repaired with the state of " + source);
            log.warn(
                    "{}: {}",
                    node.nodeId(),
                    givenReplies.isEmpty() ? problem : "it has copied the state of " + source + ", and serves again");
            givenReplies.clear();
            results.reportResumed(problem);
        });
    }
}
