package dev.gyre.core.explain;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The record of one run. The host reports messages and faults here, and the activity of each node to its
 * {@link NodeRecorder}. Recording has no effect on the run, so the steps have the same numbers in every replay.
 */
public final class Recorder {
    /** Bounds the memory and the size of the page. Further steps are only counted. */
    static final int STEPS_MAX = 120_000;

    /** The number of values after which snapshots become shallow. Reading them takes a few seconds. */
    private static final long DEEP_VALUES_MAX = 4_000_000;

    /** The steps kept after the failure. Probing a large cluster can take far more than the failure itself did. */
    static final int AFTERMATH_STEPS = 2_000;

    private static final int PROGRESS_STEPS = 20_000;
    private static final int DEEP_ENTRIES = 100;
    private static final int SHALLOW_ENTRIES = 4;

    final List<Step> steps = new ArrayList<>();
    final List<Transmission> messages = new ArrayList<>();

    /** The types of the messages that clients have sent. */
    final Set<String> requestTypes = new TreeSet<>();

    /** The paths of the collections whose entries have indexes rather than keys. */
    final Set<String> lists = new TreeSet<>();

    /** The nodes whose state the last check has read. */
    final Set<String> checkedNodes = new TreeSet<>();

    /** Whether the last check depends on the state at the end of the run. */
    boolean checksFinalState;

    final Requests requests = new Requests();
    final Sources sources = new Sources();
    long probesFromNanos = Long.MAX_VALUE;
    private final Map<String, NodeRecorder> nodes = new TreeMap<>();
    private final Set<String> roles = new TreeSet<>();
    private final Map<String, Step> activeFaults = new LinkedHashMap<>();
    private final Map<List<SourceLine>, List<SourceLine>> stacks = new LinkedHashMap<>();

    /** The number of every thousandth step by its time, including the steps that are not kept. */
    private final NavigableMap<Long, Integer> milestones = new TreeMap<>();

    private final int skipped;
    private LongSupplier clock = () -> 0;
    private int count;
    private long failedNanos = Long.MAX_VALUE;
    private int stepsAfterFailure;
    private IntConsumer progress = reached -> {};
    private long valuesRead;
    private int chosenStep;
    private @Nullable Step chosen;

    /** Creates a recorder for the beginning of a run. */
    public Recorder() {
        this(0);
    }

    private Recorder(int skipped) {
        this.skipped = skipped;
    }

    /** Returns a recorder that keeps the steps up to the failure, if those were too many for this one. */
    public Optional<Recorder> forEnd(List<Blame> blamed) {
        var later = milestones.higherEntry(endNanos(blamed));
        int last = later == null ? count : later.getValue();
        return last > skipped + STEPS_MAX ? Optional.of(new Recorder(last - STEPS_MAX)) : Optional.empty();
    }

    private static long endNanos(List<Blame> blamed) {
        return blamed.stream().mapToLong(Blame::completedNanos).max().orElse(Long.MAX_VALUE);
    }

    /** Makes this recorder keep only a few steps after the blamed operations, if there are any. */
    Recorder endingAfter(List<Blame> blamed) {
        failedNanos = endNanos(blamed);
        return this;
    }

    /** Passes the number of steps to a listener at intervals. */
    Recorder reportingProgress(IntConsumer listener) {
        progress = listener;
        return this;
    }

    /** Sets the source of the run's time, in nanoseconds. */
    public void useClock(LongSupplier nowNanos) {
        clock = nowNanos;
    }

    /** Chooses the step that passes the {@link Breakpoint}. Zero chooses none. */
    public Recorder stopAt(int step) {
        chosenStep = step;
        return this;
    }

    /** Returns whether a step was chosen that the run does not have, or that runs no code. */
    public boolean hasMissedStop() {
        return chosenStep > 0 && (chosen == null || chosen.kind == Step.Kind.FAULT || chosen.kind == Step.Kind.CRASH);
    }

    /** Returns a sentence about the chosen step after the run, which says so if no debugger could stop there. */
    public String describeStop() {
        if (chosen == null) {
            return "There is no step " + chosenStep + ": choose one from 1 to " + count + ".";
        }
        if (hasMissedStop()) {
            return "Step " + chosenStep + " is a fault, which runs no code: choose a step of a node.";
        }
        return "Step " + chosenStep + " ran on " + chosen.node + ": " + chosen.title() + ". To stop there, set a"
                + " breakpoint on the caught exception " + StepReached.class.getName() + ".";
    }

    /** Returns the recorder of a node or a built-in service. */
    public NodeRecorder node(String id) {
        return nodes.computeIfAbsent(id, absent -> new NodeRecorder(this, id));
    }

    /** Records that a client or a node has sent a message. */
    public Transmission sent(String src, String dest, JsonNode body) {
        var message = new Transmission(nowNanos(), src, dest, body);
        if (message.isFromClient()) {
            requestTypes.add(message.type);
        } else {
            node(src).sent(message);
        }
        if (isKeeping() && !message.isOfRaft) {
            messages.add(message);
            requests.sent(message);
        }
        return message;
    }

    /** Records a fault without a duration, or an action of the operator. */
    public void note(String text) {
        newStep("", Step.Kind.FAULT, text).untilNanos = nowNanos();
    }

    /** Records the beginning of a fault, which lasts until {@link #faultEnded} is called with an equal key. */
    public void faultBegan(String key, String text) {
        faultEnded(key);
        var fault = newStep("", Step.Kind.FAULT, text);
        activeFaults.put(key, fault);
        // The nemesis reports a fault after it has struck, but a reader expects it before the crashes that it caused.
        for (int i = steps.size() - 2; i >= 0 && isKeeping(); i--) {
            var crash = steps.get(i);
            if (crash.kind != Step.Kind.CRASH || crash.atNanos != fault.atNanos) {
                break;
            }
            fault.number = crash.number++;
            Collections.swap(steps, i, i + 1);
        }
    }

    /** Records the end of a fault, if it is active. */
    public void faultEnded(String key) {
        var fault = activeFaults.remove(key);
        if (fault != null) {
            fault.untilNanos = nowNanos();
        }
    }

    /** Records the end of all faults whose keys start with {@code prefix}. */
    public void faultsEnded(String prefix) {
        List.copyOf(activeFaults.keySet()).stream()
                .filter(key -> key.startsWith(prefix))
                .forEach(this::faultEnded);
    }

    /** Records that the run was given up after its latest step, as in a livelock, and where its timer was set. */
    public void aborted(String text) {
        if (!steps.isEmpty() && !steps.getLast().has(Effect.Kind.FAILURE)) {
            var last = steps.getLast();
            last.effects.add(new Effect(Effect.Kind.FAILURE, text, last.timerSetAt));
        }
    }

    /** Records that the requests from a time on only confirmed that the cluster has recovered. */
    public void probesPassed(long fromNanos) {
        probesFromNanos = fromNanos;
    }

    /** Records that a check of the scenario begins, so that the earlier ones have passed. */
    public void checkBegins() {
        checkedNodes.clear();
        checksFinalState = false;
    }

    /** Records that the current check depends on the state at the end of the run, and on that of some nodes in particular. */
    public void checkReads(List<String> ids) {
        checkedNodes.addAll(ids);
        checksFinalState = true;
    }

    void runsApplication(String node) {
        roles.add(node.replaceFirst("\\d+$", "")); // a single cluster may have more than ten nodes
    }

    /** Returns whether the application runs in several roles, rather than in a single cluster. */
    boolean hasRoles() {
        return roles.size() > 1;
    }

    /** Returns the role of a node. Only one digit is removed from its id, because the names of shards end with digits too. */
    static String roleOf(String node) {
        return node.replaceFirst("\\d$", "");
    }

    /** Returns whether the current step is kept, rather than only counted. */
    public boolean isKeeping() {
        return (skipped == 0 || count > skipped)
                && count <= skipped + STEPS_MAX
                && stepsAfterFailure <= AFTERMATH_STEPS;
    }

    Step newStep(String node, Step.Kind kind, String label) {
        var step = new Step(++count, nowNanos(), node, kind, label);
        if (step.atNanos > failedNanos && !hasRoles()) { // another role may do the damage much later
            stepsAfterFailure++;
        }
        if (isKeeping() && count % PROGRESS_STEPS == 0) {
            progress.accept(count);
        }
        if (isKeeping()) {
            steps.add(step);
        }
        if (count % 1000 == 0) {
            milestones.putIfAbsent(step.atNanos, count);
        }
        if (isChosen(step)) {
            chosen = step;
        }
        return step;
    }

    boolean isChosen(Step step) {
        return step.number == chosenStep;
    }

    /** Returns the number of steps of the run, including those that were not kept. */
    int count() {
        return count;
    }

    long nowNanos() {
        return clock.getAsLong();
    }

    List<SourceLine> callers() {
        return stacks.computeIfAbsent(SourceLine.callers(sources), Function.identity());
    }

    /** Reads the state of a node. One that has read less than its share of the values stays deep, however busy the others are. */
    Snapshot snapshot(Map<String, ?> roots, long valuesReadByNode) {
        boolean isDeep = valuesRead < DEEP_VALUES_MAX || valuesReadByNode * nodes.size() < DEEP_VALUES_MAX;
        var snapshot = new Snapshot(roots, isDeep ? DEEP_ENTRIES : SHALLOW_ENTRIES);
        valuesRead += snapshot.size();
        lists.addAll(snapshot.lists());
        return snapshot;
    }
}
