package dev.gyre.raft.bootstrap;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * One replica's knowledge of which members of its group are alive.
 *
 * <p>Only a leader exchanges messages with all members. It considers a member <i>silent</i> once a request to it has
 * been unanswered for a timeout, and names the silent members in its heartbeats, so that its followers share its view.
 * Because silence is counted from a request, it is independent of how often heartbeats are sent, and of whether the
 * group sleeps. A new leader starts from what it knew as a follower.
 */
final class MemberLiveness {
    private final LongSupplier clock;
    private final long timeoutNanos;
    private final Map<String, Long> heardNanos = new LinkedHashMap<>();

    /** The members that owe an answer, each with the time from which it counts as silent. */
    private final Map<String, Long> silentFromNanos = new LinkedHashMap<>();

    MemberLiveness(LongSupplier clock, long timeoutNanos) {
        this.clock = clock;
        this.timeoutNanos = timeoutNanos;
    }

    /** Records that a message has arrived from {@code member}. */
    void heard(String member) {
        heardNanos.put(member, clock.getAsLong());
        silentFromNanos.remove(member);
    }

    /** Records that {@code member} has been sent a request that it answers if it is alive. */
    void asked(String member) {
        if (!silentFromNanos.containsKey(member)) {
            silentFromNanos.put(member, clock.getAsLong() + timeoutNanos);
        }
    }

    /** Records that {@code member} is silent, without waiting for a timeout. */
    void missed(String member) {
        silentFromNanos.put(member, clock.getAsLong());
    }

    /** Replaces the silent members with those that the leader has named. */
    void adopt(List<String> silent) {
        silentFromNanos.clear();
        silent.forEach(this::missed);
    }

    /** Forgets all nodes except {@code members}. */
    void retain(Collection<String> members) {
        heardNanos.keySet().retainAll(members);
        silentFromNanos.keySet().retainAll(members);
    }

    boolean isSilent(String member) {
        var from = silentFromNanos.get(member);
        return from != null && clock.getAsLong() - from >= 0;
    }

    List<String> silent() {
        List<String> silent = List.of();
        for (var member : silentFromNanos.keySet()) {
            if (isSilent(member)) {
                silent = silent.isEmpty() ? new ArrayList<>() : silent;
                silent.add(member);
            }
        }
        return List.copyOf(silent);
    }

    /** Returns whether this node itself has heard from {@code member} within the timeout. */
    boolean wasHeardRecently(String member) {
        var heard = heardNanos.get(member);
        return heard != null && clock.getAsLong() - heard < timeoutNanos;
    }
}
