package dev.gyre.raft;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.InvariantViolation;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.Timer;
import dev.gyre.raft.storage.Journal;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.RaftWire.Beat;
import dev.gyre.raft.wire.RaftWire.RaftBeats;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeat;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeatAck;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of a node that all its Raft groups share: their messages and timers come here, and never to the service around.
 *
 * <p><b>Turns.</b> A host hands a node what waits for it, and then fires its timers. So a timer of no delay marks the end of a turn: what groups have
 * gathered until then goes together, proposals in one append, writes in one sync, heartbeats of all groups to a node in one message.
 *
 * <p>Its signals are actions: of timers, and what a group wants to do after the signals that it has sent.
 */
final class GroupMultiplexer implements Service<RaftWire, Runnable> {
    private static final Logger log = LoggerFactory.getLogger(GroupMultiplexer.class);

    /** Events of a group before it waits for them to be taken: enough that a round's end costs nothing beside its entries. */
    private static final int ROUND_MAX = 1 << 12;

    /** Of all groups together: half of what a node lets wait, since one message or timer can bring a round to each of them. */
    private static final int ROUNDS_MAX = 1 << 15;

    /** Fewer groups are quicker with logs of their own: each batch is written once. */
    private static final int JOURNALED_FROM = 8;

    /** The journal keeps a MiB for each group, up to this many: a start reads all of it. */
    private static final int RETAINED_MIB_MAX = 1 << 10;

    /** Messages for a group that this node does not have are logged once per group, for this many groups. */
    private static final int UNKNOWN_GROUPS_MAX = 100;

    private final TreeSet<String> unknownGroups = new TreeSet<>();
    private final NodeContext<RaftWire, Runnable> node;
    private final long startNanos;
    private final Timer turnEnd;
    private final Map<String, Group<?>> groups = new TreeMap<>();
    /** The same, for the look-up that each message needs. */
    private final Map<String, Group<?>> byName = new LinkedHashMap<>();

    private final Map<String, GroupBootstrapOrJoin<?>> entrances = new TreeMap<>();
    private final ArrayDeque<Group<?>> waiting = new ArrayDeque<>();
    private final Map<String, List<Beat>> beats = new LinkedHashMap<>();
    private int groupsBehind;
    private int busyGroups;
    private final LogMemoryBudget logMemory;
    private final PerTurnAppendSendLimiter outbox;
    private final FolderSyncCoalescingStorage files;
    private final int journaledFrom;
    private @Nullable Journal journal;
    private final LeaderBalancer balance;
    private final LogScrubScheduler inspections;
    private final PeerLiveness liveness;
    private final FirstElectionScheduler firstCampaigns = new FirstElectionScheduler();

    GroupMultiplexer(NodeContext<RaftWire, Runnable> node) {
        this(node, JOURNALED_FROM);
    }

    /** @param journaledFrom with so many groups there is one sync for all */
    GroupMultiplexer(NodeContext<RaftWire, Runnable> node, int journaledFrom) {
        this.node = node;
        this.startNanos = node.nowNanos();
        this.journaledFrom = journaledFrom;
        logMemory = new LogMemoryBudget(node.memoryBytes());
        outbox = new PerTurnAppendSendLimiter(node.network());
        balance = new LeaderBalancer(this, groups.values());
        inspections = new LogScrubScheduler(this);
        liveness = new PeerLiveness(this);
        files = new FolderSyncCoalescingStorage(node::storage, this::isShared, this::startTurn);
        turnEnd = stoppedTimer(this::endTurn);
        node.beforeEnd(isHearing -> {
            var left = NodeShutdownHandover.of(this, groups.values(), isHearing);
            left.whenDone(done -> Optional.ofNullable(journal).ifPresent(Journal::writeThrough));
            return left;
        });
    }

    NodeContext<RaftWire, Runnable> node() {
        return node;
    }

    /** Returns when this node started. */
    long startNanos() {
        return startNanos;
    }

    int groupCount() {
        return groups.size();
    }

    /** The files of a group. */
    Storage files(String group) {
        var shared = journal;
        if (shared == null) {
            shared = new Journal(files, this::hasManyGroups, this::startTurn, node.random()::nextLong);
            shared.damages().forEach(damage -> log.warn("{}: DAMAGE on the disk: {}", node.nodeId(), damage));
            journal = shared;
        }
        return shared.of(group);
    }

    /** Whether there are so many groups that what they write goes through a {@link Journal}, and idle ones {@linkplain Quiescence sleep}. */
    boolean hasManyGroups() {
        return groups.size() >= journaledFrom;
    }

    /** Returns whether many groups have {@linkplain ProposalFlushGate proposals in flight} from this node. */
    boolean hasManyBusyGroups() {
        return busyGroups >= journaledFrom;
    }

    void addBusyGroups(int change) {
        busyGroups += change;
    }

    LeaderBalancer balancer() {
        return balance;
    }

    PeerLiveness liveness() {
        return liveness;
    }

    LogMemoryBudget logMemory() {
        return logMemory;
    }

    /** @throws IllegalArgumentException if a group has this name */
    void requireFree(String name) {
        if (groups.containsKey(name)) {
            throw new IllegalArgumentException("there is a group \"" + name + "\" already: name this one otherwise");
        }
    }

    void add(Group<?> group) {
        groups.put(group.name(), group);
        byName.put(group.name(), group);
        balance.added();
        if (journal != null) {
            journal.retain(Math.min(logMemory.turnoverBytes(), Math.min(groups.size(), RETAINED_MIB_MAX) * (1L << 20)));
        }
        inspections.add(group);
    }

    List<String> names() {
        return List.copyOf(groups.keySet());
    }

    Group<?> group(String name) {
        var group = byName.get(name);
        if (group == null) {
            throw new IllegalArgumentException("there is no group \"" + name + "\", but there are " + groups.keySet());
        }
        return group;
    }

    void add(String group, GroupBootstrapOrJoin<?> entrance) {
        entrances.put(group, entrance);
    }

    /** How many events a group may send before it waits for them to be taken. */
    int roundMax() {
        return Math.clamp(ROUNDS_MAX / Math.max(1, groups.size()), 1, ROUND_MAX);
    }

    /** How many groups have more to hand on than a round holds: they share the time that rounds may take. */
    int groupsBehind() {
        return groupsBehind;
    }

    /** One more group has, or one less. */
    void fellBehind(int change) {
        groupsBehind += change;
    }

    /** How long a group that begins now waits before it campaigns, beside the usual time. */
    long firstWaitNanos(String group, List<String> voters) {
        return groups.size() < LeaderBalancer.GROUPS_MIN
                ? 0
                : firstCampaigns.waitNanos(group, node.nodeId(), voters, node.nowNanos());
    }

    FirstElectionScheduler firstCampaigns() {
        return firstCampaigns;
    }

    /** Whether heartbeats of several groups may share messages. */
    boolean isShared() {
        return groups.size() > 1;
    }

    @Override
    public void step(Event<RaftWire, Runnable> event, Network<RaftWire> network) {
        try {
            if (event instanceof Event.Signal<RaftWire, Runnable>(var action)) {
                action.run();
            } else if (event instanceof Event.Received<RaftWire, Runnable>(var message)) {
                if (!received(message.src(), message.payload())
                        && message.body().msgId().isPresent()) {
                    network.reply(
                            message,
                            ErrorCode.PERMISSION_DENIED,
                            message.src() + " is not a member of this Raft group");
                }
            } else {
                groups.values().forEach(group -> group.departure.handOver());
            }
        } catch (Exception e) {
            throw fatalIfUnforeseen(e);
        }
    }

    /** Does something of which no half may remain undone: an exception that nobody foresaw ends the node. */
    void vital(Runnable action) {
        try {
            action.run();
        } catch (Exception e) {
            throw fatalIfUnforeseen(e);
        }
    }

    private RuntimeException fatalIfUnforeseen(Exception e) {
        boolean isForeseen = e instanceof RpcError || e instanceof StorageException || e instanceof InvariantViolation;
        return isForeseen
                ? (RuntimeException) e
                : new InvariantViolation("Raft at " + node.nodeId() + " failed: " + e, e);
    }

    /** What was sent, if it can be read; nothing has changed if it cannot. */
    static <T> T readable(String src, Supplier<T> message) {
        try {
            return message.get();
        } catch (IllegalArgumentException e) {
            throw new RpcError(ErrorCode.MALFORMED_REQUEST, "from " + src + ": " + e.getMessage());
        }
    }

    /** Takes a message, and returns false if it is refused because its sender is not a member. */
    private boolean received(String src, RaftWire wire) {
        if (hasManyGroups()) {
            liveness.heard(src);
        }
        return switch (wire) {
            case RaftWire.OfGroup message -> received(src, message);
            case RaftWire.OfEntrance message -> {
                var entrance = entrances.get(message.group());
                yield entrance == null ? node.peers().isMember(src) : entrance.received(src, message);
            }
            case RaftBeats(var all, var life, var slow) -> {
                boolean isMember = node.peers().isMember(src);
                if (isMember) {
                    liveness.announced(src, life == null ? 0 : life, slow != null);
                    balance.heard(src);
                }
                // Each group checks the sender itself, as it may be a leader that the group does not know yet.
                all.forEach(beat -> received(src, beat));
                yield isMember;
            }
        };
    }

    private void received(String src, Beat beat) {
        var group = byName.get(beat.group());
        if (group == null
                || !group.isRunning()
                || !group.gate().roster().members().contains(src)) {
            received(src, ofGroup(beat));
        } else {
            group.quiescence.received(src, beat, () -> received(src, ofGroup(beat)));
        }
    }

    private boolean received(String src, RaftWire.OfGroup message) {
        var entrance = entrances.get(message.group());
        if (entrance != null && entrance.intercepts(src, message)) {
            return true;
        }
        var group = byName.get(message.group());
        if (group != null) {
            return group.received(src, message);
        }
        boolean isMember = node.peers().isMember(src);
        if (isMember && unknownGroups.size() < UNKNOWN_GROUPS_MAX && unknownGroups.add(message.group())) {
            log.warn(
                    "{}: dropping messages of {} for the group {}: this node has {}",
                    node.nodeId(),
                    src,
                    message.group(),
                    groups.keySet());
        }
        return isMember;
    }

    private static RaftWire.OfGroup ofGroup(Beat beat) {
        return beat.commit() == null
                ? new RaftHeartbeatAck(beat.group(), beat.term(), beat.round())
                : new RaftHeartbeat(beat.group(), beat.term(), beat.commit(), beat.round(), beat.id(), null);
    }

    // ---- sending

    void send(String dest, RaftWire.OfGroup message) {
        switch (message) {
            case RaftWire.RaftAppend append ->
                send(dest, append, append.entries().sizeBytes());
            case RaftWire.RaftForward forward ->
                send(dest, forward, forward.proposals().sizeBytes());
            case RaftHeartbeat(var group, long term, long commit, long round, var id, var roster)
            when isShared() && (roster == null || hasManyGroups()) ->
                gather(dest, new Beat(group, term, commit, round, id, quietMark(group)));
            case RaftHeartbeatAck(var group, long term, long round)
            when isShared() -> gather(dest, new Beat(group, term, null, round, null, quietMark(group)));
            default -> node.network().send(dest, message);
        }
    }

    private void send(String dest, RaftWire.OfGroup entries, long bytes) {
        if (outbox.send(dest, entries, bytes)) {
            startTurn();
        }
    }

    private @Nullable Boolean quietMark(String group) {
        return group(group).quiescence.marksBeats() ? true : null;
    }

    private void gather(String dest, Beat beat) {
        beats.computeIfAbsent(dest, absent -> new ArrayList<>()).add(beat);
        startTurn();
    }

    // ---- turns

    /** A timer that does not run yet. */
    Timer stoppedTimer(Runnable action) {
        var timer = node.timers().after(Duration.ZERO, action);
        timer.cancel();
        return timer;
    }

    /** Runs an action after the signals that were sent before. */
    void signal(Runnable action) {
        node.signals().send(action);
    }

    /** Has a group's turn ended when the messages that wait were taken; the group asks for it once a turn. */
    void atTurnEnd(Group<?> group) {
        waiting.add(group);
        startTurn();
    }

    private void startTurn() {
        if (!turnEnd.isActive()) {
            turnEnd.reset();
        }
    }

    private void endTurn() {
        while (!waiting.isEmpty()) {
            waiting.removeFirst().endTurn();
        }
        if (journal != null) {
            journal.endTurn();
        }
        files.endTurn();
        logMemory.relieve(node::nowNanos);
        if (!beats.isEmpty()) {
            beats.forEach((dest, gathered) -> node.network().send(dest, liveness.message(gathered)));
            beats.clear();
        }
        if (outbox.nextTurn()) {
            startTurn();
        }
    }
}
