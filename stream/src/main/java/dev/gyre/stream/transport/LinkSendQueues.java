package dev.gyre.stream.transport;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The frames that wait for room on a link, in one FIFO queue per channel.
 *
 * <p>The receivers' record credit bounds the queued batches. Apart from those there are a few frames per barrier or
 * watermark, and the state that a rescale hands over. Only the first frame of a queue may be in pieces; the others are
 * encoded when they are sent.
 */
final class LinkSendQueues {
    private final TreeMap<Channel, ArrayDeque<Frame>> waiting = new TreeMap<>();

    /** A named channel to a peer. */
    record Channel(String peer, String name) implements Comparable<Channel> {
        @Override
        public int compareTo(Channel other) {
            int byPeer = peer.compareTo(other.peer);
            return byPeer != 0 ? byPeer : name.compareTo(other.name);
        }
    }

    boolean isEmpty(Channel channel) {
        return !waiting.containsKey(channel);
    }

    void add(Channel channel, Frame frame) {
        waiting.computeIfAbsent(channel, unknown -> new ArrayDeque<>()).add(frame);
    }

    /** Removes and returns the first frame of a channel. */
    Optional<Frame> poll(Channel channel) {
        var frames = waiting.get(channel);
        if (frames == null) {
            return Optional.empty();
        }
        var first = frames.remove();
        if (frames.isEmpty()) {
            waiting.remove(channel);
        }
        return Optional.of(first);
    }

    /** Puts frames that could not be sent back at the front of their queue. */
    void putBack(Channel channel, List<Frame> rest) {
        if (!rest.isEmpty()) {
            var frames = waiting.computeIfAbsent(channel, unknown -> new ArrayDeque<>());
            rest.reversed().forEach(frames::addFirst);
        }
    }

    /** Returns the channels to {@code peer} that have queued frames. */
    Collection<Channel> to(String peer) {
        return waiting.keySet().stream()
                .filter(channel -> channel.peer.equals(peer))
                .toList();
    }

    void dropBefore(long generation) {
        waiting.values().forEach(frames -> frames.removeIf(frame -> frame.generation() < generation));
        waiting.values().removeIf(ArrayDeque::isEmpty);
    }

    void dropTo(String peer) {
        waiting.keySet().removeIf(channel -> channel.peer.equals(peer));
    }

    void clear() {
        waiting.clear();
    }
}
