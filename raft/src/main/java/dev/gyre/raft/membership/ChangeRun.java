package dev.gyre.raft.membership;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.raft.MembershipProblem;
import dev.gyre.raft.RaftProblem;
import dev.gyre.raft.group.GroupProblems;
import dev.gyre.raft.group.Promises;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One attempt at a {@link NodeChange}, at the node that has received the request.
 *
 * <p>The joining node enters the main group first, and the leaving node leaves it last, so the nodes in between can reach
 * each other. The other groups are changed in rounds, each of which takes a {@link Census} and carries out its
 * {@link ChangePlan}. Every step is a compare-and-set, so attempts at several nodes do not add up.
 *
 * <p>An attempt outlives an interrupted client by a few seconds, in which the change may be completed elsewhere and then
 * reversed. So the first census makes all nodes give up the attempts that would undo this one. The attempts at a node that
 * does not answer are abandoned while the censuses wait for it.
 */
final class ChangeRun {
    /** A small group mostly waits for its new member to start, but many large states should not be copied at once. */
    private static final int STEPS_IN_PROGRESS_MAX = 32;

    private static final Duration ROUND_PAUSE = Duration.ofMillis(200);

    /** Enough for an election, or for a node to start its groups. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A client that has not asked for this long has been interrupted, and its operator may want something else by now. */
    static final Duration ABANDONED_AFTER = Duration.ofSeconds(5);

    /** The steps that differ between a request to the main group and one to a job. */
    interface Stages {
        ChangePlan.Roles roles();

        /** Throws an {@link RpcError} if the change is sure to fail at this node. */
        void check(NodeChange change, Census census);

        /** Takes the steps before the other groups. */
        Promise<?> before(ChangeRun run);

        /** Takes the steps after the other groups. */
        Promise<?> after(ChangeRun run);
    }

    private final NodeContext<?, ?> node;
    private final GroupSurveys surveys;
    private final NodeChange change;
    private final Stages stages;
    private final Promise<Boolean> end = new Promise<>();
    private final SortedSet<String> changed = new TreeSet<>();

    /** The last refusal of each group that has yet to be changed. */
    private final SortedMap<String, List<Problem>> refusals = new TreeMap<>();

    private SortedMap<String, List<Problem>> obstacles = new TreeMap<>();
    private List<String> names = List.of();
    private List<String> skipped = List.of();
    private int fewestPending = Integer.MAX_VALUE;
    private long progressNanos;
    private long wantedUntilNanos = Long.MAX_VALUE;
    private boolean isSuperseded;

    ChangeRun(NodeContext<?, ?> node, GroupSurveys surveys, NodeChange change, Stages stages) {
        this.node = node;
        this.surveys = surveys;
        this.change = change;
        this.stages = stages;
    }

    void start() {
        var begun = Promises.andThen(surveys.census(change, true), census -> {
            surveys.introduce(change);
            stages.check(change, census);
            return whileWanted(() -> stages.before(this));
        });
        var others = Promises.andThen(begun, done -> {
            var result = new Promise<Boolean>();
            round(result);
            return result;
        });
        Promises.andThen(others, done -> whileWanted(() -> stages.after(this))).whenDone(this::finish);
    }

    /** Returns a promise of the end. It fails with a definite error only if no group has been changed. */
    Promise<Boolean> end() {
        return end;
    }

    /** Makes the run take no further step unless this is called again in time. */
    void renew() {
        wantedUntilNanos = node.nowNanos() + ABANDONED_AFTER.toNanos();
    }

    /** Makes the run take no further step if it would undo a change that has begun since. */
    void yieldTo(NodeChange later) {
        isSuperseded |= change.undoes(later);
    }

    NodeChange change() {
        return change;
    }

    /** Records that a group has been changed, or may have been. */
    void changed(String group) {
        changed.add(group);
    }

    /** Returns whether the run may take further steps. */
    boolean isWanted() {
        return !isAbandoned() && !isSuperseded;
    }

    boolean isAbandoned() {
        return node.nowNanos() > wantedUntilNanos;
    }

    NodeRequest.Progress progress(List<String> voters) {
        return new NodeRequest.Progress(
                end.isDone(),
                List.copyOf(changed),
                end.isDone()
                        ? names.stream().filter(name -> !changed.contains(name)).toList()
                        : List.of(),
                skipped,
                voters,
                GroupProblems.merge(obstacles));
    }

    /** Takes a step, unless the run has been abandoned or superseded. */
    Promise<Boolean> whileWanted(Supplier<Promise<?>> step) {
        return !isWanted()
                ? Promise.of(Outcome.of(new RpcError(
                        ErrorCode.ABORT,
                        RaftProblem.GROUP_CHANGE_ABORTED.problem(
                                isSuperseded
                                        ? "the opposite change was requested later"
                                        : "its client has stopped waiting"))))
                : step.get().map(done -> true);
    }

    /** Rounds are not chained, so their number affects neither memory nor the stack. */
    private void round(Promise<Boolean> result) {
        Promises.andThen(surveys.census(change, false), census -> whileWanted(() -> carryOut(census, result)))
                .whenDone(outcome -> {
                    if (!(outcome instanceof Outcome.Ok)) {
                        result.complete(outcome);
                    } else if (!result.isDone()) {
                        node.timers().delay(ROUND_PAUSE).whenDone(elapsed -> round(result));
                    }
                });
    }

    private Promise<?> carryOut(Census census, Promise<Boolean> result) {
        var plan = new ChangePlan(change, census, stages.roles());
        names = census.groups().stream()
                .map(Census.Known::view)
                .filter(view -> !view.members().all().isEmpty())
                .map(GroupView::name)
                .toList();
        skipped = plan.skipped();
        obstacles = plan.obstacles();
        plan.steps().stream()
                .filter(step -> refusals.containsKey(step.group()))
                .forEach(step -> obstacles.put(step.group(), refusals.get(step.group())));
        if (plan.steps().isEmpty() && obstacles.isEmpty()) {
            result.complete(new Outcome.Ok<>(true));
            return result;
        }
        var pending = new TreeSet<>(obstacles.keySet());
        plan.steps().forEach(step -> pending.add(step.group()));
        if (pending.size() < fewestPending) {
            fewestPending = pending.size();
            progressNanos = node.nowNanos();
        }
        // A leader ends a change by its own deadline, which may be much longer.
        boolean isCatchingUp = plan.steps().isEmpty()
                && obstacles.values().stream()
                        .anyMatch(reasons -> reasons.getFirst().is(RaftProblem.GROUP_CHANGE_IN_PROGRESS));
        if (node.nowNanos() - progressNanos > PATIENCE.toNanos() && !isCatchingUp && !obstacles.isEmpty()) {
            throw stalled();
        }
        var waiting = new ArrayDeque<>(plan.steps());
        return Promise.all(IntStream.range(0, STEPS_IN_PROGRESS_MAX)
                .mapToObj(i -> {
                    var drained = new Promise<Boolean>();
                    drain(waiting, drained);
                    return drained;
                })
                .toList());
    }

    private void drain(Queue<ChangePlan.Step> waiting, Promise<Boolean> drained) {
        while (!waiting.isEmpty() && isWanted()) {
            var step = waiting.remove();
            var reply = surveys.send(step);
            if (!reply.isDone()) {
                reply.whenDone(outcome -> {
                    note(step.group(), outcome);
                    drain(waiting, drained);
                });
                return;
            }
            note(step.group(), reply.outcome());
        }
        drained.complete(new Outcome.Ok<>(true));
    }

    private void note(String group, Outcome<NodeRequest> outcome) {
        switch (outcome) {
            case Outcome.Ok<NodeRequest> done -> {
                changed.add(group);
                refusals.remove(group);
            }
            case Outcome.Failed<NodeRequest>(var error) -> refusals.put(group, List.of(error.problem()));
            case Outcome.Unknown<NodeRequest>(var error) -> {
                changed.add(group);
                refusals.put(group, List.of(error.problem()));
            }
        }
    }

    private RpcError stalled() {
        var reasons = GroupProblems.merge(obstacles);
        var stays = change.leaving().map(id -> ". " + id + " stays in the cluster until it has left all groups");
        return new RpcError(
                ErrorCode.ABORT,
                new Problem(
                        reasons.getFirst().code(),
                        reasons.stream().map(Problem::text).collect(Collectors.joining("; ")) + stays.orElse("")));
    }

    private void finish(Outcome<Boolean> outcome) {
        if (outcome instanceof Outcome.Failed<Boolean>(var error) && !changed.isEmpty()) {
            end.complete(Outcome.of(new RpcError(
                    ErrorCode.TIMEOUT,
                    MembershipProblem.NODE_CHANGE_UNFINISHED.problem("the change is incomplete: " + error.text()
                            + ". Remove the cause, and repeat the request, which continues it"))));
        } else {
            end.complete(outcome);
        }
    }
}
