package dev.gyre.core.simulation;

import dev.gyre.core.Administration;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.audit.Resource;
import dev.gyre.core.nemesis.FaultTarget;
import dev.gyre.core.nemesis.Nemesis;
import dev.gyre.core.simulation.AdminFault.Shutdown;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Administers one cluster while other faults strike. It carries out an {@link AdminPlan}, which needs simulated nodes, and the faults
 * {@code membership} and {@code wipe}, which also work with processes.
 *
 * <p>The operator wakes up periodically. A procedure is a queue of stages, each of which is attempted at every wake-up
 * until it succeeds. One procedure runs at a time, except that a wipe may overlap a change of members.
 *
 * <p>The operator is responsible but not omniscient. It knows what a {@link MemberSurvey} reports, and nothing about
 * partitions, crashes or the contents of disks. Its rules, which {@link Simulation#administration(AdminPlan)} lists,
 * keep one invariant: at most one voter lacks data that it once had, and it is never the only voter. A correct service
 * therefore loses nothing, and recovers once the other faults end.
 */
final class Operator {
    private static final Duration WAKE_INTERVAL = Duration.ofMillis(50);
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(300);
    private static final Duration LATE_START = Duration.ofMillis(500);

    /** Long enough for an election and some writes, and for a leader to notice that a member is down. */
    private static final Duration ABSENCE = Duration.ofSeconds(1);

    /** Long enough for several elections and some requests of clients. */
    private static final Duration OUTAGE = Duration.ofSeconds(2);

    /** With fewer voters, an exclusion would leave the data on a single one. */
    private static final int EXCLUSION_VOTERS_MIN = 3;

    private final FaultTarget target;
    private final Timeline timeline;
    private final List<String> machines;
    private final Operators.Access access;
    private final List<String> arguments;
    private final Consumer<String> journal;
    private final Consumer<Nemesis.Step> changes;
    private final MemberSurvey survey;
    private final ArrayDeque<AdminPlan.Step> planned;
    private final ArrayDeque<Stage> stages = new ArrayDeque<>();
    private final List<AdminPlan.Step> completed = new ArrayList<>();

    /** The nodes that are members except while they are {@link #excluded}. */
    private final Set<String> returning = new TreeSet<>();

    /** The node that the fault {@code membership} keeps out of the cluster. */
    private Optional<String> excluded = Optional.empty();

    /** The node that is being added or removed, if a wipe may overlap that. */
    private @Nullable String changing;

    private long stageBeganNanos;
    private long nextRequestNanos;
    private boolean isWindingUp;

    /** @param goal completes the sentence "the operator still waits for" */
    private record Stage(String goal, BooleanSupplier attempt) {}

    /**
     * @param machines the founders and the nodes that may join; only the founders are switched on
     * @param journal receives a sentence for everything that the operator does
     * @param changes receives the start and the end of each change that the fault {@code membership} causes
     */
    Operator(
            FaultTarget target,
            List<String> machines,
            List<String> founders,
            Operators.Access access,
            AdminPlan plan,
            Consumer<String> journal,
            Consumer<Nemesis.Step> changes) {
        this.target = target;
        this.timeline = target.agenda().timeline();
        this.machines = machines.stream().sorted().toList();
        this.access = access;
        this.arguments = target.simulated(founders.getFirst())
                .map(founder -> founder.identity().arguments())
                .orElse(List.of());
        this.journal = journal;
        this.changes = changes;
        this.survey = new MemberSurvey(this.machines, founders, access);
        this.planned = new ArrayDeque<>(plan.steps());
        timeline.after(WAKE_INTERVAL.toNanos(), this::wake);
    }

    /** Returns whether a node belongs to this operator's cluster, or may join it. */
    boolean administers(String node) {
        return machines.contains(node);
    }

    /** Returns the voters that were confirmed last. */
    List<String> voters() {
        return survey.voters();
    }

    /** Returns the steps that have been carried out. */
    List<AdminPlan.Step> completed() {
        return List.copyOf(completed);
    }

    /** Drops the steps that have not begun, finishes the current one, and waits for every member to catch up. */
    void windUp() {
        isWindingUp = true;
        planned.clear();
        then(() -> survey.expectToCatchUp(survey.voters()));
        awaitConfirmation();
    }

    /** Describes what is still missing for the success of {@link #windUp}, if anything. */
    Optional<String> unfinished() {
        return Optional.ofNullable(stages.peek())
                .map(Stage::goal)
                .or(() -> survey.recovering().isEmpty() ? Optional.empty() : Optional.of("every member to catch up"))
                .map(goal -> "the operator still waits for " + goal + "; "
                        + survey.describe(node ->
                                target.simulated(node).map(SimulatedNode::isUp).orElse(true)));
    }

    /**
     * Keeps a member out of the cluster until {@link #endExclusion}. It keeps running, and keeps its disk.
     *
     * @return the reason if the operator declines
     */
    Optional<String> exclude(String node) {
        var members = new TreeSet<>(returning);
        members.addAll(survey.voters());
        if (!members.contains(node) || members.size() < EXCLUSION_VOTERS_MIN) {
            return Optional.of(node + " is not one of at least " + EXCLUSION_VOTERS_MIN + " members");
        }
        excluded = Optional.of(node);
        return Optional.empty();
    }

    void endExclusion() {
        excluded = Optional.empty();
    }

    /**
     * Restarts a member on an empty disk, if the rules allow that now.
     *
     * @return the reason if they do not
     */
    Optional<String> wipeNow(String node) {
        if (!survey.recovering().isEmpty()) {
            return Optional.of(String.join(", ", survey.recovering()) + " must catch up first");
        }
        if (stages.isEmpty() ? !canSpareDisk(node, survey.voters()) : !mayWipeDuringChange(node)) {
            return Optional.of(node + " is not certain to be one of several voters");
        }
        wipe(node);
        return Optional.empty();
    }

    /**
     * Returns whether the disk of a node may be corrupted now. Corruption can destroy data just as a wipe does, so the
     * same rules apply. If it may, the operator replaces the disk a little later.
     */
    boolean toleratesCorruption(String node) {
        if (!stages.isEmpty() || !canSpareDisk(node, survey.voters()) || !areOthersIntact(node)) {
            return false;
        }
        stageBeganNanos = timeline.nowNanos();
        pause(OUTAGE);
        then(() -> wipe(node));
        return true;
    }

    private void wake() {
        survey.poll();
        while (!stages.isEmpty() && stages.element().attempt.getAsBoolean()) {
            stages.remove();
            stageBeganNanos = timeline.nowNanos();
        }
        var next = planned.peek();
        if (next != null && next.at().toNanos() <= timeline.nowNanos()) {
            consider(next);
        }
        if (stages.isEmpty()) {
            followExclusion();
        }
        timeline.after(WAKE_INTERVAL.toNanos(), this::wake);
    }

    /** Adds the nodes whose exclusion has ended, and only then removes the next. */
    private void followExclusion() {
        returning.stream()
                .filter(node -> !isExcluded(node) && !survey.voters().contains(node))
                .findFirst()
                .ifPresentOrElse(
                        this::readmit,
                        () -> excluded.filter(node ->
                                        mayLeave(node) && survey.voters().size() >= EXCLUSION_VOTERS_MIN)
                                .ifPresent(this::expel));
    }

    private boolean isExcluded(String node) {
        return excluded.equals(Optional.of(node));
    }

    /** A node that left without having caught up would stay empty, and could found a new cluster with the next wiped founder. */
    private boolean mayLeave(String node) {
        return survey.voters().contains(node) && !survey.recovering().contains(node);
    }

    private void expel(String node) {
        returning.add(node);
        change(Operators.REMOVE_MEMBER, node, service -> service.remove(node));
    }

    /** If the next exclusion has begun, simulated nodes are asked for its removal too, so that the cluster has two changes to deal with at once. */
    private void readmit(String node) {
        change(Operators.ADD_MEMBER, node, service -> {
            var answer = service.add(node);
            var next = excluded.filter(
                    other -> access instanceof Operators.Hooks && !other.equals(node) && mayLeave(other));
            if (next.isPresent()
                    && survey.recovering().isEmpty()
                    && survey.voters().size() > 1) {
                changing = null;
                returning.add(next.get());
                journal.accept("also requests the removal of " + next.get());
                var unused = service.remove(next.get()); // the survey reports the effect
            }
            return answer;
        });
        then(() -> survey.expectToCatchUp(List.of(node)));
    }

    /** Adds or removes a node for the fault {@code membership}. A removal is given up when the exclusion ends. */
    private void change(String kind, String node, Function<Administration, Promise<?>> request) {
        boolean isAddition = kind.equals(Operators.ADD_MEMBER);
        var goal = (isAddition ? "the addition of " : "the removal of ") + node;
        BooleanSupplier isCommitted = () -> survey.voters().contains(node) == isAddition;
        var refusals = new ArrayDeque<String>();
        changing = node;
        timeline.audit().faultBegan(goal, Resource.NODES);
        journal.accept("requests " + goal);
        changes.accept(new Nemesis.Step(kind, true, node));
        insist(
                goal,
                service -> {
                    var answer = request.apply(service);
                    answer.whenDone(outcome -> {
                        if (outcome instanceof Outcome.Failed<?>(var error)) {
                            refusals.clear();
                            refusals.add(error.code() + ": " + error.text());
                        }
                    });
                    return answer;
                },
                () -> isCommitted.getAsBoolean() || (!isAddition && !isExcluded(node)));
        then(() -> {
            changing = null;
            timeline.audit().faultEnded(goal);
            changes.accept(
                    isCommitted.getAsBoolean()
                            ? new Nemesis.Step(kind, false, Operators.COMMITTED)
                            : new Nemesis.Step(kind, false, "refused", Optional.ofNullable(refusals.peek())));
        });
    }

    private void consider(AdminPlan.Step step) {
        var fault = step.fault();
        if (!stages.isEmpty()) {
            if (fault instanceof AdminFault.Wipe(var node) && mayWipeDuringChange(node)) {
                wipe(node);
                completed.add(planned.remove());
            }
        } else if (!applies(fault)) {
            planned.remove();
        } else if (isFair(fault)) {
            planned.remove();
            stageBeganNanos = timeline.nowNanos();
            begin(fault);
            then(() -> {
                changing = null;
                completed.add(step);
            });
        }
    }

    private boolean applies(AdminFault fault) {
        return fault instanceof AdminFault.Add
                ? !survey.voters().contains(fault.node())
                : canSpareDisk(fault.node(), survey.voters());
    }

    private boolean isFair(AdminFault fault) {
        return switch (fault) {
            case AdminFault.Add add -> true;
            case AdminFault.Remove(var node, var shutdown) -> shutdown != Shutdown.BEFORE || areOthersIntact(node);
            case AdminFault.Wipe(var node) -> areOthersIntact(node);
            case AdminFault.WipeInOutage outage -> areOthersIntact(outage.node());
            case AdminFault.MistakenRemoval removal -> survey.recovering().isEmpty();
        };
    }

    /** The change may or may not have taken effect, so the wipe has to be fair in both cases. */
    private boolean mayWipeDuringChange(String node) {
        if (changing == null) {
            return false;
        }
        var certainVoters = new ArrayList<>(survey.voters());
        certainVoters.remove(changing);
        return canSpareDisk(node, certainVoters) && areOthersIntact(node);
    }

    private static boolean canSpareDisk(String node, List<String> voters) {
        return voters.contains(node) && voters.size() > 1;
    }

    private boolean areOthersIntact(String node) {
        return survey.recovering().stream().allMatch(node::equals);
    }

    private void begin(AdminFault fault) {
        if (fault instanceof AdminFault.Remove || fault instanceof AdminFault.MistakenRemoval) {
            returning.remove(fault.node());
        }
        switch (fault) {
            case AdminFault.Add add -> add(add);
            case AdminFault.Remove remove -> remove(remove);
            case AdminFault.Wipe(var node) -> wipe(node);
            case AdminFault.WipeInOutage(var node, var lagging) -> wipeInOutage(node, votersAmong(lagging, node));
            case AdminFault.MistakenRemoval(var node, var down) -> removeByMistake(node, votersAmong(down, node));
        }
    }

    private List<String> votersAmong(List<String> nodes, String except) {
        return nodes.stream()
                .filter(node -> survey.voters().contains(node) && !node.equals(except))
                .toList();
    }

    private void add(AdminFault.Add add) {
        var node = add.node();
        Function<Administration, Promise<?>> request = service -> service.add(node);
        changing = node;
        machine(node).switchOff();
        machine(node).wipe(joining(node, add.peers()));
        if (!add.startsFirst()) {
            journal.accept("requests the addition of " + node + " before starting it");
            survey.outdate();
            await("a leader", () -> send(request).isPresent());
            pause(LATE_START);
        }
        then(() -> {
            journal.accept("starts " + describe(node) + " and adds it");
            machine(node).switchOn();
        });
        insist("the addition of " + node, request, () -> survey.voters().contains(node));
        then(() -> survey.expectToCatchUp(List.of(node)));
    }

    private void remove(AdminFault.Remove remove) {
        var node = remove.node();
        boolean stopsFirst =
                remove.shutdown() == Shutdown.BEFORE && survey.voters().size() > 2;
        if (stopsFirst) {
            stop(List.of(node));
        } else {
            changing = node;
        }
        journal.accept("removes " + node);
        insist(
                "the removal of " + node,
                service -> service.remove(node),
                () -> !survey.voters().contains(node));
        // An empty node that kept running would stay empty, and could found a new cluster with the next wiped founder.
        boolean keepsRunning =
                remove.shutdown() == Shutdown.NEVER && !survey.recovering().contains(node);
        if (!stopsFirst && !keepsRunning) {
            then(() -> stop(List.of(node)));
        }
    }

    private void wipe(String node) {
        target.kill(node);
        target.wipe(node);
        access.wiped(node);
        var machine = target.simulated(node);
        // With its first arguments, a sole founder could not tell this start from its first, and would found again.
        machine.filter(it -> it.identity().nodeIds().size() == 1
                        && !it.identity().arguments().contains(Administration.JOIN))
                .ifPresent(it -> it.wipe(joining(node, survey.voters())));
        journal.accept("wipes " + node + " and restarts " + (machine.isPresent() ? describe(node) : "it"));
        machine.filter(SimulatedNode::isSwitchedOff)
                .ifPresentOrElse(SimulatedNode::switchOn, () -> target.restart(node));
        survey.expectToCatchUp(List.of(node));
    }

    private void wipeInOutage(String node, List<String> lagging) {
        var upToDate = new ArrayList<>(survey.voters());
        upToDate.removeAll(lagging);
        upToDate.remove(node);
        stop(lagging);
        pause(ABSENCE);
        then(() -> {
            stop(upToDate);
            wipe(node);
            start(lagging);
        });
        pause(OUTAGE);
        then(() -> start(upToDate));
    }

    private void removeByMistake(String node, List<String> down) {
        var answer = new Promise<Outcome<?>>();
        stop(down);
        pause(ABSENCE);
        then(survey::outdate);
        await("a leader", () -> {
            var sent = send(service -> service.remove(node));
            sent.ifPresent(reply -> {
                journal.accept("requests the removal of " + node + " by mistake");
                reply.whenDone(outcome -> answer.complete(new Outcome.Ok<>(outcome)));
            });
            return sent.isPresent() || hasWaited(OUTAGE);
        });
        await("an answer", () -> answer.isDone() || hasWaited(OUTAGE));
        then(() -> {
            if (answer.isDone() && answer.outcome().orThrow() instanceof Outcome.Failed<?>(var error)) {
                journal.accept("is refused: " + error.text());
            }
            start(down);
            survey.outdate();
        });
        awaitConfirmation();
    }

    /** Repeats a request until the confirmed voters show its effect. */
    private void insist(String goal, Function<Administration, Promise<?>> request, BooleanSupplier isReached) {
        then(survey::outdate);
        await(goal, () -> {
            if (survey.isCurrent() && isReached.getAsBoolean()) {
                journal.accept("sees the voters " + survey.voters());
                return true;
            }
            if (timeline.nowNanos() >= nextRequestNanos) {
                var unused = send(request); // the survey reports the effect, whatever the answer is
            }
            return false;
        });
    }

    /** Sends a request to the node that has confirmed the voters, and returns its answer if it could be sent. */
    private Optional<Promise<?>> send(Function<Administration, Promise<?>> request) {
        var leader = survey.leader();
        if (leader.isEmpty()) {
            return Optional.empty();
        }
        survey.outdate();
        nextRequestNanos = timeline.nowNanos() + RETRY_INTERVAL.toNanos();
        var answers = new ArrayList<Promise<?>>();
        if (access.progress(leader.get()).isPresent()) { // or it has restarted since
            access.administer(leader.get(), service -> answers.add(request.apply(service)));
        }
        return answers.stream().findFirst();
    }

    private void stop(List<String> nodes) {
        if (!nodes.isEmpty()) {
            journal.accept("stops " + String.join(", ", nodes));
            nodes.forEach(node -> machine(node).switchOff());
        }
    }

    private void start(List<String> nodes) {
        if (!nodes.isEmpty()) {
            journal.accept("starts " + String.join(", ", nodes));
            nodes.forEach(node -> machine(node).switchOn());
        }
    }

    private SimulatedNode.Identity joining(String node, List<String> peers) {
        var nodeIds = new TreeSet<>(peers);
        nodeIds.add(node);
        var words = new ArrayList<>(arguments);
        words.add(Administration.JOIN);
        return new SimulatedNode.Identity(node, List.copyOf(nodeIds), List.copyOf(words));
    }

    private String describe(String node) {
        var identity = machine(node).identity();
        return node + (identity.arguments().contains(Administration.JOIN) ? " to join" : " as a founder") + " (peers "
                + String.join(", ", identity.nodeIds()) + ")";
    }

    private SimulatedNode<?, ?> machine(String id) {
        if (!administers(id)) {
            throw new IllegalStateException(id + " is reported as a member, but the nodes are " + machines);
        }
        return target.simulated(id).orElseThrow();
    }

    private void then(Runnable action) {
        await("its next turn", () -> {
            action.run();
            return true;
        });
    }

    private void pause(Duration duration) {
        await("time to pass", () -> hasWaited(duration));
    }

    /**
     * Once the faults have ended the operator stops waiting, so that no node is kept down during the settling phase.
     */
    private boolean hasWaited(Duration duration) {
        return isWindingUp || timeline.nowNanos() - stageBeganNanos >= duration.toNanos();
    }

    private void awaitConfirmation() {
        await("a leader that confirms the members", survey::isCurrent);
    }

    private void await(String goal, BooleanSupplier attempt) {
        stages.add(new Stage(goal, attempt));
    }
}
