package dev.gyre.raft.core;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The {@link Progress} of every member, including the leader itself, and the quorum computations over them. */
final class ProgressTracker {
    /** The members in the order of their names. They are few, so a list is faster to search than a map. */
    private List<Progress> all = List.of();

    private List<Progress> voters = List.of();
    private List<Progress> outgoing = List.of();
    private long[] sorted = new long[0];

    /**
     * Applies a membership that was appended at {@code nextIndex}. A node that it leaves out still receives the log up
     * to that entry. A node that returns starts afresh, because it may have lost its log in between.
     */
    void enter(Membership membership, Limits limits, long nextIndex, long now) {
        var members = membership.all();
        var byName = new TreeMap<String, Progress>();
        for (var peer : all) {
            byName.put(peer.member(), peer);
            if (!members.contains(peer.member())) {
                peer.removedAt(nextIndex);
            }
        }
        for (var member : members) {
            var known = byName.get(member);
            if (known == null || known.isRemoved()) {
                byName.put(member, new Progress(member, limits, nextIndex, now));
            }
        }
        all = List.copyOf(byName.values());
        voters = of(membership.voters());
        outgoing = of(membership.outgoing());
        sorted = new long[Math.max(voters.size(), outgoing.size())];
    }

    /** Stops tracking a node that has been removed. */
    void remove(String name) {
        all = all.stream().filter(peer -> !peer.member().equals(name)).toList();
    }

    private List<Progress> of(List<String> members) {
        return members.stream()
                .map(member -> Objects.requireNonNull(find(member)))
                .toList();
    }

    /** Returns the members at this moment; later changes do not affect the list. */
    List<Progress> all() {
        return all;
    }

    @Nullable Progress find(String member) {
        for (var peer : all) {
            if (peer.member().equals(member)) {
                return peer;
            }
        }
        return null;
    }

    /** Returns the largest value that a quorum has reached. A joint membership needs both majorities (§3.5, §4.3). */
    long reachedByQuorum(ToLongFunction<Progress> value) {
        long reached = reachedByMajority(voters, value);
        return outgoing.isEmpty() ? reached : Math.min(reached, reachedByMajority(outgoing, value));
    }

    private long reachedByMajority(List<Progress> side, ToLongFunction<Progress> value) {
        int size = side.size();
        for (int i = 0; i < size; i++) {
            sorted[i] = value.applyAsLong(side.get(i));
        }
        Arrays.sort(sorted, 0, size);
        return sorted[(size - 1) / 2];
    }
}
