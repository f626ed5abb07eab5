package dev.gyre.raft.core;

import java.util.ArrayList;
import java.util.List;

/**
 * The memberships in the log. The latest one is in effect, and is rolled back if its entry is truncated (thesis §4.1).
 */
final class MembershipHistory {
    private record Since(long index, Membership membership) {}

    /** Ordered by index. The first element is the membership of the snapshot, which is committed. */
    private final List<Since> history = new ArrayList<>();

    // A copy of the last element, which every step reads.
    private Membership current = Membership.NONE;
    private long currentIndex;

    MembershipHistory(Snapshot snapshot) {
        restart(snapshot);
    }

    Membership current() {
        return current;
    }

    /** Returns the index of the entry that established the current membership. */
    long currentIndex() {
        return currentIndex;
    }

    /** Returns the membership that is in effect at {@code index}. */
    Membership at(long index) {
        int i = history.size() - 1;
        while (i > 0 && history.get(i).index > index) {
            i--;
        }
        return history.get(i).membership;
    }

    /** Returns whether a node is a voter in the membership at {@code index} or in any later one. */
    boolean isVoterFrom(long index, String node) {
        int i = history.size() - 1;
        while (i > 0
                && history.get(i).index > index
                && !history.get(i).membership.isVoter(node)) {
            i--;
        }
        return history.get(i).membership.isVoter(node);
    }

    /** Returns whether a node is the only voter in the membership at {@code index} and in all later ones. */
    boolean isSoleVoterFrom(long index, String node) {
        for (int i = history.size() - 1; i >= 0; i--) {
            var members = history.get(i).membership;
            if (members.voters().size() != 1 || !members.outgoing().isEmpty() || !members.isVoter(node)) {
                return false;
            }
            if (history.get(i).index <= index) {
                break;
            }
        }
        return true;
    }

    void add(long index, Membership membership) {
        history.add(new Since(index, membership));
        copyLast();
    }

    private void copyLast() {
        current = history.getLast().membership;
        currentIndex = history.getLast().index;
    }

    void truncateFrom(long index) {
        while (history.size() > 1 && history.getLast().index >= index) {
            history.removeLast();
        }
        copyLast();
    }

    /** Discards the memberships that were superseded at or before {@code index}. */
    void forgetBefore(long index) {
        while (history.size() > 1 && history.get(1).index <= index) {
            history.removeFirst();
        }
    }

    void restart(Snapshot snapshot) {
        history.clear();
        add(snapshot.last().index(), snapshot.membership());
    }
}
