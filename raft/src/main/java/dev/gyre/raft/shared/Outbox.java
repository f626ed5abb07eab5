package dev.gyre.raft.shared;

import dev.gyre.raft.wire.Entries;
import dev.gyre.raft.wire.RaftWire;
import dev.gyre.raft.wire.RaftWire.Beat;
import dev.gyre.raft.wire.RaftWire.RaftAppend;
import dev.gyre.raft.wire.RaftWire.RaftBeats;
import dev.gyre.raft.wire.RaftWire.RaftForward;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeat;
import dev.gyre.raft.wire.RaftWire.RaftHeartbeatAck;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The outgoing messages of all groups of a node. Most messages are sent immediately, with two exceptions.
 *
 * <p><b>Heartbeats</b> and their acknowledgements are coalesced if the node has several groups: those for the same peer
 * leave in one {@link RaftBeats} message at the end of the turn.
 *
 * <p><b>Entries</b> are limited to {@link #TURN_BYTES} per turn. A leader may release tens of megabytes in one step,
 * for example a full window to a follower that has come back. A host that serializes messages would send no heartbeat
 * for that long. The excess therefore waits for later turns, in order, and heartbeats overtake it.
 */
public final class Outbox {
    /** The limit for all peers together. Serializing this much takes about 10 ms, well below a heartbeat interval. */
    static final int TURN_BYTES = 1 << 20;

    private record Delayed(String dest, RaftWire message, long bytes) {}

    private final EventLoop loop;
    private final GroupCensus census;
    private final PeerLiveness liveness;
    private final Sender sender;
    private final Map<String, List<Beat>> beatsByPeer = new LinkedHashMap<>();
    private final ArrayDeque<Delayed> delayed = new ArrayDeque<>();
    private long sentBytes;

    /** The entries of the latest append, and their size. */
    private @Nullable Entries lastEntries;

    private long lastEntriesBytes;

    Outbox(EventLoop loop, GroupCensus census, PeerLiveness liveness, Sender sender) {
        this.loop = loop;
        this.census = census;
        this.liveness = liveness;
        this.sender = sender;
    }

    /**
     * Sends a message of a group.
     *
     * @param isQuiet whether the group is asleep or ready to sleep, which its coalesced heartbeats announce
     */
    public void send(String dest, RaftWire.OfGroup message, boolean isQuiet) {
        switch (message) {
            case RaftAppend append -> sendAppend(dest, append);
            case RaftForward forward ->
                sendEntries(dest, forward, forward.proposals().sizeBytes());
            // A beat cannot carry a roster. With many groups, the roster is dropped to keep the heartbeats together.
            case RaftHeartbeat(var group, long term, long commit, long round, var id, var roster, var silent)
            when census.hasSeveralGroups() && (roster == null || census.hasManyGroups()) ->
                // A follower that fell asleep now would not hear that a silent member is back.
                coalesce(
                        dest,
                        new Beat(group, term, commit, round, id, (isQuiet && silent == null) ? true : null, silent));
            case RaftHeartbeatAck(var group, long term, long round)
            when census.hasSeveralGroups() ->
                coalesce(dest, new Beat(group, term, null, round, null, isQuiet ? true : null));
            default -> sender.send(dest, message);
        }
    }

    /** Lets the appends to several followers share their entries, so that a host packs them only once. */
    private void sendAppend(String dest, RaftAppend append) {
        if (lastEntries == null || !lastEntries.isSameAs(append.entries())) {
            lastEntries = append.entries();
            lastEntriesBytes = lastEntries.sizeBytes();
        }
        sendEntries(dest, append.withEntries(lastEntries), lastEntriesBytes);
    }

    private void sendEntries(String dest, RaftWire message, long bytes) {
        if (sentBytes >= TURN_BYTES) {
            delayed.add(new Delayed(dest, message, bytes));
            loop.requestFlush();
        } else {
            sentBytes += bytes;
            sender.send(dest, message);
        }
    }

    private void coalesce(String dest, Beat beat) {
        beatsByPeer.computeIfAbsent(dest, absent -> new ArrayList<>()).add(beat);
        loop.requestFlush();
    }

    /** Ends the turn: sends the coalesced heartbeats, and then as many delayed entries as the next turn allows. */
    public void flush() {
        if (!beatsByPeer.isEmpty()) {
            beatsByPeer.forEach((dest, beats) -> sender.send(dest, liveness.envelope(beats)));
            beatsByPeer.clear();
        }
        sentBytes = 0;
        while (sentBytes < TURN_BYTES && !delayed.isEmpty()) {
            var next = delayed.removeFirst();
            sentBytes += next.bytes;
            sender.send(next.dest, next.message);
        }
        if (!delayed.isEmpty()) {
            loop.requestFlush();
        }
    }
}
