package dev.gyre.raft.core;

import java.util.TreeMap;

/**
 * Nodes that a committed membership leaves out, and that may not know it yet. Each is sent to for a while longer: it may only trust that it has left once it knows that the entry is committed, and until
 * then would ask for votes for ever (thesis §4.2.2, §4.2.3). It counts for no quorum.
 *
 * <p>Who misses that, as one that does not run, asks for votes later, and is taken up again.
 */
final class RemovedPeers<E> {
    private final RoleContext<E> node;
    private final ProgressTracker peers;
    private final TreeMap<String, Leaving> all = new TreeMap<>();

    /** @param toldRound the first heartbeat that has told it; 0 before there was one */
    private record Leaving(long untilNanos, long toldRound) {}

    RemovedPeers(RoleContext<E> node, ProgressTracker peers) {
        this.node = node;
        this.peers = peers;
    }

    /** These members are committed: everybody else that is sent to leaves. */
    void part(Membership members) {
        long until = node.now() + node.settings().timing().catchUpTimeoutNanos();
        for (var peer : peers.all()) {
            if (!peer.member().equals(node.id()) && !members.all().contains(peer.member())) {
                all.putIfAbsent(peer.member(), new Leaving(until, 0));
            }
        }
    }

    /** A node that is no member asks for votes: it does not know that it has left. */
    void asks(String name) {
        var replica = node.replica();
        if (replica.isMembershipCommitted() && !replica.membership().all().contains(name) && peers.find(name) == null) {
            peers.add(name, node.settings().limits(), replica.log().lastIndex() + 1, node.now());
            part(replica.membership());
        }
    }

    /** These are members again: what was known of them as they left may not be true any more. */
    void comeBack(Membership members) {
        for (var member : members.all()) {
            if (all.remove(member) != null) {
                peers.remove(member);
            }
        }
    }

    /** A round of heartbeats leaves, with the commit index. */
    void beat(long round) {
        long left = node.replica().membershipIndex();
        all.replaceAll((name, leaving) -> {
            var peer = peers.find(name);
            boolean isTelling = leaving.toldRound == 0 && peer != null && peer.matchIndex() >= left;
            return isTelling ? new Leaving(leaving.untilNanos, round) : leaving;
        });
    }

    /** Forgets who knows it, and who does not answer. */
    void advance() {
        if (all.isEmpty()) {
            return;
        }
        all.entrySet().removeIf(entry -> {
            var leaving = entry.getValue();
            var peer = peers.find(entry.getKey());
            boolean isDone = peer == null
                    || (leaving.toldRound != 0 && peer.ackedRound() >= leaving.toldRound)
                    || node.now() - leaving.untilNanos >= 0;
            if (isDone) {
                peers.remove(entry.getKey());
            }
            return isDone;
        });
    }
}
