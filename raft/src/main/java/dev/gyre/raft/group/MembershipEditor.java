package dev.gyre.raft.group;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Storage;
import dev.gyre.core.codec.IncomingMessage;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.RoleName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** The addition and removal of single members, each expressed as a change to a complete target membership. */
public final class MembershipEditor {
    private final NodeContext<?, ?> node;
    private final Group<?> group;

    public MembershipEditor(NodeContext<?, ?> node, Group<?> group) {
        this.node = node;
        this.group = group;
    }

    /** See {@code RaftService.addMember}. */
    public Promise<Membership> add(String id, Optional<String> address) {
        if (!id.matches(Storage.NAME_PATTERN)) {
            throw new IllegalArgumentException(
                    "invalid node id \"" + id + "\": a node id consists of 1 to 200 letters, digits, '.', '_' and '-'");
        }
        if (IncomingMessage.isReservedId(id)) {
            throw new IllegalArgumentException(
                    "invalid node id \"" + id + "\": c, alone or with a number, is reserved for clients");
        }
        return change(members -> {
            if (members.voters().contains(id)) {
                throw new RpcError(
                        ErrorCode.PRECONDITION_FAILED,
                        RaftProblem.ALREADY_A_MEMBER.problem(id + " is already a member"));
            }
            address.ifPresent(at -> node.peers().introduce(id, at));
            var voters = new ArrayList<>(members.voters());
            voters.add(id);
            return new Membership(voters, List.of(), without(members.learners(), id));
        });
    }

    /** See {@code RaftService.removeMember}. */
    public Promise<Membership> remove(String id) {
        var cancelled = group.membershipChanges().cancelAdding(id);
        if (cancelled.isPresent()) {
            return node.guarded(cancelled.get());
        }
        return change(members -> {
            if (!members.all().contains(id)) {
                throw new RpcError(
                        ErrorCode.PRECONDITION_FAILED,
                        RaftProblem.NOT_A_MEMBER.problem(id + " is not a member; the members are " + members.all()));
            }
            return new Membership(without(members.voters(), id), List.of(), without(members.learners(), id));
        });
    }

    /** Changes the members if they are as expected. If the target lacks a node that is being added, only that addition is cancelled. */
    public Promise<Membership> exchange(Membership expected, Membership target) {
        for (var learner : without(expected.learners(), target)) {
            var cancelled = group.membershipChanges().cancelAdding(learner);
            if (cancelled.isPresent()) {
                return node.guarded(cancelled.get());
            }
        }
        return change(members -> {
            if (!members.equals(expected)) {
                throw new RpcError(
                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                        RaftProblem.GROUP_CHANGE_IN_PROGRESS.problem("its members have changed meanwhile"));
            }
            return target;
        });
    }

    private static List<String> without(List<String> ids, Membership members) {
        return ids.stream().filter(id -> !members.all().contains(id)).toList();
    }

    private static List<String> without(List<String> ids, String id) {
        return ids.stream().filter(other -> !other.equals(id)).toList();
    }

    /** Derives a target from the current members, which only a leader with no change in progress knows for certain. */
    private Promise<Membership> change(UnaryOperator<Membership> edit) {
        if (!group.isRunning()) {
            return failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    group.isStopped()
                            ? RaftProblem.GROUP_STOPPED.problem("the group has been stopped at this node")
                            : RaftProblem.GROUP_STARTING.problem("this node is still reading its log"));
        }
        var members = group.membership();
        if (group.coreStatus().leadership().role() != RoleName.LEADER) {
            return submit(members.latest()); // the refusal names the leader
        }
        if (!members.isSettled() || members.latest().isJoint()) {
            return failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.GROUP_CHANGE_IN_PROGRESS.problem(
                            "another membership change is in progress; try again when it has finished"));
        }
        try {
            return submit(edit.apply(members.latest()));
        } catch (RpcError refusal) {
            return failed(refusal.code(), refusal.problem());
        }
    }

    private Promise<Membership> submit(Membership target) {
        return node.guarded(group.changeMembership(target));
    }

    private static Promise<Membership> failed(ErrorCode code, Problem reason) {
        return Promise.of(Outcome.of(new RpcError(code, reason)));
    }
}
