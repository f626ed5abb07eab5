package dev.gyre.raft;

import dev.gyre.core.Timer;
import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Write;
import dev.gyre.raft.storage.LogStorage;
import dev.gyre.raft.wire.Proposal;
import dev.gyre.raft.wire.RaftWire.Newcomer;
import dev.gyre.raft.wire.RaftWire.OfEntrance;
import dev.gyre.raft.wire.RaftWire.OfGroup;
import dev.gyre.raft.wire.RaftWire.OfLeader;
import dev.gyre.raft.wire.RaftWire.RaftAdmit;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeat;
import dev.gyre.raft.wire.RaftWire.RaftKnown;
import dev.gyre.raft.wire.RaftWire.RaftSeek;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * How a node comes into its group when its storage holds no log of it. Either the group begins, or the node has lost what it had: its votes, and entries that were committed on its word. In the
 * second case it must not take part as the member that it was, for a majority that counts it could elect a leader who lacks what is committed, or two leaders of one term.
 *
 * <p>So it is silent in the group, and asks the others ({@link RaftSeek}). As long as all that answer have no entries either, there is nothing to lose: when all have been heard, or after a while a
 * majority of the first voters, they found the group. Who has entries says so ({@link RaftKnown}), with those that it was founded with: of these, one that is still in the same life has promised
 * nothing, and founds the group too. Anybody else comes in as a new member: the {@link NewcomerAdmission} of the leader has it removed by a committed change, which no vote and no acknowledgement of it can
 * have decided, then added as a learner, and admits it ({@link RaftAdmit}) with the term that it led meanwhile. The node begins with an empty log, no membership, and its vote in that term given to
 * that leader: it never votes in a term in which it may have voted before.
 *
 * <p>What remains: when a majority of the first voters have lost their logs at the same time, and the others cannot be reached, they found the group anew.
 */
final class GroupBootstrapOrJoin<E> {
    private static final Logger log = LoggerFactory.getLogger(GroupBootstrapOrJoin.class);

    /** A first start without all nodes waits for so many election timeouts, as nodes of a cluster are not started at the same moment. */
    private static final int PATIENCE_TIMEOUTS = 10;

    private final GroupMultiplexer part;
    private final String group;
    private final Membership first;
    private final Function<Membership, LogStorage<Proposal<E>>> opener;
    private final Group<E> here;
    private final NewcomerAdmission doorkeeper;
    private final Duration askedEvery;
    private final long patienceNanos;
    private final Timer timer;
    /** Tells this life of the node from others: it may lose its storage more than once. */
    private final long life;

    /** The lives of nodes without entries, this one among them; once the group is founded here, of those with whom it was. */
    private final TreeMap<String, Long> newcomers = new TreeMap<>();
    /** Nodes that have entries. */
    private final TreeSet<String> members = new TreeSet<>();

    /** Leaders that have sent to this node while it was outside. */
    private final TreeSet<String> callers = new TreeSet<>();

    private Place place = Place.READING;
    private boolean wasAdmitted;
    private long begunNanos;

    private enum Place {
        /** It is not known yet whether there is a log. */
        READING,
        /** There is none, and it asks. */
        OUTSIDE,
        /** It takes part, or will as soon as its log is open. */
        INSIDE
    }

    /**
     * An entrance, where nothing happens yet.
     *
     * @param here is started when this node comes in
     * @param opener opens the log, with those who take part when there is none
     */
    GroupBootstrapOrJoin(
            GroupMultiplexer part,
            Group<E> here,
            Membership first,
            Function<Membership, LogStorage<Proposal<E>>> opener) {
        this.part = part;
        this.here = here;
        this.group = here.name();
        this.first = first;
        this.opener = opener;
        this.doorkeeper = new NewcomerAdmission(part, here, first);
        var timing = here.options.settings().timing();
        this.askedEvery = Duration.ofNanos(timing.electionTimeoutMinNanos());
        this.patienceNanos = timing.electionTimeoutMaxNanos() * PATIENCE_TIMEOUTS;
        this.timer = part.stoppedTimer(this::ask);
        this.life = part.node().random().nextLong();
    }

    /**
     * Comes in with the log that there is, or else asks.
     *
     * @param forget deletes a log that holds nothing
     */
    void begin(boolean hasLog, Runnable forget) {
        if (!hasLog) {
            seek();
            return;
        }
        var found = opener.apply(first);
        found.recovered().whenDone(outcome -> {
            var state = outcome.orThrow();
            if (isUnused(state)) {
                found.close().whenDone(closed -> {
                    forget.run();
                    seek();
                });
            } else {
                enter(found, state);
            }
        });
    }

    /** Whether a log was begun, and nothing was ever promised of it. */
    private static boolean isUnused(PersistedState<?> state) {
        return state.hardState().equals(HardState.INITIAL)
                && state.entries().isEmpty()
                && state.snapshot().last().index() == 0;
    }

    private void enter(LogStorage<Proposal<E>> opened, PersistedState<Proposal<E>> state) {
        place = Place.INSIDE;
        part.vital(() -> here.start(opened, state));
        timer.reset(askedEvery);
    }

    private void seek() {
        place = Place.OUTSIDE;
        begunNanos = part.node().nowNanos();
        newcomers.put(self(), life);
        timer.reset(Duration.ZERO); // the node may still be in the making, and then sends nothing
    }

    private boolean isOutside() {
        return place == Place.OUTSIDE;
    }

    private String self() {
        return part.node().nodeId();
    }

    private void ask() {
        if (isOutside()) {
            others().forEach(node -> part.node().network().send(node, new RaftSeek(group, life, false)));
            found();
        } else if (doorkeeper.isWanting()) {
            others().forEach(node -> part.node().network().send(node, new RaftSeek(group, life, true)));
        }
        if (!timer.isActive()) {
            timer.reset(isOutside() ? askedEvery : askedEvery.multipliedBy(PATIENCE_TIMEOUTS));
        }
    }

    /** Returns the nodes to ask: those of the host's settings, which may be out of date, and any that have called. */
    private List<String> others() {
        var others = new TreeSet<>(part.node().nodeIds());
        others.addAll(
                isOutside() || !here.isRunning()
                        ? callers
                        : here.gate().roster().members());
        others.remove(self());
        return List.copyOf(others);
    }

    /** Returns whether a message is meant for what this node was before it lost its log, and has to be dropped. */
    boolean intercepts(String src, OfGroup message) {
        if (isOutside() && message instanceof OfLeader) {
            callers.add(src);
        }
        return isOutside()
                || (wasAdmitted && message instanceof RaftHeartbeat beat && beat.commit() > doorkeeper.lastIndex());
    }

    /** Takes a message, and returns false if it is refused because its sender has no claim to be a member. */
    boolean received(String src, OfEntrance message) {
        if (!doorkeeper.isEligible(src) && !first.all().contains(src) && !callers.contains(src)) {
            return false;
        }
        switch (message) {
            case RaftSeek(var name, long from, boolean isInside) -> sought(src, from, isInside);
            case RaftKnown(var name, boolean hasEntries, var founders)
            when isOutside() -> known(src, hasEntries, founders);
            case RaftAdmit(var name, long to, long term) when isOutside() && to == life -> admitted(src, term);
            case RaftKnown late -> {}
            case RaftAdmit late -> {}
        }
        return true;
    }

    private void sought(String src, long from, boolean isInside) {
        if (isOutside() && !isInside) {
            members.remove(src);
            newcomers.put(src, from);
            found();
        }
        if (place != Place.INSIDE) {
            return;
        }
        if (isInside) {
            doorkeeper.promote(src);
            return;
        }
        var founders = new ArrayList<Newcomer>();
        newcomers.forEach((node, of) -> founders.add(new Newcomer(node, of)));
        part.node().network().send(src, new RaftKnown(group, wasAdmitted || doorkeeper.isOld(), founders));
        if (!Long.valueOf(from).equals(newcomers.get(src))) {
            doorkeeper.letIn(src, from, term -> part.node().network().send(src, new RaftAdmit(group, from, term)));
        }
    }

    private void known(String src, boolean hasEntries, List<Newcomer> founders) {
        if (founders.contains(new Newcomer(self(), life))) {
            founders.forEach(founder -> newcomers.put(founder.node(), founder.life()));
            join(first);
        } else if (hasEntries) {
            if (members.isEmpty()) {
                log.warn(
                        "{} {}: {} has a log, and this node has none: it asks to be taken in as a new member. That takes a majority of the others; as long as they are not there, start them",
                        self(),
                        group,
                        src);
            }
            newcomers.remove(src);
            members.add(src);
        } else {
            newcomers.put(src, 0L);
            found();
        }
    }

    /** Founds the group, if nobody is known to have entries, and enough nodes are known to have none. */
    private void found() {
        if (!isOutside() || !members.isEmpty()) {
            return;
        }
        boolean isLate = part.node().nowNanos() - begunNanos >= patienceNanos;
        if (newcomers.keySet().containsAll(first.all()) || (isLate && first.isQuorum(newcomers::containsKey))) {
            join(first);
        }
    }

    private void join(Membership founders) {
        place = Place.INSIDE;
        var opened = opener.apply(founders);
        opened.recovered().whenDone(outcome -> enter(opened, outcome.orThrow()));
    }

    /** Comes in as a new member: the leader of that term has its vote, and is told nothing of it. */
    private void admitted(String leader, long term) {
        log.info("{} {}: taken in as a new member by {}, which leads term {}", self(), group, leader, term);
        place = Place.INSIDE;
        newcomers.clear();
        wasAdmitted = true;
        var opened = opener.apply(Membership.NONE);
        var state = new HardState(term, leader);
        opened.recovered().whenDone(outcome -> {
            opened.write(new Write<>(0, Optional.of(state), Optional.empty(), Optional.empty(), 0, List.of()));
            opened.sync()
                    .whenDone(synced ->
                            enter(opened, new PersistedState<>(state, Snapshot.initial(Membership.NONE), List.of())));
        });
    }
}
