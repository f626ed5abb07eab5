package dev.gyre.raft.bootstrap;

import dev.gyre.core.Outcome;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RoleName;
import dev.gyre.raft.shared.EventLoop;
import java.util.List;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.stream.Stream;

/**
 * The membership changes of the {@link JoinProtocol}: a leader makes a node that has lost its log a learner,
 * and promotes learners while there are fewer voters than at first.
 *
 * <p>A joining node repeats its request until it succeeds, and each request advances it by at least one step. No state
 * here needs to outlive the leader. A member is never removed on the way: a later leader would not know that it was to
 * be added again.
 */
final class JoinHandler {
    private final EventLoop loop;
    private final JoiningReplica<?> replica;
    private final int targetVoters;

    /** By node, the latest admission that this leader has prepared. */
    private final TreeMap<String, Admission> admissions = new TreeMap<>();

    /** An admission of one incarnation of a node. It may be sent once {@code index} is committed in {@code term}. */
    private record Admission(long incarnation, long term, long index) {}

    JoinHandler(EventLoop loop, JoiningReplica<?> replica, int targetVoters) {
        this.loop = loop;
        this.replica = replica;
        this.targetVoters = targetVoters;
    }

    /** Returns whether this node knows no members yet, or is a learner while a voter's place is free. */
    boolean wantsPromotion() {
        if (!replica.isRunning()) {
            return false;
        }
        var members = members();
        return members.all().isEmpty() || (canPromote(members, loop.nodeId()) && !members.isJoint());
    }

    private boolean canPromote(Membership members, String node) {
        return members.learners().contains(node) && members.voters().size() < targetVoters;
    }

    /**
     * Makes a learner a voter if a place is free. Adds the node as a learner if a new leader has lost its admission.
     */
    void promote(String node) {
        if (!canChangeMembers()) {
            return;
        }
        var members = members();
        if (!members.all().contains(node)) {
            replica.changeMembership(withLearner(members, node));
        } else if (canPromote(members, node)) {
            replica.changeMembership(members(plus(members.voters(), node), minus(members.learners(), node)));
        }
    }

    /**
     * Takes the next step for a node without a log: adds or demotes it, forgets its acknowledgements, or admits it.
     *
     * @param sendAdmission sends the admission, given this leader's term
     */
    void admit(String node, long incarnation, LongConsumer sendAdmission) {
        if (!canChangeMembers()) {
            return;
        }
        // A promise completes within a step of the core, so the next change has to wait for a signal.
        Runnable nextStep = () -> admit(node, incarnation, sendAdmission);
        var members = members();
        var status = replica.coreStatus();
        long term = status.leadership().term();
        var admission = admissions.get(node);
        if (!members.all().contains(node)) {
            replica.changeMembership(withLearner(members, node)).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    admissions.put(node, new Admission(incarnation, term, 0));
                    loop.signal(nextStep);
                }
            });
        } else if (admission != null && admission.incarnation() == incarnation && admission.term() == term) {
            if (status.commitIndex() >= admission.index()) {
                sendAdmission.accept(term);
            }
        } else if (members.isVoter(node)) {
            var demoted = members(minus(members.voters(), node), plus(members.learners(), node));
            replica.changeMembership(demoted).whenDone(outcome -> {
                if (outcome instanceof Outcome.Ok) {
                    loop.signal(nextStep);
                }
            });
        } else {
            replica.renewLearner(node)
                    .ifPresent(index -> admissions.put(node, new Admission(incarnation, term, index)));
        }
    }

    private boolean canChangeMembers() {
        return replica.isRunning()
                && replica.coreStatus().leadership().role() == RoleName.LEADER
                && !members().isJoint();
    }

    private Membership members() {
        return replica.coreStatus().membership();
    }

    private static Membership members(List<String> voters, List<String> learners) {
        return new Membership(voters, List.of(), learners);
    }

    private static Membership withLearner(Membership members, String node) {
        return members(members.voters(), plus(members.learners(), node));
    }

    private static List<String> plus(List<String> nodes, String node) {
        return Stream.concat(nodes.stream(), Stream.of(node)).toList();
    }

    private static List<String> minus(List<String> nodes, String node) {
        return nodes.stream().filter(other -> !other.equals(node)).toList();
    }
}
