package dev.gyre.raft.membership;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Event;
import dev.gyre.core.Network;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Principal;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.Retry;
import dev.gyre.core.Role;
import dev.gyre.core.RpcError;
import dev.gyre.core.Service;
import dev.gyre.core.log.SafeLogger;
import dev.gyre.core.loop.DuplicateProtocol;
import dev.gyre.core.loop.Gate;
import dev.gyre.raft.MembershipProblem;
import dev.gyre.raft.RaftGroups;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.group.Group;
import dev.gyre.raft.group.Promises;
import dev.gyre.raft.node.GroupMultiplexer;
import dev.gyre.raft.replicated.Admin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.slf4j.Logger;

/**
 * The service that adds, removes and replaces nodes in all groups: those of a replica, of jobs, and of the program. A node has
 * one, which its main group and its jobs share.
 *
 * <p>The main group and the groups of jobs are changed through their owners. {@link ChangePlan} has the rules for all others,
 * and {@link ChangeRun} the order. Nothing is stored: repeating a request continues it, at any node.
 */
public final class NodeChanges implements Service<NodeRequest, Void> {
    private static final Logger log = SafeLogger.of(NodeChanges.class);

    /** How long a request waits for the end of its change, before it is answered with the progress so far. */
    private static final Duration REPLY_DELAY = Duration.ofSeconds(1);

    /** Changes get in each other's way, so more than a few at once are of no use. */
    private static final int RUNS_MAX = 16;

    /** Outlasts an election, or another change that is about to end. */
    private static final Retry MAIN_RETRY = Retry.upTo(8).withBackoff(Duration.ofMillis(200), Duration.ofSeconds(1));

    /** Outlasts an attempt to connect to a member's new address, and the leader's next revision of the addresses. */
    private static final Retry ADDRESS_RETRY =
            Retry.upTo(50).withBackoff(Duration.ofMillis(250), Duration.ofMillis(250));

    /** The main group of a node, and the function that serves a request to it, at its leader if necessary. */
    private record Main(String name, Function<Admin, Promise<Admin>> admin) {}

    private final NodeContext<NodeRequest, Void> node;
    private final NavigableMap<String, Group<?>> groups;
    private final GroupSurveys surveys;
    /** The runs that clients poll, by the ids of their requests. */
    private final SortedMap<Long, ChangeRun> runs = new TreeMap<>();

    private final List<ChangeRun> unfinished = new ArrayList<>();
    private Optional<Main> main = Optional.empty();
    private Optional<JobGroups> jobs = Optional.empty();

    private NodeChanges(NodeContext<NodeRequest, Void> node, GroupMultiplexer multiplexer) {
        this.node = node;
        groups = multiplexer.groups();
        surveys = new GroupSurveys(node, groups);
        multiplexer.checkGroupsBy(this::shortageOf);
    }

    /** Returns the service of a node that is being constructed, and embeds it first if necessary. */
    public static NodeChanges in(NodeContext<?, ?> node, RaftGroups<?> groups) {
        var multiplexer = groups.multiplexer();
        try {
            return node.embed(
                    NodeRequest.class, (NodeContext<NodeRequest, Void> own) -> new NodeChanges(own, multiplexer));
        } catch (DuplicateProtocol e) {
            return e.owner(NodeChanges.class).orElseThrow(() -> e);
        }
    }

    /** Names the main group, whose requests {@code admin} serves. */
    public void useMain(String name, Function<Admin, Promise<Admin>> admin) {
        main = Optional.of(new Main(name, admin));
    }

    public void useJobs(JobGroups jobGroups) {
        jobs = Optional.of(jobGroups);
    }

    /** Returns the names of the node's groups, as a view. */
    public Set<String> groupNames() {
        return groups.keySet();
    }

    public void useHosting(Hosting hosting) {
        surveys.use(hosting);
    }

    // ---- changes

    /**
     * Makes a change for the program of this node, which has a main group.
     *
     * @return a promise of the voters of the main group
     */
    public Promise<List<String>> change(NodeChange change) {
        var run = start(change, new OfMain(false));
        return node.guarded(run.end().map(done -> mainVoters()));
    }

    /** Makes a change like {@link #change} for an operator of the jobs, whose nodes then count as the cluster. */
    public Promise<?> changeForJobs(NodeChange change) {
        return start(change, new OfJobs()).end();
    }

    private ChangeRun start(NodeChange change, ChangeRun.Stages stages) {
        var run = new ChangeRun(node, surveys, change, stages);
        unfinished.forEach(earlier -> earlier.yieldTo(change));
        unfinished.add(run);
        run.end().whenDone(outcome -> unfinished.remove(run));
        run.start();
        return run;
    }

    private List<String> jobNames() {
        return jobs.map(JobGroups::names).orElse(List.of());
    }

    private Membership membersOf(String name) {
        var group = groups.get(name);
        return group != null && group.isRunning() ? group.coreStatus().membership() : Membership.NONE;
    }

    private List<String> mainVoters() {
        return main.map(it -> membersOf(it.name()).voters()).orElse(List.of());
    }

    private ChangePlan.Roles rolesAround(String home) {
        var excluded = jobNames();
        return new ChangePlan.Roles(
                home,
                main.map(Main::name),
                excluded::contains,
                name -> jobs.filter(it -> it.isBeside(name)).isPresent());
    }

    /** Changes the main group, unless it already is as requested. */
    private Promise<Boolean> changeMain(Admin request, RaftProblem redundant, ChangeRun run) {
        var group = main.orElseThrow();
        return MAIN_RETRY.call(
                node,
                () -> run.whileWanted(() -> group.admin().apply(request).then(outcome -> {
                    if (!(outcome instanceof Outcome.Failed<Admin>(var error))) {
                        run.changed(group.name());
                    } else if (error.code().equals(ErrorCode.PRECONDITION_FAILED)
                            && error.problem().is(redundant)) {
                        return Promises.ok(true);
                    }
                    return Promise.of(outcome.map(reply -> true));
                })));
    }

    private Promise<Boolean> changeJobs(Optional<String> id, boolean isRemoval, ChangeRun run) {
        if (id.isEmpty() || jobs.isEmpty()) {
            return Promises.ok(true);
        }
        var affected = jobNames().stream()
                .filter(name -> membersOf(name).all().contains(id.get()) == isRemoval)
                .toList();
        return (isRemoval
                        ? jobs.get().remove(id.get(), run::isWanted)
                        : jobs.get().add(id.get(), run::isWanted))
                .map(done -> {
                    affected.forEach(run::changed);
                    return true;
                });
    }

    /** Gives the jobs the joining node, and moves their work off the leaving one. */
    private Promise<Boolean> prepareJobs(ChangeRun run) {
        var leaving = run.change().leaving();
        return Promises.andThen(
                changeJobs(run.change().joining(), false, run),
                added -> leaving.isPresent() && jobs.isPresent()
                        ? jobs.get().relieve(leaving.get()).map(relieved -> true)
                        : Promises.ok(true));
    }

    private Promise<Boolean> removeFromJobsAndMain(ChangeRun run, boolean includesMain) {
        var leaving = run.change().leaving();
        return Promises.andThen(
                changeJobs(leaving, true, run),
                removed -> leaving.isPresent() && includesMain
                        ? changeMain(new Admin.RemoveMember(leaving.get()), RaftProblem.NOT_A_MEMBER, run)
                        : Promises.ok(true));
    }

    /** The stages of a change that was requested from the main group. */
    private final class OfMain implements ChangeRun.Stages {
        private final boolean isRepeated;
        private boolean correctsAddress;

        OfMain(boolean isRepeated) {
            this.isRepeated = isRepeated;
        }

        @Override
        public ChangePlan.Roles roles() {
            return rolesAround(main.orElseThrow().name());
        }

        @Override
        public void check(NodeChange change, Census census) {
            var members = census.membersOf(roles().home()).orElse(Membership.NONE);
            if (!members.all().contains(node.nodeId())) {
                throw new RpcError(
                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                        RaftProblem.NOT_A_MEMBER.problem(
                                node.nodeId() + " is not a member of the main group: ask another node"));
            }
            if (!members.isQuorum(census::hasAnswered)) {
                throw new RpcError(
                        ErrorCode.TEMPORARILY_UNAVAILABLE,
                        RaftProblem.NO_LEADER.problem(
                                node.nodeId() + " cannot reach a majority of " + members.voters()));
            }
            boolean isFinished = change.joining().filter(members::isVoter).isPresent();
            var stranger = change.leaving()
                    .filter(id -> census.groups().stream()
                            .noneMatch(known -> known.view().members().all().contains(id)));
            if (stranger.isPresent() && !isRepeated && !isFinished) {
                throw new RpcError(
                        ErrorCode.PRECONDITION_FAILED,
                        RaftProblem.NOT_A_MEMBER.problem(
                                stranger.get() + " is not a member; the members are " + members.all()));
            }
            // In a larger cluster, this is the state after an interruption. With three voters it is more likely a typo,
            // and a costly one.
            var lost = change.leaving()
                    .filter(id -> members.isVoter(id) && members.voters().size() == 3);
            if (isFinished && !isRepeated && lost.isPresent()) {
                throw new RpcError(
                        ErrorCode.PRECONDITION_FAILED,
                        RaftProblem.ALREADY_A_MEMBER.problem(change.joining().orElseThrow()
                                + " is already a voter, so only two would remain. Name a new node, or run remove-node "
                                + lost.get()));
            }
            var redundant =
                    change.joining().filter(id -> isFinished && change.leaving().isEmpty() && !isRepeated);
            correctsAddress =
                    redundant.isPresent() && otherStoredAddress(change).isPresent();
            if (redundant.isPresent() && !correctsAddress && hasNothingToJoin(redundant.get(), change, census)) {
                throw new RpcError(
                        ErrorCode.PRECONDITION_FAILED,
                        RaftProblem.ALREADY_A_MEMBER.problem(redundant.get() + " is already a member"));
            }
        }

        /** Returns the address that the main group has for the joining node, if the change names another. */
        private Optional<String> otherStoredAddress(NodeChange change) {
            return Optional.ofNullable(groups.get(roles().home()))
                    .filter(Group::isRunning)
                    .flatMap(group ->
                            change.joining().map(id -> group.addresses().get(id)))
                    .filter(stored ->
                            change.address().filter(at -> !at.equals(stored)).isPresent());
        }

        /** Waits for the leader to store a member's new address, which it does once the member has answered there. */
        private Promise<Boolean> awaitAddress(NodeChange change) {
            Promise<Boolean> stored = ADDRESS_RETRY.call(
                    node,
                    () -> otherStoredAddress(change).isEmpty()
                            ? Promises.ok(true)
                            : Promises.unavailable(
                                    RaftProblem.GROUP_CHANGE_IN_PROGRESS.problem("the address is not stored yet")));
            return stored.then(outcome -> Promise.of(
                    outcome instanceof Outcome.Ok
                            ? outcome
                            : Outcome.of(new RpcError(
                                    ErrorCode.PRECONDITION_FAILED,
                                    RaftProblem.ALREADY_A_MEMBER.problem(
                                            change.joining().orElseThrow()
                                                    + " is already a member, at "
                                                    + otherStoredAddress(change).orElse("another address")
                                                    + ". It does not answer at "
                                                    + change.address().orElseThrow()
                                                    + ", or has another address in its --advertise or --peers")))));
        }

        private boolean hasNothingToJoin(String id, NodeChange change, Census census) {
            var plan = new ChangePlan(change, census, roles());
            return plan.steps().isEmpty()
                    && plan.obstacles().isEmpty()
                    && jobNames().stream()
                            .allMatch(name -> membersOf(name).all().contains(id));
        }

        @Override
        public Promise<?> before(ChangeRun run) {
            if (correctsAddress) {
                return Promises.andThen(awaitAddress(run.change()), done -> prepareJobs(run));
            }
            var entered = run.change()
                    .joining()
                    .map(id -> changeMain(
                            new Admin.AddMember(id, run.change().address()), RaftProblem.ALREADY_A_MEMBER, run))
                    .orElseGet(() -> Promises.ok(true));
            return Promises.andThen(entered, done -> prepareJobs(run));
        }

        @Override
        public Promise<?> after(ChangeRun run) {
            return removeFromJobsAndMain(run, true);
        }
    }

    /** The stages of a change that was requested from the jobs. The main group gains a node like any other group. */
    private final class OfJobs implements ChangeRun.Stages {
        private boolean isInMain;

        @Override
        public ChangePlan.Roles roles() {
            return rolesAround(jobNames().isEmpty() ? "" : jobNames().getFirst());
        }

        @Override
        public void check(NodeChange change, Census census) {
            isInMain = main.flatMap(it -> census.membersOf(it.name()))
                    .filter(members -> members.all().stream().anyMatch(change::concerns))
                    .isPresent();
        }

        @Override
        public Promise<?> before(ChangeRun run) {
            return prepareJobs(run);
        }

        @Override
        public Promise<?> after(ChangeRun run) {
            return removeFromJobsAndMain(run, isInMain);
        }
    }

    // ---- problems

    /** Returns why a group has fewer voters than it should, if that is so. */
    private Optional<Problem> shortageOf(Group<?> group) {
        if (!group.isRunning()
                || group.leadership().leader().isEmpty()
                || jobNames().contains(group.name())) {
            return Optional.empty();
        }
        var members = group.coreStatus().membership();
        var cluster = new TreeSet<String>();
        main.ifPresent(it -> cluster.addAll(membersOf(it.name()).all()));
        jobNames().forEach(name -> cluster.addAll(membersOf(name).all()));
        if (!members.isVoter(node.nodeId())
                || !cluster.contains(node.nodeId())
                || surveys.hosting().follows(group.name())) {
            return Optional.empty();
        }
        boolean isHosted = !surveys.hosting().kindOf(group.name()).isEmpty();
        var strays = members.voters().stream()
                .filter(voter -> !cluster.contains(voter)
                        && (isHosted || !group.liveMembers().contains(voter)))
                .toList();
        if (!strays.isEmpty()) {
            return Optional.of(
                    MembershipProblem.GROUP_SHORT_OF_VOTERS.problem("the voters " + strays + " of the group \""
                            + group.name() + "\" have left the cluster. Run remove-node for each, while a majority of "
                            + members.voters() + " is running"));
        }
        boolean isIntended = group.options()
                .members()
                .filter(founders -> founders.voters().size() == 2)
                .isPresent();
        boolean isMain = main.filter(it -> it.name().equals(group.name())).isPresent();
        return ChangePlan.isShort(members, cluster.size()) && !isIntended && !isMain
                ? Optional.of(MembershipProblem.GROUP_SHORT_OF_VOTERS.problem("the group \"" + group.name()
                        + "\" has only the voters " + members.voters()
                        + ", and stops if one of them does. Run add-node for another node of the cluster"))
                : Optional.empty();
    }

    // ---- messages

    @Override
    public void step(Event<NodeRequest, Void> event, Network<NodeRequest> network) {
        if (event instanceof Event.Received<NodeRequest, Void>(var message)) {
            Promise<NodeRequest> reply = switch (message.payload()) {
                case NodeRequest.Change request -> serve(request, network);
                case NodeRequest.Survey request -> {
                    request.begins().ifPresent(later -> unfinished.forEach(run -> run.yieldTo(later)));
                    request.begins().ifPresent(surveys::introduce);
                    yield Promises.ok(surveys.page(request));
                }
                case NodeRequest.Exchange request -> surveys.exchange(request);
                default -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this message is a reply, not a request");
            };
            node.guarded(reply).whenDone(outcome -> network.reply(message, outcome.orThrow()));
        }
    }

    private Promise<NodeRequest> serve(NodeRequest.Change request, Network<NodeRequest> network) {
        var change = request.change();
        var gate = Gate.of(network);
        change.joining()
                .ifPresent(id ->
                        gate.require("raft_add_member", Role.ADMIN, () -> new Admin.AddMember(id, change.address())));
        change.leaving()
                .ifPresent(id -> gate.require("raft_remove_member", Role.ADMIN, () -> new Admin.RemoveMember(id)));
        if (change.leaving().equals(change.joining())) {
            throw new RpcError(ErrorCode.MALFORMED_REQUEST, "a change needs a leaving node, or another joining node");
        }
        if (main.isEmpty()) {
            throw new RpcError(ErrorCode.NOT_SUPPORTED, "this node has no main group");
        }
        var run = runOf(request, network.principal().map(Principal::name).orElse("a client"));
        run.renew();
        return run.end().withTimeout(node, REPLY_DELAY).then(outcome -> {
            if (run.end().isDone()) {
                runs.remove(request.id());
                run.end().outcome().orThrow();
            }
            return Promises.ok(run.progress(mainVoters()));
        });
    }

    private ChangeRun runOf(NodeRequest.Change request, String client) {
        runs.values().removeIf(ChangeRun::isAbandoned);
        var known = runs.get(request.id());
        if (known != null) {
            return known;
        }
        if (runs.size() == RUNS_MAX) {
            throw new RpcError(
                    ErrorCode.TEMPORARILY_UNAVAILABLE,
                    RaftProblem.GROUP_CHANGE_IN_PROGRESS.problem(RUNS_MAX + " changes of nodes are in progress"));
        }
        var run = start(request.change(), new OfMain(request.isRepeated()));
        runs.put(request.id(), run);
        run.end().whenDone(outcome -> {
            if (outcome instanceof Outcome.Ok) {
                log.info("{}: {} by {}", node.nodeId(), request.change(), client);
            }
        });
        return run;
    }
}
