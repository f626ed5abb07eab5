package dev.gyre.workloads.shrink;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.harness.ShrinkBudget;
import dev.gyre.core.search.Shrinker;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.MessageStory;
import dev.gyre.core.simulation.NodeOutput;
import dev.gyre.workloads.engine.RunObserver;
import dev.gyre.workloads.journal.JournalEntry;
import dev.gyre.workloads.shrink.ScriptRunner.Outcome;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A failing run of a workload, and its smallest version.
 *
 * @param before the original run
 * @param after the smallest run found that fails in the same way
 * @param messages the messages of the smallest run
 * @param runs the number of attempts
 * @param isMinimal whether the shrinker ran out of ideas, rather than out of its budget
 */
public record Shrunk(Outcome before, Outcome after, MessageStory messages, int runs, boolean isMinimal) {
    /** The maximum number of attempts on the command line. Most runs need 100 to 500, of 5 to 100 ms each. */
    public static final int RUNS_MAX = 2_000;

    /**
     * Shrinks a run.
     *
     * @param from the script to start from, or empty for the run that the seed determines
     * @param earlier the result of an earlier shrinking, from which this one continues if it still fails in the same way
     * @return the result, or empty if the run does not fail or its failure cannot be reproduced from its script
     */
    public static Optional<Shrunk> of(
            ScriptRunner subject, Optional<Script> from, Optional<Script> earlier, ShrinkBudget budget) {
        var before = subject.run(from);
        var signature = FailureSignature.of(before.results());
        Predicate<Script> reproduces = script ->
                FailureSignature.of(subject.run(Optional.of(script)).results()).equals(signature);
        if (signature.isEmpty() || !reproduces.test(before.script())) {
            return Optional.empty();
        }
        var smallest = Shrinker.shrink(earlier.filter(reproduces).orElse(before.script()), reproduces, budget);
        var messages = new MessageStory();
        var after = subject.run(Optional.of(smallest), new Listener(messages));
        after.run()
                .failure()
                .filter(failure -> !failure.node().isEmpty())
                .ifPresent(failure -> messages.failed(
                        after.nanos(), failure.node(), failure.sentence().replaceFirst("^Node \\S+ ", "")));
        return Optional.of(new Shrunk(before, after, messages, budget.runs(), !budget.isSpent()));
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
}
