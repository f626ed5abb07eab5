package dev.gyre.raft.bootstrap;

import dev.gyre.raft.wire.RaftWire;
import java.util.LinkedHashMap;
import java.util.List;

/**
 * A buffer for messages that arrive before the core can take them. It keeps the latest message of each type from each
 * sender, in order of arrival.
 *
 * <p>Dropping them would be safe, but slow: a leader whose first append is lost waits for an election timeout before it
 * sends it again.
 */
public final class DeferredMessages {
    /** More than the members of a group send. It bounds what other nodes can make this one remember. */
    private static final int CAPACITY = 64;

    /** A message and its sender. */
    public record Deferred(String from, RaftWire.OfGroup message) {}

    private record Key(String from, Class<?> type) {}

    private final LinkedHashMap<Key, Deferred> messages = new LinkedHashMap<>();

    /** Keeps a message, or drops it if the buffer is full. */
    public void add(String from, RaftWire.OfGroup message) {
        var key = new Key(from, message.getClass());
        messages.remove(key); // so that the new message moves to the end
        if (messages.size() < CAPACITY) {
            messages.put(key, new Deferred(from, message));
        }
    }

    /** Drops the messages of one sender. */
    void discard(String from) {
        messages.keySet().removeIf(key -> key.from.equals(from));
    }

    /** Removes and returns all messages. */
    public List<Deferred> take() {
        var all = List.copyOf(messages.values());
        messages.clear();
        return all;
    }
}
