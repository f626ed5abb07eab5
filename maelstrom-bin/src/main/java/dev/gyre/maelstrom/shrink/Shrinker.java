package dev.gyre.maelstrom.shrink;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.MessageStory;
import dev.gyre.core.simulation.NodeOutput;
import dev.gyre.core.simulation.Reduction;
import dev.gyre.maelstrom.engine.RunObserver;
import dev.gyre.maelstrom.journal.JournalEntry;
import dev.gyre.maelstrom.nemesis.ScheduledFault;
import dev.gyre.maelstrom.shrink.ScriptRunner.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Shrinks a failing run. It removes faults, then operations, then nodes and clients, then time, as long as the run
 * fails in the same way, and repeats this until nothing more can be removed.
 */
public final class Shrinker {
    /** The maximum number of attempts. Most runs need 100 to 500, of 5 to 100 ms each, and the user is waiting. */
    private static final int RUNS_MAX = 1_000;

    /** The length to which irrelevant pauses are shortened: usually enough for messages between nodes to arrive. */
    private static final long PAUSE_NANOS = 1_000_000;

    private final ScriptRunner subject;
    private final FailureSignature reason;
    private final BiConsumer<Script, Integer> progress;
    /** The scripts already found not to reproduce the failure. */
    private final Set<Script> useless = new HashSet<>();

    private int runs;

    private Shrinker(ScriptRunner subject, FailureSignature reason, BiConsumer<Script, Integer> progress) {
        this.subject = subject;
        this.reason = reason;
        this.progress = progress;
    }

    /**
     * The result of shrinking.
     *
     * @param before the original run
     * @param after the smallest run found that fails in the same way
     * @param messages the messages of the smallest run
     * @param runs the number of attempts
     */
    public record Shrunk(Outcome before, Outcome after, MessageStory messages, int runs) {}

    /**
     * Shrinks a run.
     *
     * @param from the script to start from, or empty for the run that the seed determines
     * @param progress receives the smallest script so far and the number of attempts, once per attempt
     * @return the result, or empty if the run does not fail or its failure cannot be reproduced from its script
     */
    public static Optional<Shrunk> shrink(
            ScriptRunner subject, Optional<Script> from, BiConsumer<Script, Integer> progress) {
        var before = subject.run(from);
        var reason = FailureSignature.of(before.results());
        if (reason.isEmpty()) {
            return Optional.empty();
        }
        var shrinker = new Shrinker(subject, reason.get(), progress);
        if (!shrinker.fails(before.script(), before.script())) {
            return Optional.empty();
        }
        var smallest = shrinker.smallest(before.script());
        var messages = new MessageStory();
        var after = subject.run(Optional.of(smallest), new Listener(messages));
        after.run()
                .failure()
                .filter(failure -> !failure.node().isEmpty())
                .ifPresent(failure -> messages.failed(
                        after.nanos(), failure.node(), failure.sentence().replaceFirst("^Node \\S+ ", "")));
        return Optional.of(new Shrunk(before, after, messages, shrinker.runs));
    }

    private record Listener(MessageStory story) implements RunObserver {
        @Override
        public boolean wantsMessages() {
            return true;
        }

        @Override
        public void log(long atNanos, String node, String line) {
            if (!line.startsWith("\t")) { // the frames of a stack trace would crowd out the other lines
                story.logged(new NodeOutput.Line(atNanos, node, line));
            }
        }

        @Override
        public void message(JournalEntry entry) {
            var letter = Letter.ofBody(entry.src(), entry.dest(), (ObjectNode) entry.body());
            switch (entry) {
                case JournalEntry.Sent sent -> story.sent(sent.atNanos(), sent.messageId(), letter);
                case JournalEntry.Received received -> story.received(received.atNanos(), received.messageId(), letter);
                case JournalEntry.Dropped dropped -> story.dropped(dropped.messageId(), dropped.reason());
            }
        }
    }

    private Script smallest(Script from) {
        var smallest = from;
        while (true) {
            var before = smallest;
            smallest = withFewerFaults(smallest);
            smallest = withFewerRequests(smallest);
            smallest = withFewerNodes(smallest);
            smallest = inLessTime(smallest);
            if (smallest.equals(before)) {
                return smallest;
            }
        }
    }

    /** Returns whether a script reproduces the failure. Always false once the attempts are used up. */
    private boolean fails(Script attempt, Script smallest) {
        if (runs >= RUNS_MAX || useless.contains(attempt)) {
            return false;
        }
        runs++;
        progress.accept(smallest, runs);
        var outcome = subject.run(Optional.of(attempt));
        boolean fails = FailureSignature.of(outcome.results()).equals(Optional.of(reason));
        if (!fails) {
            useless.add(attempt);
        }
        return fails;
    }

    /** Returns {@code attempt} if it reproduces the failure, and otherwise {@code smallest}. */
    private Script smallerOf(Script smallest, Script attempt) {
        return !attempt.equals(smallest) && fails(attempt, smallest) ? attempt : smallest;
    }

    private Script withFewerFaults(Script from) {
        var script = smallerOf(from, from.withoutRescales());
        var base = script;
        script = base.withFaults(
                Reduction.smallest(base.schedule().faults(), faults -> fails(base.withFaults(faults), base)));
        for (int i = 0; i < script.schedule().faults().size(); i++) {
            script = withFewerVictims(script, i);
        }
        return script;
    }

    /** Removes as many targets from one fault as possible. */
    private Script withFewerVictims(Script script, int index) {
        var strike = script.schedule().faults().get(index);
        if (strike.what().size() < 2 || strike.fault().equals("partition")) {
            return script;
        }
        var fewest = Reduction.smallest(
                strike.what(), what -> !what.isEmpty() && fails(replaced(script, index, strike.on(what)), script));
        return replaced(script, index, strike.on(fewest));
    }

    private static Script replaced(Script script, int index, ScheduledFault strike) {
        var faults = new ArrayList<>(script.schedule().faults());
        faults.set(index, strike);
        return script.withFaults(faults);
    }

    private Script withFewerRequests(Script script) {
        return script.withRequests(Reduction.smallest(
                script.schedule().requests(), requests -> fails(script.withRequests(requests), script)));
    }

    private Script withFewerNodes(Script from) {
        var script = smallerOf(from, from.withOneClientPerNode());
        for (var node : from.nodes().reversed()) {
            boolean hasOthers = script.nodes().size() > 1 && script.workers() > 1;
            script = hasOthers ? smallerOf(script, script.without(node)) : script;
        }
        return script;
    }

    private Script inLessTime(Script from) {
        var script = from;
        List<Long> moments = script.moments();
        long last = moments.isEmpty() ? 0 : moments.getLast();
        script = smallerOf(script, script.until(Math.min(script.timeLimitNanos(), last + PAUSE_NANOS)));
        for (int i = moments.size() - 1; i >= 0; i--) {
            long pause = moments.get(i) - (i == 0 ? 0 : moments.get(i - 1) + PAUSE_NANOS);
            if (pause > 0) {
                script = smallerOf(script, script.earlier(moments.get(i), pause));
            }
        }
        return script;
    }
}
