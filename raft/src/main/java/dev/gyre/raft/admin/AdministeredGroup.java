package dev.gyre.raft.admin;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.log.LogText;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.RaftService;
import dev.gyre.raft.group.GroupProblems;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.membership.NodeChange;
import dev.gyre.raft.membership.NodeChanges;
import dev.gyre.raft.replicated.Admin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The administration of one group at one node. */
public final class AdministeredGroup {
    private static final Logger log = SafeLogger.of(AdministeredGroup.class);

    /** Enough for a member to sync a small file, and well below the timeout of a client. */
    private static final Duration ACKNOWLEDGE_TIMEOUT = Duration.ofSeconds(3);

    private final NodeContext<Admin, Runnable> node;
    private final boolean isMain;
    private final Peers peers;
    private final RaftService<?> raft;
    private final Supplier<List<Problem>> serviceProblems;
    private final SortedMap<String, AdministeredGroup> further;
    private final LeaderRequests leaderRequests;

    private @Nullable NodeChanges nodeChanges;
    private @Nullable StateAdmin state;
    private @Nullable SessionAdmin sessions;
    private Optional<BiFunction<String, GroupRequest.Claim, GroupRequest.Testimony>> witness = Optional.empty();
    private Function<List<String>, Promise<?>> follower = Promises::ok;

    private Function<String, Promise<?>> newcomerCheck = Promises::ok;
    private LongFunction<Promise<?>> refusals = index -> {
        throw new RpcError(ErrorCode.NOT_SUPPORTED, "only a Replica can refuse a command that is in its log");
    };

    /**
     * @param name the name of the group, or the empty string for the main group
     * @param further a view of the groups whose problems this one reports too. Operators look at the main group
     */
    AdministeredGroup(
            NodeContext<Admin, Runnable> node,
            String name,
            RaftService<?> raft,
            Supplier<List<Problem>> serviceProblems,
            SortedMap<String, AdministeredGroup> further) {
        this.further = further;
        this.node = node;
        isMain = name.isEmpty();
        this.raft = raft;
        this.serviceProblems = serviceProblems;
        raft.internals().addServiceProblems(serviceProblems);
        peers = new Peers(node, name);
        leaderRequests = new LeaderRequests(
                node,
                peers,
                raft,
                Duration.ofNanos(raft.internals().options().settings().timing().catchUpTimeoutNanos()));
    }

    /** Returns a context whose signals are actions, whatever those of the enclosing service are. */
    public NodeContext<?, Runnable> node() {
        return node;
    }

    public Peers peers() {
        return peers;
    }

    /** Delays the reply to each change of the members until {@code other}, which receives the voters, has followed it. */
    public void followedBy(Function<List<String>, Promise<?>> other) {
        follower = other;
    }

    /** Makes this the main group of the changes that concern all groups of a node. */
    void useNodeChanges(NodeChanges changes, String name) {
        nodeChanges = changes;
        changes.useMain(name, this::serveOrFail);
    }

    /** Returns the service that changes a node in all groups, unless this is a further group. */
    public Optional<NodeChanges> nodeChanges() {
        return Optional.ofNullable(nodeChanges);
    }

    /**
     * Removes a member. The main group removes it from all groups.
     *
     * @return a promise of the remaining voters
     */
    public Promise<List<String>> removeMember(String id) {
        return nodeChanges == null
                ? serveOrFail(new Admin.RemoveMember(id)).map(reply -> ((Admin.MembersOk) reply).voters())
                : nodeChanges.change(NodeChange.removing(id));
    }

    /** Refuses to add a node if {@code check}, which receives its id, fails. */
    public void checkNewcomersBy(Function<String, Promise<?>> check) {
        newcomerCheck = check;
    }

    private Promise<Admin> add(Admin.AddMember request, boolean mayForward) {
        Promise<?> checked = mayForward ? newcomerCheck.apply(request.node()) : Promises.ok(true);
        return Promises.andThen(checked, passed -> {
            requireRunning();
            return leaderRequests.add(request, mayForward);
        });
    }

    private Promise<Admin> followed(Promise<Admin> change) {
        return Promises.andThen(
                change,
                reply -> follower.apply(((Admin.MembersOk) reply).voters()).map(done -> reply));
    }

    /** Enables backups and restores. */
    public void manageState(StateAdmin admin) {
        state = admin;
    }

    /** Enables {@link GroupRequest.Refuse}, whose index is passed to {@code refuser}. */
    public void refuseBy(LongFunction<Promise<?>> refuser) {
        refusals = refuser;
    }

    /** Enables the requests that list and end sessions. */
    public void manageSessions(SessionAdmin admin) {
        sessions = admin;
    }

    /** Sets the function that answers the claim of another member, whose id it receives too. */
    public void testifyBy(BiFunction<String, GroupRequest.Claim, GroupRequest.Testimony> answers) {
        witness = Optional.of(answers);
    }

    GroupRequest.AskStateOk answer(String sender, GroupRequest.AskState request) {
        var activity = state().activity();
        var testimony = request.claim().flatMap(claim -> witness.map(answers -> answers.apply(sender, claim)));
        return new GroupRequest.AskStateOk(activity.isBusy(), activity.canLead(), activity.snapshotIndex(), testimony);
    }

    /** Takes note of changes of the leader and the members, which may fulfil a request that was forwarded. */
    public void onEvent(RaftEvent<?> event) {
        if (event instanceof RaftEvent.LeaderChanged<?> changed) {
            leaderRequests.leaderChanged(changed.leader());
        } else if (event instanceof RaftEvent.MembershipChanged<?> changed && changed.isSettled()) {
            leaderRequests.membershipSettled(changed.members());
        }
    }

    /** Returns the problems of the group and its host, of the enclosing service, and of the further groups. */
    public List<Problem> findings() {
        var findings = new LinkedHashSet<>(raft.findings());
        findings.addAll(serviceProblems.get());
        var byGroup = new TreeMap<String, List<Problem>>();
        further.forEach(
                (name, group) -> byGroup.put(name, group.findingsWithoutHost().toList()));
        findings.addAll(GroupProblems.merge(byGroup));
        return LogText.problems(findings);
    }

    private Stream<Problem> findingsWithoutHost() {
        return Stream.concat(raft.internals().groupFindings().stream(), serviceProblems.get().stream())
                .distinct();
    }

    StateAdmin state() {
        requireRunning();
        if (state == null) {
            throw new RpcError(
                    ErrorCode.NOT_SUPPORTED,
                    "this service manages its own state, so it cannot be backed up or restored with these requests;"
                            + " only a Replica or a ReplicatedNode can");
        }
        return state;
    }

    Promise<GroupRequest> refuse(GroupRequest.Refuse request) {
        requireRunning();
        return logged(request, refusals.apply(request.index()).map(done -> new GroupRequest.RefuseOk()));
    }

    private SessionAdmin sessions() {
        requireRunning();
        if (sessions == null) {
            throw new RpcError(ErrorCode.NOT_SUPPORTED, "only a Replica can list and end the sessions of its clients");
        }
        return sessions;
    }

    Promise<GroupRequest> listSessions() {
        return sessions().list().map(GroupRequest.SessionList::new);
    }

    Promise<GroupRequest> endSession(GroupRequest.EndSession request) {
        return logged(
                request,
                sessions().end(request.session()).map(done -> new GroupRequest.EndSessionOk(request.session())));
    }

    Promise<GroupRequest> abortRestore(GroupRequest.AbortRestore request) {
        return logged(request, state().abortRestore().map(GroupRequest.AbortRestoreOk::new));
    }

    /** Acknowledges a problem at this node. The main group reports the problems of all groups, and so covers them all. */
    public Promise<Boolean> acknowledge(RaftProblem code) {
        return isMain ? raft.groupsIn(node).acknowledge(code) : raft.acknowledge(code);
    }

    Promise<GroupRequest> acknowledge(GroupRequest.Acknowledge request) {
        requireRunning();
        var code = GroupProblems.acknowledgeable(request.code());
        var others = raft.status().core().membership().all().stream()
                .filter(member -> request.everywhere() && !member.equals(node.nodeId()))
                .toList();
        var replies = Promise.all(others.stream()
                .map(member -> peers.acknowledge(member, code.id(), ACKNOWLEDGE_TIMEOUT))
                .toList());
        return logged(
                request,
                Promises.andThen(
                        acknowledge(code),
                        isFoundHere -> replies.map(outcomes -> {
                            boolean isFound = isFoundHere;
                            var unreached = new ArrayList<String>();
                            for (int i = 0; i < others.size(); i++) {
                                if (outcomes.get(i) instanceof Outcome.Ok<GroupRequest> reply) {
                                    isFound |= ((GroupRequest.AcknowledgeOk) reply.orThrow()).found();
                                } else {
                                    unreached.add(others.get(i));
                                }
                            }
                            return new GroupRequest.AcknowledgeOk(isFound, unreached);
                        })));
    }

    private void requireRunning() {
        if (!raft.isRunning()) {
            var text = new ArrayList<>(raft.problems());
            text.addFirst("this node is still reading its log");
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE, RaftProblem.GROUP_STARTING.problem(String.join("; ", text)));
        }
    }

    /** Serves a request of the enclosing service, and reports even an immediate refusal through the promise. */
    public Promise<Admin> serveOrFail(Admin request) {
        try {
            return serve(request, true);
        } catch (RpcError refusal) {
            return node.guarded(Promise.of(Outcome.of(refusal)));
        }
    }

    /** Serves a request. An error that a callback of the returned promise throws answers the current message. */
    public Promise<Admin> serve(Admin request, boolean mayForward) {
        requireRunning();
        if (request instanceof Admin.AddMember
                || request instanceof Admin.RemoveMember
                || request instanceof Admin.Transfer
                || request instanceof Admin.RestoreCommit) {
            return logged(request, dispatch(request, mayForward));
        }
        return dispatch(request, mayForward);
    }

    /** Records who made a change. Only completed changes are logged, so a client cannot fill the log with refusals. */
    private <T> Promise<T> logged(Object request, Promise<T> reply) {
        var client = node.principal().filter(principal -> !(principal instanceof Principal.Peer));
        reply.whenDone(outcome -> {
            if (client.isPresent() && outcome instanceof Outcome.Ok<T>(var done)) {
                log.info(
                        "{}: {} by {}: {}",
                        node.nodeId(),
                        request.getClass().getSimpleName(),
                        client.get().name(),
                        done);
            }
        });
        return reply;
    }

    private Promise<Admin> dispatch(Admin request, boolean mayForward) {
        return node.<Admin>guarded(
                switch (request) {
                    case Admin.Status() -> Promise.of(new Outcome.Ok<>(report().status()));
                    case Admin.AddMember add -> followed(add(add, mayForward));
                    case Admin.RemoveMember remove -> followed(leaderRequests.remove(remove, mayForward));
                    case Admin.Transfer transfer -> leaderRequests.transfer(transfer, mayForward);
                    case Admin.Backup(long id, int offset) ->
                        Promises.andThen(state().readBackup(id, offset), AdministeredGroup::backupOk);
                    case Admin.RestoreBegin(int size, var sha256) ->
                        state().beginUpload(size, sha256).map(AdministeredGroup::progress);
                    case Admin.RestorePart(long id, int offset, var bytes) ->
                        state().writeUpload(id, offset, bytes).map(AdministeredGroup::progress);
                    case Admin.RestoreCommit(long id) -> state().restore(id).<Admin>map(Admin.RestoreOk::new);
                    case Admin.RestoreCheck(long id, int size) ->
                        state().checkUpload(id, size).<Admin>map(checked -> new Admin.RestoreCheckOk());
                    default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
                });
    }

    private static Promise<Admin> backupOk(GroupRequest.BackupPart part) {
        if (part.size() > Integer.MAX_VALUE) {
            throw new RpcError(
                    ErrorCode.NOT_SUPPORTED,
                    "the backup has " + part.size()
                            + " bytes, but raft_backup serves less than 2 GiB: use raft-admin or AdminClient");
        }
        return Promises.ok(new Admin.BackupOk(part.backup(), (int) part.size(), part.bytes()));
    }

    private static Admin progress(GroupRequest.UploadProgress progress) {
        int received = Math.clamp(progress.received(), 0, Integer.MAX_VALUE);
        return new Admin.RestoreProgress(progress.restore(), received, progress.maxPartBytes());
    }

    GroupRequest.ReportOk report() {
        requireRunning();
        var status = raft.status();
        var core = status.core();
        var addresses = raft.addresses();
        var members = core.membership().all().stream()
                .map(id -> new Admin.Member(id, core.membership().isVoter(id), Optional.ofNullable(addresses.get(id))))
                .toList();
        // Measuring can reveal or resolve a problem, so it comes first.
        long stateBytes = state == null ? 0 : state.sizeBytes();
        var findings = findings();
        var reply = new Admin.StatusOk(
                core.id(),
                core.leadership().role().toString().toLowerCase(Locale.ROOT),
                core.leadership().term(),
                core.leadership().leader(),
                members,
                core.last().index(),
                core.commitIndex(),
                status.appliedIndex(),
                core.snapshot().last().index(),
                stateBytes,
                state == null ? Optional.empty() : state.quotaBytes(),
                findings.stream().map(Problem::text).toList());
        return new GroupRequest.ReportOk(reply, findings);
    }
}
