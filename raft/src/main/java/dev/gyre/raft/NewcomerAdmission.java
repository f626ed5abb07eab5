package dev.gyre.raft;

import dev.gyre.core.Outcome;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RoleName;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * What the leader of a group does for nodes that want to come in: see {@link GroupBootstrapOrJoin}. Whoever wants something asks again and again, so each question is good for one step, and nothing here has to
 * outlive a leader.
 */
final class NewcomerAdmission {
    private final GroupMultiplexer part;
    private final Group<?> group;
    /** As many as voted at first are to vote. */
    private final int voters;

    /** The lives of nodes that are learners by a change which this node has led, behind their removal. */
    private final TreeMap<String, Long> admitted = new TreeMap<>();

    /** Members that this node has removed in order to add them again. */
    private final TreeSet<String> returning = new TreeSet<>();

    NewcomerAdmission(GroupMultiplexer part, Group<?> group, Membership first) {
        this.part = part;
        this.group = group;
        this.voters = first.voters().size();
    }

    private Membership members() {
        return group.status().core().membership();
    }

    /** Returns whether a node may ask for admission: it is a member, or the host's settings name it. */
    boolean isEligible(String node) {
        return part.node().nodeIds().contains(node)
                || returning.contains(node)
                || (group.isRunning() && group.gate().roster().members().contains(node));
    }

    /** Whether the group is known to have begun: this node has entries, or came in as a new member. */
    boolean isOld() {
        return group.isRunning()
                && (group.status().core().last().index() > 0 || members().all().isEmpty());
    }

    /** Of the log here. */
    long lastIndex() {
        return group.isRunning() ? group.status().core().last().index() : 0;
    }

    private boolean leads() {
        return group.isRunning() && group.status().core().leadership().role() == RoleName.LEADER;
    }

    /** Whether this node is to ask for a vote, since one is free; or to be a member at all, since it has heard of none. */
    boolean isWanting() {
        if (!group.isRunning()) {
            return false;
        }
        var members = members();
        boolean isLearner = members.learners().contains(part.node().nodeId());
        return members.all().isEmpty() || (isLearner && members.voters().size() < voters && !members.isJoint());
    }

    /** A member without a vote wants one; a node that was let in, and forgotten by the next leader, wants to be a member. */
    void promote(String node) {
        if (!leads() || members().isJoint()) {
            return;
        }
        var members = members();
        if (!members.all().contains(node)) {
            group.changeMembership(with(members.voters(), members.learners(), node));
        } else if (members.learners().contains(node) && members.voters().size() < voters) {
            var others = new ArrayList<>(members.learners());
            others.remove(node);
            var electorate = new ArrayList<>(members.voters());
            electorate.add(node);
            group.changeMembership(new Membership(electorate, List.of(), others));
        }
    }

    private static Membership with(List<String> voters, List<String> learners, String node) {
        var more = new ArrayList<>(learners);
        more.add(node);
        return new Membership(voters, List.of(), more);
    }

    /** Takes the next step for a node without a log: out, in again as a learner, and then it is told. */
    void letIn(String node, long life, LongConsumer admission) {
        if (!leads() || members().isJoint()) {
            return;
        }
        var members = members();
        if (!members.all().contains(node)) {
            group.changeMembership(with(members.voters(), members.learners(), node))
                    .whenDone(outcome -> {
                        if (outcome instanceof Outcome.Ok) {
                            admitted.put(node, life);
                            returning.remove(node);
                            part.signal(() -> letIn(node, life, admission)); // the present step is not over
                        }
                    });
        } else if (Long.valueOf(life).equals(admitted.get(node))) {
            admission.accept(group.status().core().leadership().term());
        } else {
            returning.add(node);
            group.changeMembership(without(members, node)).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    part.signal(() -> letIn(node, life, admission));
                }
            });
        }
    }

    private static Membership without(Membership members, String node) {
        var voters = new ArrayList<>(members.voters());
        var learners = new ArrayList<>(members.learners());
        voters.remove(node);
        learners.remove(node);
        return new Membership(voters, List.of(), learners);
    }
}
