package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Picks the few steps that explain a failure.
 *
 * <p>The causal past is both too much and too little. Heartbeats put nearly every step into it, and the cause is often
 * something that did not happen: a message that never arrived, a write that was not synced, a field that a restart did
 * not restore. So each method below looks for one kind of clue, and gives weight to the steps that show it. The steps
 * with the most weight are picked, and each pick devalues the steps that behave like it. The weights only express an
 * order: the failure, then direct evidence and faults, then context. They fade with each later fault, because the early
 * faults of a long run mostly serve to reproduce its timing.
 */
final class Ranking {
    private static final int PICKS_MAX = 18;
    private static final int CHAIN_MAX = 8;
    private static final int CAUSES_MAX = 16;
    private static final int FEW_SYMPTOMS = 4;
    private static final int SILENT_TICKS_MIN = 8;

    private static final double FAILURE = 1e9;
    private static final double EVIDENCE = 60;
    private static final double HINT = 40;
    private static final double CONTEXT = 25;
    private static final double NEGLIGIBLE = 12;

    private static final Pattern INTEGER = Pattern.compile("(?:" + Snapshot.SIZE + ")?(-?\\d{1,18})");

    private final List<Step> steps;
    private final Symptoms symptoms;
    private final BitSet past;
    private final Habits habits;
    private final Mentions mentions;

    /** The last step of each node that led directly to the failure. These steps acted on what their node knew. */
    private final Map<String, Step> readers = new TreeMap<>();

    private final Map<Step, Map<String, Double>> clues = new LinkedHashMap<>();

    /** The weights that steps inherit from their consequences. */
    private final Map<Step, Double> causes = new LinkedHashMap<>();

    /** The pairs of steps that diverge. One says little without the other. */
    private final Map<Step, Step> rivals = new LinkedHashMap<>();

    /** A step that matters, and the strongest reason why. The reason is empty if the step speaks for itself. */
    record Pick(Step step, String why) {}

    private Ranking(List<Step> all, Symptoms symptoms, BitSet past, Habits habits, Mentions mentions) {
        this.steps = all.subList(0, all.indexOf(symptoms.failure()) + 1);
        this.symptoms = symptoms;
        this.past = past;
        this.habits = habits;
        this.mentions = mentions;
        chain(symptoms.failure()).forEach(step -> readers.putIfAbsent(step.node, step));
    }

    /** Returns the steps that matter, the most important first. */
    static List<Pick> of(List<Step> all, Symptoms symptoms, BitSet past, Habits habits, Mentions mentions) {
        var ranking = new Ranking(all, symptoms, past, habits, mentions);
        ranking.weighSymptoms();
        ranking.weighCircumstances();
        ranking.weighBranches();
        ranking.weighValues();
        ranking.weighConflicts();
        ranking.weighMissingMessages();
        ranking.weighDisorder();
        ranking.weighCrashes();
        ranking.weighRegressions();
        ranking.weighSilence();
        ranking.weighRareEvents();
        return ranking.pick();
    }

    private void add(Step step, double weight, String why) {
        clues.computeIfAbsent(step, absent -> new LinkedHashMap<>()).merge(why, weight, Math::max);
    }

    /** Adds a clue, and passes some of its weight to the decisions that led to the step, such as an election. */
    private void addWithCauses(Step step, double weight, String why) {
        add(step, weight, why);
        double share = 0.6 * weight;
        var cause = step;
        for (int i = 0; i < CAUSES_MAX && cause.kind != Step.Kind.TIMER && cause.trigger != null; i++) {
            cause = cause.trigger;
            if (!cause.isStart() && !habits.essential(cause).isEmpty()) {
                causes.merge(cause, cause.has(Effect.Kind.WRITE) ? share : share / 2, Math::max);
                share *= 0.85;
            }
        }
    }

    /** Returns a step and those that led directly to it, latest first. A periodic timer ends the chain. */
    private List<Step> chain(Step last) {
        var chain = new ArrayList<Step>();
        for (var step = last; step != null && chain.size() < CHAIN_MAX; step = step.trigger) {
            chain.add(step);
            if (step.kind == Step.Kind.TIMER && (step.trigger == null || step.trigger.isStart())) {
                break;
            }
        }
        return chain;
    }

    /** The verdict already describes its operations, so only the last few outweigh the causes. */
    private void weighSymptoms() {
        double weight = symptoms.isExact() ? 2 * EVIDENCE : CONTEXT;
        for (var symptom : symptoms.steps().reversed()) {
            if (symptom.equals(symptoms.failure())) {
                add(symptom, FAILURE, "");
            } else if (symptoms.isDecided(symptom)) {
                add(symptom, Math.max(weight, NEGLIGIBLE), "");
                weight *= 0.7;
            } else {
                add(symptom, symptoms.steps().size() > FEW_SYMPTOMS ? NEGLIGIBLE : EVIDENCE, "");
                continue;
            }
            double share = symptom.equals(symptoms.failure()) && symptoms.isExact() ? HINT : CONTEXT;
            for (var step : chain(symptom)) {
                add(step, habits.isRoutine(step) || step.isStart() || isQuietSync(step) ? share / 4 : share, "");
                share *= 0.8;
            }
        }
    }

    private static boolean isQuietSync(Step step) {
        return step.kind == Step.Kind.SYNC
                && !step.hasFailedToSync
                && step.sent().isEmpty();
    }

    /** Weighs faults, operations and unusual steps. In a shrunk run, all faults and operations are necessary. */
    private void weighCircumstances() {
        double fault = EVIDENCE;
        double operation = 0.8 * HINT;
        double mentioned = HINT;
        double recency = 1;
        for (var step : steps.reversed()) {
            if (step.kind == Step.Kind.FAULT) {
                add(step, fault, "");
                fault *= 0.8;
            } else if (step.involvesClient()) {
                add(step, habits.makesProgress(step) ? operation : operation / 2, "");
                operation *= habits.makesProgress(step) ? 0.8 : 0.97;
                if (step.received != null && step.received.isFromClient() && mentions.areIn(step.received)) {
                    add(step, mentioned, "");
                    mentioned *= 0.8;
                }
            } else if (past.get(step.number) && !step.isStart() && !habits.isRoutine(step) && !isQuietSync(step)) {
                add(step, CONTEXT * recency * (habits.rarity(step) / 2 + 1.5 * habits.upheaval(step)), "");
                recency = Math.max(0.5, recency * 0.99);
            }
        }
    }

    /** Weighs the last step that took each branch of the code, the more the rarer the branch is. */
    private void weighBranches() {
        var takers = new LinkedHashMap<String, List<Step>>();
        for (var step : steps) {
            if (!step.isStart()) {
                habits.traits(step)
                        .forEach(trait -> takers.computeIfAbsent(trait, absent -> new ArrayList<>())
                                .add(step));
            }
        }
        for (var all : takers.values()) {
            var step = all.getLast();
            if (habits.isRoutine(step) || (step.received != null && step.received.isFromClient())) {
                continue;
            }
            // Ordinary requests run the best tested code, unlike timeouts and recovery.
            boolean isForClient = step.kind != Step.Kind.TIMER
                    && step.kind != Step.Kind.RAFT
                    && chain(step).stream().anyMatch(Step::involvesClient);
            double weight = (isForClient ? HINT : EVIDENCE) / Math.pow(all.size(), 0.25);
            double share = habits.essential(step).isEmpty() ? 0.5 : step.has(Effect.Kind.WRITE) ? 1 : 0.8;
            add(step, weight * share * (past.get(step.number) ? 1 : 0.5), "");
        }
    }

    /** Weighs the latest contradictions in each field. */
    private void weighConflicts() {
        var seen = new TreeMap<String, Integer>();
        for (var fork : Conflicts.forks(steps, habits).reversed()) {
            double weight = EVIDENCE / seen.merge(fork.change().field(), 1, (count, one) -> count + 2);
            addWithCauses(fork.later(), weight, "diverges from #" + fork.earlier().number);
            addWithCauses(fork.earlier(), weight, "diverges from #" + fork.later().number);
            rivals.putIfAbsent(fork.earlier(), fork.later());
            rivals.putIfAbsent(fork.later(), fork.earlier());
        }
        seen.clear();
        for (var reversal : Conflicts.reversals(steps, habits, symptoms).reversed()) {
            double weight = EVIDENCE / seen.merge(reversal.change().field(), 1, (count, one) -> count + 2);
            addWithCauses(reversal.later(), weight, "undoes #" + reversal.earlier().number);
        }
    }

    /** Weighs the last changes of the fields that hold the keys and values of the symptoms, where they were read. */
    private void weighValues() {
        var seen = new TreeSet<String>();
        double weight = EVIDENCE;
        for (var step : steps.reversed()) {
            var reader = readers.get(step.node);
            if (reader == null || step.number >= reader.number) {
                continue;
            }
            for (var change : habits.essential(step)) {
                if (seen.add(step.node + " " + change.path()) && !step.isStart()) {
                    double match = mentions.match(change);
                    if (match == 1) {
                        addWithCauses(step, weight, "last change of " + change.path());
                        weight *= 0.6;
                    } else if (match > 0) {
                        add(step, EVIDENCE * match * habits.rarity(step, change), "");
                    }
                }
            }
        }
    }

    /** Weighs the news that had not reached the nodes on which the failure arose. Retries count once. */
    private void weighMissingMessages() {
        var heardUpTo = new TreeMap<String, Long>();
        for (var step : steps) {
            if (step.received != null && habits.makesProgress(step)) {
                heardUpTo.merge(step.received.src + " " + step.node, step.received.sentNanos, Math::max);
            }
        }
        var seen = new TreeSet<String>();
        for (var step : steps) {
            for (var message : step.sent()) {
                var reader = readers.get(message.dest);
                if (reader == null
                        || step.number > reader.number
                        || message.dest.equals(message.src)
                        || !message.isMissingAt(reader)) {
                    continue;
                }
                boolean isOfSymptom =
                        step.kind != Step.Kind.TIMER && chain(step).stream().anyMatch(symptoms::isDecided);
                boolean isSuperseded = message.sentNanos < heardUpTo.getOrDefault(message.src + " " + message.dest, 0L);
                if ((isOfSymptom || !isSuperseded)
                        && seen.add(String.join(" ", message.src, message.dest, message.type, "" + isOfSymptom))) {
                    add(
                            step,
                            (isOfSymptom ? HINT : habits.isRoutine(step) ? CONTEXT / 2 : CONTEXT)
                                    * (message.loss == null && !isOfSymptom ? 0.5 : 1),
                            message.dest + " had not received this " + message.type + " by #" + reader.number);
                }
            }
        }
    }

    /** Weighs duplicated, overtaken and outdated messages. The more of them a run has, the less each one says. */
    private void weighDisorder() {
        var newest = new TreeMap<String, Step>();
        var restarts = new TreeMap<String, Long>();
        var bodies = new LinkedHashMap<String, Step>();
        var byType = new TreeMap<String, List<Pick>>();
        for (var step : steps) {
            var message = step.received;
            if (step.kind == Step.Kind.RESTART) {
                restarts.put(step.node, step.atNanos);
            }
            if (message == null || message.isFromClient() || !past.get(step.number)) {
                continue;
            }
            var link = message.src + " " + message.dest;
            var overtaker = newest.merge(link, step, (old, now) -> sentNanos(old) > sentNanos(now) ? old : now);
            var found = byType.computeIfAbsent(message.type, absent -> new ArrayList<>());
            boolean hasEffect = habits.makesProgress(step);
            var same = hasEffect ? bodies.put(link + " " + message.type + message.body, step) : null;
            if (!message.deliveries.getFirst().equals(step)) {
                if (hasEffect) {
                    var why = "duplicate of #" + message.deliveries.getFirst().number;
                    add(step, 2 * EVIDENCE * habits.upheaval(step), why);
                }
            } else if (same != null && !message.body.isEmpty() && message.inReplyTo < 0) {
                add(step, EVIDENCE * habits.upheaval(step), "same message as in #" + same.number);
            } else if (hasEffect && message.sentNanos < restarts.getOrDefault(step.node, 0L)) {
                found.add(new Pick(step, "sent before the restart"));
            } else if (!overtaker.equals(step) && !habits.isRoutine(step)) {
                found.add(new Pick(step, "overtaken by #" + overtaker.number));
                if (readers.containsKey(step.node) && mentions.areIn(message)) {
                    add(overtaker, HINT * habits.rarity(step), "");
                }
            }
        }
        byType.values()
                .forEach(found -> found.forEach(pick -> add(
                        pick.step, (habits.essential(pick.step).isEmpty() ? CONTEXT : HINT) / found.size(), pick.why)));
    }

    private static long sentNanos(Step delivery) {
        return Objects.requireNonNull(delivery.received).sentNanos;
    }

    /** Weighs restarts, the steps whose changes they undid, and the messages that were sent ahead of a lost write. */
    private void weighCrashes() {
        var writers = new LinkedHashMap<String, Step>();
        var lastStores = new TreeMap<String, Step>();
        var stored = storedFields();
        for (var step : steps) {
            if (step.hasFailedToSync) {
                add(step, step.sent().isEmpty() ? HINT : 1.5 * EVIDENCE, "");
            }
            for (var writer : step.unsynced) {
                add(writer, writer.sent().isEmpty() ? CONTEXT : 1.5 * EVIDENCE, "not synced before #" + step.number);
                add(step, CONTEXT, "");
            }
            step.unsynced.stream()
                    .filter(writer -> !writer.isStart())
                    .findFirst()
                    .ifPresent(writer -> weighLeaks(writer, step));
            if (step.kind == Step.Kind.RESTART && past.get(step.number)) {
                add(step, step.changes.isEmpty() ? CONTEXT : EVIDENCE, "");
                var forgotten = habits.essential(step);
                var acknowledgers = forgotten.stream()
                        .filter(change -> stored.contains(change.field()))
                        .flatMap(change -> Stream.ofNullable(writers.get(step.node + " " + change.path())))
                        .filter(writer -> writer.sent().stream().anyMatch(message -> message.inReplyTo >= 0))
                        .toList();
                acknowledgers.forEach(
                        writer -> add(writer, 1.4 * EVIDENCE, "acknowledged, but lost in #" + step.number));
                // Next to such a loss, the fields that are never stored would only distract.
                for (var change : acknowledgers.isEmpty() ? forgotten : List.<Change>of()) {
                    var writer = writers.get(step.node + " " + change.path());
                    // Raft applies its entries again.
                    if (writer != null && !writer.isStart() && writer.kind != Step.Kind.RAFT) {
                        double rarity = habits.rarity(writer, change) * habits.rarity(writer);
                        boolean isPartlyStored = writer.has(Effect.Kind.WRITE) && !change.isOfEntry();
                        add(
                                writer,
                                HINT * Math.max(isPartlyStored || mentions.match(change) > 0 ? 0.9 : 0, rarity),
                                "forgotten in #" + step.number);
                    }
                }
                Optional.ofNullable(lastStores.remove(step.node))
                        .ifPresent(store -> causes.merge(store, CONTEXT, Math::max));
            }
            if (!step.isStart() && (step.has(Effect.Kind.WRITE) || step.has(Effect.Kind.CALL))) {
                lastStores.put(step.node, step);
            }
            step.changes.forEach(change -> writers.put(step.node + " " + change.path(), step));
        }
    }

    /** Weighs the messages that may have revealed a write before a crash lost it. */
    private void weighLeaks(Step writer, Step crash) {
        int first = steps.getFirst().number;
        double weight = HINT;
        for (var step : steps.subList(Math.max(0, writer.number + 1 - first), crash.number - first)) {
            if (step.node.equals(crash.node) && !step.sent().isEmpty() && !habits.isRoutine(step)) {
                add(
                        step,
                        step.sent().stream().anyMatch(mentions::areIn) ? 1.5 * weight : weight,
                        "sends before #" + writer.number + " is synced");
                weight *= 0.85;
            }
        }
    }

    /**
     * Returns the fields that are evidently stored: a step changes them as it writes, and a restart sets them back to
     * another value than the initial one. A log may buffer a record, so not every step that changes them writes.
     */
    private Set<String> storedFields() {
        var initial = new TreeSet<String>();
        var written = new TreeSet<String>();
        var restored = new TreeSet<String>();
        for (var step : steps) {
            for (var change : step.changes) {
                if (step.kind == Step.Kind.START) {
                    initial.add(change.path() + " " + change.after());
                } else if (step.kind != Step.Kind.RESTART) {
                    if (step.has(Effect.Kind.WRITE)) {
                        written.add(change.field());
                    }
                } else if (change.after() != null && !initial.contains(change.path() + " " + change.after())) {
                    restored.add(change.field());
                }
            }
        }
        restored.retainAll(written);
        return restored;
    }

    /** Weighs the decrease of a number or a size that otherwise grows, such as a commit index or a log. */
    private void weighRegressions() {
        var increases = new TreeMap<String, Integer>();
        var decreases = new TreeMap<String, List<Step>>();
        for (var step : steps) {
            for (var change : step.isStart() ? List.<Change>of() : step.changes) {
                var before = INTEGER.matcher(String.valueOf(change.before()));
                var after = INTEGER.matcher(String.valueOf(change.after()));
                if (!before.matches() || !after.matches() || step.isOfRaft(change)) {
                    continue;
                }
                if (Long.parseLong(after.group(1)) > Long.parseLong(before.group(1))) {
                    increases.merge(change.field(), 1, Integer::sum);
                } else {
                    decreases
                            .computeIfAbsent(change.field(), absent -> new ArrayList<>())
                            .add(step);
                }
            }
        }
        decreases.forEach((field, where) -> {
            if (increases.getOrDefault(field, 0) >= 4 * where.size()) {
                where.forEach(step -> add(step, HINT / where.size(), field + " decreases"));
            }
        });
    }

    /** Weighs the moment from which a periodic timer no longer sends anything, as when a node waits forever. */
    private void weighSilence() {
        var ticks = new TreeMap<String, List<Step>>();
        for (var step : steps) {
            if (step.kind == Step.Kind.TIMER && readers.containsKey(step.node)) {
                ticks.computeIfAbsent(step.node + " " + step.label, absent -> new ArrayList<>())
                        .add(step);
            }
        }
        long healedNanos = steps.stream()
                .filter(step -> step.kind == Step.Kind.FAULT)
                .mapToLong(fault -> fault.untilNanos)
                .max()
                .orElse(0);
        for (var all : ticks.values()) {
            int silent = (int) all.reversed().stream()
                    .takeWhile(tick -> tick.sent().isEmpty())
                    .count();
            if (silent >= SILENT_TICKS_MIN && silent < all.size()) {
                add(all.get(all.size() - silent - 1), HINT, "");
                add(all.get(all.size() - silent), HINT, "from here on, this timer sends nothing");
                all.subList(all.size() - silent, all.size()).stream()
                        .filter(tick -> tick.atNanos > healedNanos)
                        .limit(1)
                        .filter(tick -> !tick.equals(all.get(all.size() - silent)))
                        .forEach(tick -> add(tick, HINT, "still sends nothing after the faults"));
            }
        }
    }

    /** Weighs timeouts and signals that hardly ever occur, because the code that handles them hardly ever runs. */
    private void weighRareEvents() {
        var byType = new TreeMap<String, List<Step>>();
        for (var step : steps) {
            var timer = step.kind == Step.Kind.TIMER ? Stream.of(habits.of(step).event()) : Stream.<String>empty();
            var signals = step.effects.stream()
                    .filter(effect -> effect.kind() == Effect.Kind.SIGNAL)
                    .map(Effect::type);
            Stream.concat(timer, signals)
                    .forEach(type -> byType.computeIfAbsent(type, absent -> new ArrayList<>())
                            .add(step));
        }
        for (var all : byType.values()) {
            for (var step : all) {
                double weight = readers.containsKey(step.node) ? 2 * EVIDENCE : EVIDENCE;
                add(step, past.get(step.number) ? Math.min(EVIDENCE, weight / all.size()) : 0, "");
            }
        }
    }

    private List<Pick> pick() {
        var weights = new LinkedHashMap<Step, Double>();
        int laterFaults = 0;
        for (var step : steps.reversed()) {
            weights.put(step, weight(step) * Math.max(0.3, Math.pow(0.85, Math.max(0, laterFaults - 2))));
            laterFaults += step.kind == Step.Kind.FAULT ? 1 : 0;
        }
        var picks = new ArrayList<Pick>();
        while (picks.size() < PICKS_MAX) {
            weights.values().removeIf(weight -> weight < NEGLIGIBLE);
            if (weights.isEmpty()) {
                break;
            }
            var best = Collections.max(weights.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            weights.remove(best);
            picks.add(new Pick(best, strongestReason(best)));
            weights.replaceAll((step, weight) -> weight * discount(step, best));
        }
        return picks;
    }

    /** Sums the clues of a step. Each counts less than the one before, because they often have one reason. */
    private double weight(Step step) {
        return clues.getOrDefault(step, Collections.emptyMap()).values().stream()
                        .sorted()
                        .reduce(0.0, (weaker, clue) -> clue + 0.6 * weaker)
                + causes.getOrDefault(step, 0.0);
    }

    /** Returns the factor for the weight of a step when another one has been picked. */
    private double discount(Step step, Step picked) {
        if (step.equals(rivals.get(picked))) {
            return 1.5;
        }
        if (step.kind == Step.Kind.FAULT
                || !habits.of(step).event().equals(habits.of(picked).event())) {
            return 1;
        }
        return habits.of(step).equals(habits.of(picked)) ? 0.65 : step.kind == Step.Kind.RAFT ? 1 : 0.85;
    }

    private String strongestReason(Step step) {
        return clues.getOrDefault(step, Collections.emptyMap()).entrySet().stream()
                .filter(clue -> !clue.getKey().isEmpty() && clue.getValue() >= NEGLIGIBLE)
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
    }
}
