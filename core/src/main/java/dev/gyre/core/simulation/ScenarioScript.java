package dev.gyre.core.simulation;

import dev.gyre.core.nemesis.ScheduledFault;
import dev.gyre.core.search.Shrinkable;
import dev.gyre.core.simulation.RecordingRandom.Action;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The parts of a scenario's run that shrinking can remove.
 *
 * @param nodes the nodes that found the cluster
 * @param timeLimitNanos the length of the chaos phase
 * @param faults the faults of the nemesis
 * @param plan the planned faults
 * @param administration the procedures of the operator, if there is one
 * @param actions the executions of {@link SimulationRun#every} actions
 */
record ScenarioScript(
        List<String> nodes,
        long timeLimitNanos,
        List<ScheduledFault> faults,
        FaultPlan plan,
        Optional<AdminPlan> administration,
        List<Action> actions)
        implements Shrinkable<ScenarioScript> {

    /** Returns the founders, followed by the nodes that the operator adds. */
    List<String> participants() {
        var added = procedures().stream()
                .map(AdminPlan.Step::fault)
                .filter(AdminFault.Add.class::isInstance)
                .map(AdminFault::node);
        return Stream.concat(nodes.stream(), added).distinct().toList();
    }

    /** Returns the founders, followed by all nodes that may join. Faults may name any of them. */
    List<String> machines() {
        var spare = administration.isPresent() ? AdminSwarm.spareNames(nodes) : List.<String>of();
        return Stream.of(nodes, spare, participants())
                .flatMap(List::stream)
                .distinct()
                .toList();
    }

    private List<AdminPlan.Step> procedures() {
        return administration.orElse(AdminPlan.NONE).steps();
    }

    @Override
    public ScenarioScript until(long limitNanos) {
        var earlier = plan.steps().stream()
                .filter(step -> step.at().toNanos() < limitNanos)
                .toList();
        return new ScenarioScript(
                nodes,
                limitNanos,
                ScheduledFault.until(faults, limitNanos),
                new FaultPlan(earlier),
                administration,
                actions);
    }

    @Override
    public ScenarioScript withFaults(List<ScheduledFault> others) {
        return new ScenarioScript(nodes, timeLimitNanos, others, plan, administration, actions);
    }

    ScenarioScript withPlan(List<FaultPlan.Step> steps) {
        return new ScenarioScript(nodes, timeLimitNanos, faults, new FaultPlan(steps), administration, actions);
    }

    private ScenarioScript withProcedures(List<AdminPlan.Step> steps) {
        return new ScenarioScript(nodes, timeLimitNanos, faults, plan, Optional.of(new AdminPlan(steps)), actions);
    }

    ScenarioScript withActions(List<Action> others) {
        return new ScenarioScript(nodes, timeLimitNanos, faults, plan, administration, List.copyOf(others));
    }

    private ScenarioScript withoutLastNode() {
        var fewer = ScheduledFault.withoutNode(faults, nodes.getLast());
        return new ScenarioScript(
                nodes.subList(0, nodes.size() - 1), timeLimitNanos, fewer, plan, administration, actions);
    }

    @Override
    public List<Part<ScenarioScript, ?>> parts() {
        return List.of(
                new Part<ScenarioScript, FaultPlan.Step>(script -> script.plan.steps(), ScenarioScript::withPlan),
                new Part<>(ScenarioScript::procedures, ScenarioScript::withProcedures),
                new Part<>(ScenarioScript::actions, ScenarioScript::withActions));
    }

    @Override
    public List<UnaryOperator<ScenarioScript>> smallerClusters() {
        return Collections.nCopies(nodes.size() - 1, ScenarioScript::withoutLastNode);
    }

    @Override
    public List<UnaryOperator<ScenarioScript>> shorterTimes() {
        return Collections.nCopies(Long.SIZE, script -> script.until(script.timeLimitNanos / 2));
    }

    @Override
    public String describeSize() {
        return Wording.count(nodes.size(), "node") + ", "
                + Wording.count(plan.steps().size() + faults.size(), "fault step")
                + (administration.isPresent()
                        ? ", " + Wording.count(procedures().size(), "administration step")
                        : "")
                + " and " + Wording.count(actions.size(), "client action");
    }
}
