package dev.gyre.raft;

import dev.gyre.core.Network;
import dev.gyre.raft.wire.RaftWire;
import java.util.ArrayDeque;

/**
 * Entries on their way out, a little a turn. A follower that comes back may be sent all that its window takes at once, and a write of many entries goes to all: where a host writes messages out, that is tens
 * of megabytes in one step, during which nobody hears of the leader. So the rest waits for the next turns, and heartbeats overtake it.
 */
final class PerTurnAppendSendLimiter {
    /** Of entries, in a turn, for all receivers: written out within some 10 ms, a fraction of the time between two heartbeats. */
    private static final int TURN_BYTES = 1 << 20;

    private final Network<RaftWire> network;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();
    private long sentBytes;

    private record Waiting(String dest, RaftWire message, long bytes) {}

    PerTurnAppendSendLimiter(Network<RaftWire> network) {
        this.network = network;
    }

    /** Sends entries in this turn or a later one, in order; returns whether they wait. */
    boolean send(String dest, RaftWire message, long bytes) {
        if (sentBytes >= TURN_BYTES) {
            waiting.add(new Waiting(dest, message, bytes));
            return true;
        }
        sentBytes += bytes;
        network.send(dest, message);
        return false;
    }

    /** A turn is over; returns whether more waits for the next. */
    boolean nextTurn() {
        sentBytes = 0;
        while (sentBytes < TURN_BYTES && !waiting.isEmpty()) {
            var next = waiting.removeFirst();
            sentBytes += next.bytes;
            network.send(next.dest, next.message);
        }
        return !waiting.isEmpty();
    }
}
