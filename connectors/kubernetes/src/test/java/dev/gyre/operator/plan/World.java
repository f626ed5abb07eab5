package dev.gyre.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.operator.api.JobSpec;
import dev.gyre.operator.api.JobStatus;
import dev.gyre.operator.plan.JobState.Phase;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A model of a job and its pods, which carries out the planner's steps and fails on any that would harm the job. */
final class World {
    static final String REFUSED = "refused";
    static final String CRASHING = "crashing";

    String image = "v1";
    int replicas;
    boolean suspend;
    JobSpec.@Nullable Savepoint savepoint;
    long generation = 1;

    JobStatus status = JobStatus.NONE;
    Optional<Observation.Advice> advice = Optional.empty();
    Phase phase = Phase.RUNNING;
    boolean hasLeader = true;
    boolean synced = true;
    boolean rescaling;
    boolean savepointsFail;
    Duration unreadyFor = Duration.ZERO;

    final NavigableMap<Integer, Pod> pods = new TreeMap<>();
    final Set<String> members = new TreeSet<>();
    final Set<String> otherProgram = new TreeSet<>();
    private final List<String> workers = new ArrayList<>();
    private int setReplicas;
    private int desiredWorkers;

    enum Life {
        PENDING,
        STARTED,
        TERMINATING
    }

    record Pod(String image, Life life) {}

    /** Creates a job that has settled. */
    World(int replicas) {
        this.replicas = replicas;
        setReplicas = replicas;
        desiredWorkers = replicas;
        for (int ordinal = 0; ordinal < replicas; ordinal++) {
            pods.put(ordinal, new Pod(image, Life.STARTED));
            members.add(PodState.node(ordinal));
        }
        workers.addAll(members);
        assertThat(reconcile()).isInstanceOf(Step.Settled.class);
    }

    Observation observe() {
        var spec = new JobSpec(
                image, List.of(), replicas, suspend, new JobSpec.Storage("1Gi", null), null, savepoint, null, null);
        var states = new ArrayList<PodState>();
        var refusals = new HashMap<String, String>();
        var alive = new TreeSet<String>();
        pods.forEach((ordinal, pod) -> {
            var node = PodState.node(ordinal);
            boolean started = pod.life() == Life.STARTED && !pod.image().equals(CRASHING);
            if (started && members.contains(node)) {
                alive.add(node);
            }
            if (alive.contains(node) && pod.image().equals(REFUSED)) {
                refusals.put(node, "the key groups differ");
            }
            boolean ready = hasLeader && alive.contains(node) && !refusals.containsKey(node);
            states.add(new PodState(
                    "job-" + ordinal,
                    ordinal,
                    pod.image().equals(image),
                    pod.life() == Life.TERMINATING,
                    started,
                    ready,
                    ready ? Duration.ZERO : unreadyFor));
        });
        var job = new JobState(
                phase,
                desiredWorkers,
                List.copyOf(workers),
                rescaling,
                alive,
                Set.copyOf(members),
                Set.copyOf(members),
                Set.copyOf(otherProgram),
                refusals,
                Optional.of(7L),
                1,
                List.of());
        return new Observation(
                generation,
                spec,
                status,
                new Observation.Pods(setReplicas, synced, states),
                hasLeader ? Optional.of(job) : Optional.empty(),
                hasLeader ? "" : "no leader",
                advice);
    }

    /** Plans one step and carries it out. */
    Step reconcile() {
        var seen = observe();
        var step = Planner.next(seen);
        status = new Statuses(generation, Instant.EPOCH).during(seen, step, "");
        if (step instanceof Step.Action action) {
            perform(action, seen);
        }
        return step;
    }

    private void perform(Step.Action action, Observation seen) {
        switch (action) {
            case Step.ScalePods(int from, int to) -> {
                for (int ordinal = to; ordinal < from; ordinal++) {
                    assertThat(members).as("members when their pods go").doesNotContain(PodState.node(ordinal));
                }
                setReplicas = to;
            }
            case Step.ReplacePod(var name) -> replace(Integer.parseInt(name.substring("job-".length())), seen);
            case Step.AddNode(int ordinal) -> members.add(PodState.node(ordinal));
            case Step.RemoveNode(var node) -> {
                assertThat(workers).as("workers when one is removed").doesNotContain(node);
                members.remove(node);
            }
            case Step.Rescale(int count) -> {
                assertThat(ready(seen)).hasSizeGreaterThanOrEqualTo(count);
                desiredWorkers = count;
            }
            case Step.RescaleOnto(var nodes) -> {
                assertThat(ready(seen)).containsAll(nodes);
                desiredWorkers = nodes.size();
                workers.clear();
                workers.addAll(nodes);
            }
            case Step.Suspend() -> stop();
            case Step.Resume() -> {
                phase = Phase.RUNNING;
                status = status.resumed();
            }
            case Step.TakeSavepoint(var request) ->
                status = status.withSavepoint(
                        savepointsFail
                                ? JobStatus.Savepoint.failed(request.name(), "no such bucket")
                                : JobStatus.Savepoint.completed(request.name(), request.location()));
            case Step.Autoscale(var recommended) -> {
                replicas = recommended.replicas();
                generation++;
            }
        }
    }

    private void replace(int ordinal, Observation seen) {
        var ready = ready(seen);
        if (ready.contains(PodState.node(ordinal))) {
            assertThat(ready).as("ready nodes when one of them is replaced").containsAll(members);
        }
        pods.computeIfPresent(ordinal, (key, pod) -> new Pod(pod.image(), Life.TERMINATING));
    }

    private static List<String> ready(Observation seen) {
        return seen.pods().all().stream()
                .filter(PodState::ready)
                .map(PodState::node)
                .collect(Collectors.toList());
    }

    void stop() {
        phase = Phase.SUSPENDED;
        workers.clear();
    }

    /** Lets Kubernetes take one pod to the next stage of its life, and the job return to its desired workers. */
    void advance(int ordinal) {
        boolean wanted = ordinal < setReplicas;
        pods.compute(ordinal, (key, pod) -> {
            if (pod == null) {
                return wanted ? new Pod(image, Life.PENDING) : null;
            }
            return pod.life() == Life.TERMINATING
                    ? null
                    : new Pod(pod.image(), wanted ? Life.STARTED : Life.TERMINATING);
        });
        var ready = ready(observe());
        workers.retainAll(ready);
        for (var node : ready) {
            if (phase == Phase.RUNNING && workers.size() < desiredWorkers && !workers.contains(node)) {
                workers.add(node);
            }
        }
    }

    /** Runs until the job has settled, is blocked, or waits in vain, and returns the actions and the last step. */
    List<Step> run() {
        var steps = new ArrayList<Step>();
        int waits = 0;
        while (steps.size() < 200) {
            var step = reconcile();
            if (step instanceof Step.Action) {
                steps.add(step);
                waits = 0;
            } else if (!(step instanceof Step.Wait) || ++waits == 10) {
                steps.add(step);
                return steps;
            }
            for (int ordinal = 0; ordinal < 16; ordinal++) {
                advance(ordinal);
            }
        }
        throw new AssertionError("the planner does not come to rest: " + steps);
    }
}
