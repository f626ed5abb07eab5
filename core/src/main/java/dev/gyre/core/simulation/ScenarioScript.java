package dev.gyre.core.simulation;

import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.core.search.Shrinkable;
import dev.gyre.core.simulation.RecordingRandom.Action;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The parts of a scenario's run that shrinking can remove.
 *
 * @param groups the nodes of each role, beginning with the simulation's own
 * @param timeLimitNanos the length of the chaos phase
 * @param faults the faults of the nemesis
 * @param plan the planned faults
 * @param actions the executions of {@link SimulationRun#every} actions
 * @param settles false if the run ends after its chaos phase, with only the checks that hold at any time
 */
record ScenarioScript(
        List<Group> groups,
        long timeLimitNanos,
        List<ScheduledFault> faults,
        FaultPlan plan,
        List<Action> actions,
        boolean settles)
        implements Shrinkable<ScenarioScript> {
    /**
     * The nodes of one role.
     *
     * @param role its name, with which the ids of its nodes begin
     * @param administration the procedures of its operator, if it has one
     */
    record Group(String role, List<String> founders, Optional<AdminPlan> administration) {
        /** Returns the founders, followed by the nodes that the operator adds. */
        List<String> participants() {
            var added = procedures().stream()
                    .map(AdminPlan.Step::fault)
                    .filter(AdminFault.Add.class::isInstance)
                    .map(AdminFault::node);
            return Stream.concat(founders.stream(), added).distinct().toList();
        }

        /** Returns the founders, followed by all nodes that may join. Faults may name any of them. */
        List<String> machines() {
            var spare = administration.isPresent() ? AdminSwarm.spareNames(role, founders) : List.<String>of();
            return Stream.of(founders, spare, participants())
                    .flatMap(List::stream)
                    .distinct()
                    .toList();
        }

        private List<AdminPlan.Step> procedures() {
            return administration.orElse(AdminPlan.NONE).steps();
        }
    }

    /** Returns the founders of the simulation's own role. */
    List<String> nodes() {
        return groups.getFirst().founders;
    }

    boolean isAdministered() {
        return groups.stream().anyMatch(group -> group.administration.isPresent());
    }

    /** Returns some nodes of each role. */
    List<String> all(Function<Group, List<String>> nodesOf) {
        return groups.stream().flatMap(group -> nodesOf.apply(group).stream()).toList();
    }

    @Override
    public ScenarioScript until(long limitNanos) {
        var earlier = plan.steps().stream()
                .filter(step -> step.at().toNanos() < limitNanos)
                .toList();
        return new ScenarioScript(
                groups,
                limitNanos,
                ScheduledFault.until(faults, limitNanos),
                new FaultPlan(earlier),
                actions.stream()
                        .filter(action -> action.atNanos() <= limitNanos)
                        .toList(),
                settles);
    }

    @Override
    public ScenarioScript withFaults(List<ScheduledFault> others) {
        return new ScenarioScript(groups, timeLimitNanos, others, plan, actions, settles);
    }

    ScenarioScript withPlan(List<FaultPlan.Step> steps) {
        return new ScenarioScript(groups, timeLimitNanos, faults, new FaultPlan(steps), actions, settles);
    }

    @Override
    public ScenarioScript withPlanned(LongPredicate keepsNanos) {
        return withPlan(plan.steps().stream()
                .filter(step -> keepsNanos.test(step.at().toNanos())
                        || PlannedFaults.nameOf(step.fault()).isEmpty())
                .toList());
    }

    /** Returns this script with only the actions at the given times. */
    ScenarioScript withActionsAt(Set<Long> times) {
        return withActions(actions.stream()
                .filter(action -> times.contains(action.atNanos()))
                .toList());
    }

    ScenarioScript withoutSettling() {
        return new ScenarioScript(groups, timeLimitNanos, faults, plan, actions, false);
    }

    private ScenarioScript with(int index, Group group) {
        var others = new ArrayList<>(groups);
        others.set(index, group);
        return new ScenarioScript(others, timeLimitNanos, faults, plan, actions, settles);
    }

    private Part<ScenarioScript, ?> procedures(int index) {
        return new Part<ScenarioScript, AdminPlan.Step>(
                script -> script.groups.get(index).procedures(), (script, steps) -> {
                    var group = script.groups.get(index);
                    return script.with(index, new Group(group.role, group.founders, Optional.of(new AdminPlan(steps))));
                });
    }

    ScenarioScript withActions(List<Action> others) {
        return new ScenarioScript(groups, timeLimitNanos, faults, plan, List.copyOf(others), settles);
    }

    /** Removes a node of the simulation's own role. The services of other roles may have the ids of theirs built in. */
    private ScenarioScript withoutLastNode() {
        var own = groups.getFirst();
        var fewer = new Group(own.role, own.founders.subList(0, own.founders.size() - 1), own.administration);
        return with(0, fewer).withFaults(ScheduledFault.withoutNode(faults, own.founders.getLast()));
    }

    @Override
    public List<Part<ScenarioScript, ?>> parts() {
        var parts = new ArrayList<Part<ScenarioScript, ?>>();
        parts.add(new Part<ScenarioScript, FaultPlan.Step>(script -> script.plan.steps(), ScenarioScript::withPlan));
        IntStream.range(0, groups.size()).forEach(index -> parts.add(procedures(index)));
        parts.add(new Part<>(ScenarioScript::actions, ScenarioScript::withActions));
        return parts;
    }

    @Override
    public List<UnaryOperator<ScenarioScript>> smallerClusters() {
        return Collections.nCopies(nodes().size() - 1, ScenarioScript::withoutLastNode);
    }

    @Override
    public List<UnaryOperator<ScenarioScript>> shorterTimes() {
        return Collections.nCopies(Long.SIZE, script -> script.until(script.timeLimitNanos / 2));
    }

    @Override
    public String describeSize() {
        int procedures =
                groups.stream().mapToInt(group -> group.procedures().size()).sum();
        return Wording.count(all(Group::founders).size(), "node") + ", "
                + Wording.count(plan.steps().size() + faults.size(), "fault step")
                + (isAdministered() ? ", " + Wording.count(procedures, "administration step") : "")
                + " and " + Wording.count(actions.size(), "client action");
    }
}
