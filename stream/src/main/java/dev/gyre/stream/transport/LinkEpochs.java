package dev.gyre.stream.transport;

import java.util.Collection;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The epochs with which a worker stamps its frames. When a peer restarts, a link gives up every epoch that it has used
 * with that peer. If the epoch were just the generation, a node that has left by a rescale could not return to it after a
 * restart. So the upper half of an epoch is the generation, and the lower half is the assignment version in which the
 * later of the two workers last joined it.
 */
final class LinkEpochs {
    private final TreeMap<Integer, Long> joinedIn = new TreeMap<>();
    private final TreeSet<Integer> departed = new TreeSet<>();

    /** Returns the lowest epoch of a generation. */
    static long first(long generation) {
        return generation << Integer.SIZE;
    }

    static long generationOf(long epoch) {
        return epoch >> Integer.SIZE;
    }

    /** Forgets the workers, because another generation begins. */
    void clear() {
        joinedIn.clear();
        departed.clear();
    }

    /** See {@link FrameTransport#setParticipants}. */
    void setParticipants(long version, Collection<Integer> workers) {
        for (int worker : workers) {
            if (departed.remove(worker) || !joinedIn.containsKey(worker)) {
                joinedIn.put(worker, version);
            }
        }
        joinedIn.keySet().stream().filter(worker -> !workers.contains(worker)).forEach(departed::add);
    }

    /** Returns the epoch of the frames between two workers. */
    long between(int worker, int other, long generation) {
        return first(generation) + Math.max(joinedIn.getOrDefault(worker, 0L), joinedIn.getOrDefault(other, 0L));
    }

    /** Returns whether a worker has left the generation by a rescale. */
    boolean hasDeparted(int worker) {
        return departed.contains(worker);
    }
}
