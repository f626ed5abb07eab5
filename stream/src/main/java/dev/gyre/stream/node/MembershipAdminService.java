package dev.gyre.stream.node;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Message;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.Retry;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftStatus;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.membership.JobGroups;
import dev.gyre.raft.membership.NodeChange;
import dev.gyre.raft.membership.NodeChanges;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.node.MembershipAdminMessage.ChangeGroup;
import dev.gyre.stream.node.MembershipAdminMessage.GroupMembers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * The service that answers {@link MembershipAdminMessage}s.
 *
 * <p>It passes additions and removals to {@link NodeChanges}, for which it takes the steps in the jobs' own groups. Each group has
 * its own leader, so a change is not atomic. Every step is idempotent: a change that was interrupted is completed by repeating it.
 */
public final class MembershipAdminService implements Service<MembershipAdminMessage, Runnable> {
    private static final Logger log = SafeLogger.of(MembershipAdminService.class);

    /** How long a step is retried. It may have to wait for an election or for another change. */
    private static final Duration STEP_TIMEOUT = Duration.ofSeconds(30);

    /** Covers a drain, a removal and an addition that all use up their time. */
    private static final Duration REPLACEMENT_TIMEOUT =
            STEP_TIMEOUT.multipliedBy(3).plusSeconds(5);

    /** The timeout of one attempt. It is short because the leader that was asked may have crashed. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

    /** The pauses between attempts, for example while a spare is being promoted. */
    private static final Retry STEP_RETRY = Retry.forever().withBackoff(Duration.ofMillis(200), Duration.ofMillis(200));

    /** How often a leader looks for learners to promote. A learner counts as caught up if it lags by less than this. */
    private static final Duration PROMOTION_INTERVAL = Duration.ofMillis(500);

    private static final Outcome<MembershipAdminMessage> DONE = new Outcome.Ok<>(new MembershipAdminMessage.NodesOk());

    private final NodeContext<MembershipAdminMessage, Runnable> node;
    private final RaftGroups<?> groups;
    private final NodeChanges changes;
    private final List<JobNode> jobs = new ArrayList<>();
    private final TreeMap<String, VoterPromotion> promotions = new TreeMap<>();
    private final TreeMap<String, SnapshotLeadership> leaderships = new TreeMap<>();

    /** Creates the service for all of {@code groups}. */
    public MembershipAdminService(
            NodeContext<MembershipAdminMessage, Runnable> node, RaftGroups<?> groups, NodeChanges changes) {
        this.node = node;
        this.changes = changes;
        changes.useJobs(new OwnGroups());
        this.groups = groups;
        node.timers().every(PROMOTION_INTERVAL, () -> {
            promoteLearners();
            moveLeaders();
        });
    }

    /**
     * Includes a job: its work is moved off a node before that is removed, and its groups gain voters as nodes are added.
     *
     * @param ownGroups the names of the job's Raft groups
     * @param controllers the most voters of each
     */
    public void manage(JobNode job, List<String> ownGroups, int controllers) {
        jobs.add(job);
        ownGroups.forEach(group -> promotions.put(group, new VoterPromotion(controllers)));
        ownGroups.stream()
                .filter(group -> !group.equals(job.groupName()))
                .forEach(group -> leaderships.put(group, new SnapshotLeadership(job)));
    }

    /** Returns the status of a group, unless this node lacks it, as it does {@code snapshots} if those are elsewhere. */
    private Optional<RaftStatus> status(String group) {
        return groups.names().contains(group) ? groups.status(group) : Optional.empty();
    }

    private void promoteLearners() {
        promotions.forEach((group, promotion) -> status(group)
                .flatMap(status -> promotion.next(status.core(), List.copyOf(groups.liveMembers(group))))
                .ifPresent(target -> groups.changeMembership(group, target) // a refusal is retried in the next interval
                        .whenDone(outcome -> log.info(
                                "{} {}: promotion to the voters {}: {}",
                                node.nodeId(),
                                group,
                                target.voters(),
                                outcome instanceof Outcome.Ok ? "done" : outcome))));
    }

    private void moveLeaders() {
        leaderships.forEach((group, leadership) -> status(group)
                .flatMap(status -> leadership.successor(status.core(), groups.liveMembers(group)))
                .ifPresent(successor -> groups.transferLeadership(group, successor)
                        .whenDone(outcome -> log.info(
                                "{} {}: passing the leadership to {}, because a worker may be out of reach: {}",
                                node.nodeId(),
                                group,
                                successor,
                                outcome instanceof Outcome.Ok ? "done" : outcome))));
    }

    @Override
    public void step(Event<MembershipAdminMessage, Runnable> event, Network<MembershipAdminMessage> network) {
        if (event instanceof Event.Signal<MembershipAdminMessage, Runnable>(var action)) {
            action.run();
        } else if (event instanceof Event.Received<MembershipAdminMessage, Runnable>(var message)) {
            switch (message.payload()) {
                case MembershipAdminMessage.RemoveNode(var id) -> answer(message, remove(id));
                case MembershipAdminMessage.AddNode(var id, var address) -> answer(message, add(id, address));
                case MembershipAdminMessage.ReplaceNode(var id) -> answer(message, replace(id));
                case ChangeGroup change -> answer(message, change(change));
                case MembershipAdminMessage.ListNodes() -> network.reply(message, list());
                case MembershipAdminMessage.NodesOk reply -> throw Outcomes.notARequest();
                case MembershipAdminMessage.NodeList reply -> throw Outcomes.notARequest();
            }
        }
    }

    private void answer(Message<MembershipAdminMessage> message, Promise<MembershipAdminMessage> promise) {
        Outcomes.reply(
                node.network(), message, promise, answer -> node.network().reply(message, answer));
    }

    /** Returns the members of each group, as far as this node knows. */
    public MembershipAdminMessage.NodeList list() {
        var all = new ArrayList<GroupMembers>();
        for (var group : groups.names()) {
            groups.status(group)
                    .map(status -> status.core().membership())
                    .ifPresent(members -> all.add(new GroupMembers(group, members.voters(), members.learners())));
        }
        return new MembershipAdminMessage.NodeList(all);
    }

    /** Removes a node from all groups; see {@link MembershipAdminMessage.RemoveNode}. */
    public Promise<MembershipAdminMessage> remove(String id) {
        return ifKnown(id, () -> inAllGroups(NodeChange.removing(id)));
    }

    private Promise<MembershipAdminMessage> ifKnown(String id, Supplier<Promise<MembershipAdminMessage>> change) {
        var known = new TreeSet<>(node.nodeIds());
        jobs.forEach(job -> known.addAll(job.state().nodes()));
        list().groups().forEach(group -> {
            known.addAll(group.voters());
            known.addAll(group.spares());
        });
        if (!known.contains(id)) {
            return Promise.of(failed(
                    ErrorCode.NODE_NOT_FOUND,
                    JobProblem.WORKER_UNAVAILABLE.problem(id + " is not a node of this job: specify one of " + known)));
        }
        return change.get();
    }

    private Promise<MembershipAdminMessage> inAllGroups(NodeChange change) {
        return changes.changeForJobs(change).map(done -> new MembershipAdminMessage.NodesOk());
    }

    /** Moves the work of all jobs off a node. If that takes too long, the removal costs a recovery instead. */
    private Promise<Boolean> relieve(String id) {
        var done = new Promise<Boolean>();
        var timer = node.timers().after(STEP_TIMEOUT, () -> done.complete(new Outcome.Ok<>(true)));
        Promise.all(jobs.stream().map(job -> job.relieve(id)).toList()).whenDone(all -> {
            if (timer.isActive()) {
                timer.reset(Duration.ZERO);
            }
        });
        return node.guarded(done);
    }

    /** Adds a node to all groups; see {@link MembershipAdminMessage.AddNode}. */
    public Promise<MembershipAdminMessage> add(String id, Optional<String> address) {
        if (id.isBlank()) {
            return Promise.of(failed(
                    ErrorCode.MALFORMED_REQUEST,
                    JobProblem.JOB_REQUEST_INVALID.problem("the id of the node to add is empty")));
        }
        try {
            address.ifPresent(at -> node.peers().introduce(id, at));
        } catch (IllegalArgumentException e) {
            return Promise.of(failed(
                    ErrorCode.MALFORMED_REQUEST,
                    JobProblem.JOB_REQUEST_INVALID.problem(String.valueOf(e.getMessage()))));
        }
        return inAllGroups(NodeChange.adding(id, address));
    }

    /** Removes a node from the jobs' groups and adds it again; see {@link MembershipAdminMessage.ReplaceNode}. */
    public Promise<MembershipAdminMessage> replace(String id) {
        var deputy = id.equals(node.nodeId()) ? otherVoter() : Optional.<String>empty();
        if (deputy.isPresent()) {
            // Once this node is removed, it may no longer ask to be added.
            return node.network().rpc(deputy.get(), new MembershipAdminMessage.ReplaceNode(id), REPLACEMENT_TIMEOUT);
        }
        return ifKnown(
                id,
                () -> relieve(id)
                        .then(relieved -> inGroups(ownNames(), id, true))
                        .then(removed -> removed instanceof Outcome.Ok ? addAgain(id) : Promise.of(removed)));
    }

    /** The removal has happened, so a failure of this second half must not claim that nothing has changed. */
    private Promise<MembershipAdminMessage> addAgain(String id) {
        return inGroups(ownNames(), id, false)
                .then(added -> Promise.of(
                        added instanceof Outcome.Failed<MembershipAdminMessage>(var error)
                                ? failed(
                                        ErrorCode.TIMEOUT,
                                        JobProblem.NODE_CHANGE_INCOMPLETE.problem(
                                                id + " was removed, but not added again: " + error.text()))
                                : added));
    }

    /** Returns a voter other than this node, preferably a leader, because that one is known to be up. */
    private Optional<String> otherVoter() {
        var statuses = groups.names().stream()
                .flatMap(group -> groups.status(group).stream())
                .map(RaftStatus::core)
                .toList();
        return Stream.concat(
                        statuses.stream().flatMap(status -> status.leadership().leader().stream()),
                        statuses.stream().flatMap(status -> status.membership().voters().stream()))
                .filter(id -> !id.equals(node.nodeId()))
                .findFirst();
    }

    private Promise<MembershipAdminMessage> inGroups(List<String> names, String id, boolean isRemoval) {
        return inGroups(names, id, isRemoval, () -> true);
    }

    private Promise<MembershipAdminMessage> inGroups(
            List<String> names, String id, boolean isRemoval, BooleanSupplier isWanted) {
        var address = node.peers().addressOf(id).filter(at -> !isRemoval);
        var steps = names.stream()
                .map(group -> retryUntilDone(new ChangeGroup(group, id, isRemoval, address), isWanted))
                .toList();
        return Promise.all(steps).then(all -> Promise.of(combine(id, all.orThrow())));
    }

    /**
     * Combines the outcomes of all groups. A failure is definite only if the change has definitely failed in every
     * group.
     */
    private static Outcome<MembershipAdminMessage> combine(String id, List<Outcome<MembershipAdminMessage>> outcomes) {
        var errors = Outcomes.errors(outcomes);
        boolean isUnknown = !outcomes.stream().allMatch(outcome -> outcome instanceof Outcome.Failed);
        if (errors.isEmpty()) {
            return DONE;
        }
        var reasons = errors.stream().map(RpcError::text).distinct().toList();
        return isUnknown
                ? failed(
                        ErrorCode.TIMEOUT,
                        JobProblem.NODE_CHANGE_INCOMPLETE.problem("the membership change for " + id + " is incomplete: "
                                + String.join("; ", reasons) + ". Repeat the request"))
                : new Outcome.Failed<>(errors.getFirst());
    }

    private static Outcome<MembershipAdminMessage> failed(ErrorCode code, Problem reason) {
        return Outcome.of(new RpcError(code, reason));
    }

    /** Retries a step at the group's current leader until it succeeds, fails permanently or times out. */
    private Promise<MembershipAdminMessage> retryUntilDone(ChangeGroup change, BooleanSupplier isWanted) {
        long deadlineNanos = node.nowNanos() + STEP_TIMEOUT.toNanos();
        return STEP_RETRY
                .withCondition(
                        error -> isTransient(error) && node.nowNanos() - deadlineNanos < 0 && isWanted.getAsBoolean())
                .call(node, () -> attempt(change, isWanted))
                .then(outcome -> Promise.of(
                        isDenied(outcome)
                                ? failed(
                                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                                        JobProblem.JOB_LEADER_UNREACHABLE.problem(node.nodeId()
                                                + " is not a member of this job: send the request to a node that is"))
                                : outcome));
    }

    private Promise<MembershipAdminMessage> attempt(ChangeGroup change, BooleanSupplier isWanted) {
        if (!isWanted.getAsBoolean()) {
            return Promise.of(failed(
                    ErrorCode.ABORT,
                    RaftProblem.GROUP_CHANGE_ABORTED.problem(
                            "its client has stopped waiting, or the opposite change was requested later")));
        }
        boolean isLeaving = change.isRemoval() && change.node().equals(node.nodeId());
        return sendToLeader(change).then(outcome -> Promise.of(isLeaving && isDenied(outcome) ? DONE : outcome));
    }

    /** Returns whether the leader has refused a step because this node is not a member. */
    private static boolean isDenied(Outcome<?> outcome) {
        return outcome instanceof Outcome.Failed<?>(var error) && error.code().equals(ErrorCode.PERMISSION_DENIED);
    }

    /**
     * Returns whether an error may pass. A change is aborted if voters do not answer at that moment; giving up then
     * could leave a node in one group of the job and not in the other.
     */
    private static boolean isTransient(RpcError error) {
        return !error.isDefinite()
                || error.code().equals(ErrorCode.TEMPORARILY_UNAVAILABLE)
                || error.code().equals(ErrorCode.ABORT);
    }

    private Promise<MembershipAdminMessage> sendToLeader(ChangeGroup change) {
        var leader = status(change.group())
                .flatMap(status -> status.core().leadership().leader());
        if (leader.isEmpty()) {
            return Promise.of(failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    JobProblem.JOB_LEADER_UNREACHABLE.problem("no leader of the group " + change.group()
                            + " is known at " + node.nodeId() + ": retry when a majority of its voters is running")));
        }
        return leader.get().equals(node.nodeId())
                ? change(change)
                : node.network().rpc(leader.get(), change, ATTEMPT_TIMEOUT);
    }

    /** Carries out a step at the group's leader. */
    private Promise<MembershipAdminMessage> change(ChangeGroup change) {
        change.address().ifPresent(at -> node.peers().introduce(change.node(), at));
        if (!groups.names().contains(change.group())) {
            return Promise.of(DONE);
        }
        var members = status(change.group()).map(status -> status.core().membership());
        if (members.isEmpty()) {
            return Promise.of(failed(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    JobProblem.JOB_STATE_UNKNOWN.problem(node.nodeId() + " has restarted, and has not opened the group "
                            + change.group() + " yet")));
        }
        // A change that seems to be made already is submitted too. The group refuses it for good only once it is
        // committed.
        var target = target(members.get(), change);
        return groups.changeMembership(change.group(), target).then(outcome -> {
            boolean wasMade = target.equals(members.get())
                    && outcome instanceof Outcome.Failed<Membership>(var error)
                    && error.code().equals(ErrorCode.PRECONDITION_FAILED);
            return Promise.of(wasMade ? DONE : outcome.map(changed -> new MembershipAdminMessage.NodesOk()));
        });
    }

    /** Returns the names of the jobs' groups, beginning with a control log. */
    private List<String> ownNames() {
        return List.copyOf(promotions.keySet());
    }

    private final class OwnGroups implements JobGroups {
        @Override
        public List<String> names() {
            return ownNames();
        }

        @Override
        public boolean isBeside(String group) {
            return groups.names().contains(group);
        }

        @Override
        public Promise<?> add(String id, BooleanSupplier isWanted) {
            return inGroups(ownNames(), id, false, isWanted);
        }

        @Override
        public Promise<?> relieve(String id) {
            return MembershipAdminService.this.relieve(id);
        }

        @Override
        public Promise<?> remove(String id, BooleanSupplier isWanted) {
            return inGroups(ownNames(), id, true, isWanted);
        }
    }

    /** Returns the membership after the change. */
    private static Membership target(Membership members, ChangeGroup change) {
        var id = change.node();
        var voters = new ArrayList<>(members.voters());
        var learners = new ArrayList<>(members.learners());
        if (change.isRemoval()) {
            voters.remove(id);
            learners.remove(id);
        } else if (!members.all().contains(id)) {
            learners.add(id); // it asks for promotion when a voter's place is free
        }
        return new Membership(voters, List.of(), learners);
    }
}
