package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** A recorded run with its analysis: where it failed, what happened before that, and which steps matter most. */
public final class Explanation {
    final Recorder run;
    final Symptoms symptoms;
    final Habits habits;
    final BitSet past;
    final Clues clues;
    private final Focus focus;

    /** The step that has failed or, after a check of the final state, the last one that matters. */
    final Step failure;

    /** The steps that matter, the most important first. */
    final List<KeySteps.Pick> picks;

    NoReturn noReturn = new NoReturn();

    /** A sentence about the step that was chosen for a debugger. */
    Optional<String> stop = Optional.empty();

    /**
     * Analyzes a run that has ended. If a node has failed, that is the failure. Otherwise it is the last of the blamed
     * operations, or of all operations if none is blamed.
     */
    public Explanation(Recorder run, List<Blame> blamed, String verdict) {
        if (run.steps.isEmpty()) {
            run.note("the run ends before any node has taken a step");
        }
        this.run = run;
        this.symptoms = Symptoms.of(run, blamed);
        this.habits = new Habits(run.steps, run.hasRoles());
        this.past = symptoms.causalPast(run.steps);
        this.focus = new Focus(verdict, symptoms, habits, run.lists);
        var steps = run.steps.subList(0, run.steps.indexOf(symptoms.end()) + 1);
        var remarks = new Remarks(steps, habits, focus, !symptoms.isOpen());
        if (run.hasRoles()) {
            var story = new Story(steps, symptoms, habits, focus);
            this.clues = Clues.of(verdict, symptoms, story);
            this.picks = new ArrayList<>(new Trail(story, symptoms, clues, remarks, run.checkedNodes).picks());
            picks.forEach(pick -> past.set(pick.step().number));
        } else {
            this.clues = Clues.NONE;
            this.picks = new ArrayList<>(KeySteps.of(run.steps, symptoms, past, habits, focus, remarks));
        }
        this.failure = picks.stream()
                .map(KeySteps.Pick::step)
                .max(Comparator.comparingInt(step -> step.number))
                .orElse(symptoms.end());
    }

    /** Returns the record of the run. */
    public Recorder recorder() {
        return run;
    }

    /**
     * Returns the changes of a step that do not follow from others: those of the focus, then the other essential ones, and
     * then the rest. Within each part, the fields that change least often come first, and each collection has one entry
     * before any has two.
     */
    List<Change> changes(Step step) {
        var paths = step.changes.stream().map(Change::path).collect(Collectors.toCollection(TreeSet::new));
        var direct = step.changes.stream()
                .filter(change -> !change.isSize() && !change.isImpliedBy(paths))
                .toList();
        var firsts = new TreeMap<String, Change>();
        direct.forEach(change -> firsts.putIfAbsent(change.field(), change));
        return direct.stream()
                .sorted(Comparator.comparing((Change change) -> !focus.contains(change))
                        .thenComparing(change -> !habits.isEssential(step, change))
                        .thenComparingDouble(change -> -clues.weightOf(change.describe()))
                        .thenComparing(change -> !change.equals(firsts.get(change.field())))
                        .thenComparingInt(habits::frequency))
                .toList();
    }

    /** Returns the {@link #changes} without counters and clocks. A clock that a restart resets may be a lease, so it stays. */
    List<Change> tellingChanges(Step step) {
        return changes(step).stream()
                .filter(change -> !run.hasRoles()
                        || !Habits.isGyres(step, change)
                        || (step.has(Effect.Kind.FAILURE) && change.isReplicated()))
                .filter(change -> focus.contains(change)
                        || !(habits.isCounter(change) || (habits.isClock(change) && step.kind != Step.Kind.RESTART)))
                .toList();
    }

    /** Searches for the point of no return, for as long as {@code budget} grants another run. */
    public void findNoReturn(NoReturn.Futures futures, BooleanSupplier budget) {
        // Futures part at a time, so each instant has one candidate: its most important step.
        var candidates = new TreeMap<Long, Step>();
        picks.forEach(pick -> candidates.putIfAbsent(pick.step().atNanos, pick.step()));
        run.steps.stream()
                .filter(step -> step.number < failure.number && !habits.isRoutine(step))
                .forEach(step -> candidates.putIfAbsent(step.atNanos, step));
        noReturn = NoReturn.search(List.copyOf(candidates.values()), futures, budget);
        noReturn.point().filter(point -> !point.equals(failure)).ifPresent(this::promote);
    }

    private void promote(Step step) {
        var pick = picks.stream()
                .filter(known -> known.step().equals(step))
                .findFirst()
                .orElse(new KeySteps.Pick(step, ""));
        picks.remove(pick);
        picks.add(Math.min(1, picks.size()), pick);
    }
}
