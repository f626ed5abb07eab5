package dev.gyre.raft;

import dev.gyre.core.Timer;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.wire.RaftWire.Beat;
import dev.gyre.raft.wire.RaftWire.RaftBeats;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeMap;

/**
 * Tells once for all groups of a node whether another node lives, so that heartbeats do not grow with the number of groups.
 *
 * <ul>
 *   <li>Idle groups {@linkplain Quiescence sleep}. They are woken if a node that they rely on falls silent or restarts.
 *   <li>With hundreds of groups awake, leaders send heartbeats less often, and their node announces that. Followers wait longer then, but only while they hear that node.
 * </ul>
 *
 * In both cases a pulse, which is a message of heartbeats without any, goes to the other nodes at the usual rate. So a node that dies is replaced as soon as with one group.
 */
final class PeerLiveness {
    /** Heartbeats of so many groups take a few percent of a processor. */
    private static final int GROUPS_AT_FULL_RATE = 100;

    /** Heartbeats also find lost appends, which must be sent again well within the time-out of a proposal. */
    static final int SLOWDOWN_MAX = 10;

    /** Exact in any JSON library. */
    private static final long LIVES = 1L << 53;

    private final GroupMultiplexer part;
    private final TreeMap<String, Peer> peers = new TreeMap<>();
    private final Timer timer;
    /** Both are the shortest of any group. */
    private long intervalNanos = Long.MAX_VALUE;

    private long patienceNanos = Long.MAX_VALUE;
    private int awake;
    private long slowUntilNanos = Long.MIN_VALUE;
    private long pulseNanos;
    private long life;

    private static final class Peer {
        final LinkedHashSet<Quiescence> sleepers = new LinkedHashSet<>();
        /** 0: it has few groups, or is of a release that knows nothing of this. */
        long life;

        long heardNanos;
        boolean isSlow;
        /** A stall of this node was taken off its silence, and it has not been heard since. */
        boolean isExcused;

        void wakeAll() {
            List.copyOf(sleepers).forEach(Quiescence::wake);
        }
    }

    PeerLiveness(GroupMultiplexer part) {
        this.part = part;
        this.timer = part.stoppedTimer(this::pulse);
    }

    /** One more group, which is awake. */
    void add(Timing timing) {
        intervalNanos = Math.min(intervalNanos, timing.heartbeatIntervalNanos());
        patienceNanos = Math.min(patienceNanos, timing.electionTimeoutMinNanos());
        awake++;
    }

    /** Heartbeats, with what this node announces. */
    RaftBeats message(List<Beat> beats) {
        if (life == 0 && part.hasManyGroups()) {
            life = part.node().random().nextLong(1, LIVES);
        }
        return new RaftBeats(beats, life == 0 ? null : life, isSlow() ? true : null);
    }

    /** Any message has come from a node. */
    void heard(String node) {
        var peer = peer(node);
        peer.heardNanos = part.node().nowNanos();
        peer.isExcused = false;
    }

    /**
     * A timer fires that was due then. If it is late, this node has stood still, as in a garbage collection, and that time does not count as silence of the others. Once for each silence: a node that is
     * always late must still miss one that has died.
     */
    void timerFired(long dueNanos) {
        long lateNanos = part.node().nowNanos() - dueNanos;
        if (lateNanos <= intervalNanos) {
            return;
        }
        for (var peer : peers.values()) {
            if (!peer.isExcused && peer.heardNanos <= dueNanos) {
                peer.heardNanos += lateNanos;
                peer.isExcused = true;
            }
        }
    }

    long heardNanos(String node) {
        return peer(node).heardNanos;
    }

    void announced(String node, long itsLife, boolean isSlow) {
        var peer = peer(node);
        peer.isSlow = isSlow;
        if (peer.life != itsLife) {
            peer.life = itsLife;
            peer.wakeAll();
        }
    }

    /** A group that has just heard these nodes falls asleep. */
    void watch(List<String> nodes, Quiescence sleeper) {
        awake--;
        for (var node : nodes) {
            peer(node).sleepers.add(sleeper);
            heard(node);
        }
        keepPulsing();
    }

    void unwatch(List<String> nodes, Quiescence sleeper) {
        awake++;
        nodes.forEach(node -> peer(node).sleepers.remove(sleeper));
    }

    /** How long a leader that sends heartbeats now is to pause; 0 for as long as its settings say. */
    long leaderPauseNanos(Timing timing) {
        int slowdown = Math.min(SLOWDOWN_MAX, awake / GROUPS_AT_FULL_RATE);
        if (slowdown < 2 || peers.values().stream().anyMatch(peer -> peer.life == 0 && isHeard(peer))) {
            return 0;
        }
        long pause = slowdown * timing.heartbeatIntervalNanos();
        slowUntilNanos = Math.max(slowUntilNanos, part.node().nowNanos() + 2 * pause);
        keepPulsing();
        return pause;
    }

    /** Whether a node lives, and has announced that its heartbeats are rare. */
    boolean isSlowAndAlive(String node) {
        var peer = peer(node);
        return peer.isSlow && isHeard(peer);
    }

    private boolean isSlow() {
        return part.node().nowNanos() < slowUntilNanos;
    }

    private boolean isHeard(Peer peer) {
        return part.node().nowNanos() - peer.heardNanos < patienceNanos;
    }

    private Peer peer(String node) {
        return peers.computeIfAbsent(node, absent -> new Peer());
    }

    private void keepPulsing() {
        if (!timer.isActive()) {
            long now = part.node().nowNanos();
            pulseNanos = now + intervalNanos - Math.floorMod(now, intervalNanos);
            timer.reset(Duration.ofNanos(pulseNanos - now));
        }
    }

    private void pulse() {
        timerFired(pulseNanos);
        peers.forEach((node, peer) -> {
            if (!isHeard(peer)) {
                peer.wakeAll();
            }
            if (isSlow() || !peer.sleepers.isEmpty()) {
                part.node().network().send(node, message(List.of()));
                keepPulsing();
            }
        });
    }
}
