package dev.gyre.maelstrom.store;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.explain.Explanation;
import dev.gyre.core.explain.Recorder;
import dev.gyre.core.simulation.Letter;
import dev.gyre.core.simulation.MessageStory;
import dev.gyre.workloads.engine.RunResult;
import dev.gyre.workloads.journal.JournalEntry;
import dev.gyre.workloads.journal.JournalReader;
import dev.gyre.workloads.result.Results;
import dev.gyre.workloads.result.Story;
import dev.gyre.workloads.simulate.RecordingObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;

/** Explains a run that cannot be repeated, such as one of processes, from its journal. It has no fields or lines. */
public final class JournalExplainer {
    private JournalExplainer() {}

    /** Returns the explanation of a run that is not valid. */
    public static Explanation explain(Path journal, RunResult<?, ?> run, Results results) throws IOException {
        var blamed = Story.blames(run, results);
        var recorder = new Recorder();
        read(journal, run, recorder);
        var end = recorder.forEnd(blamed);
        if (end.isPresent()) {
            read(journal, run, end.get());
        }
        return new Explanation(end.orElse(recorder), blamed, results.sentences().getFirst());
    }

    private static void read(Path journal, RunResult<?, ?> run, Recorder recorder) throws IOException {
        var story = new MessageStory(recorder);
        var observer = new RecordingObserver(recorder);
        var events = new ArrayDeque<>(run.events());
        try (var entries = JournalReader.open(journal)) {
            for (var next = entries.next(); next.isPresent(); next = entries.next()) {
                var entry = next.get();
                while (!events.isEmpty() && events.element().atNanos() <= entry.atNanos()) {
                    story.at(events.element().atNanos());
                    observer.event(events.remove());
                }
                var letter = Letter.ofBody(entry.src(), entry.dest(), (ObjectNode) entry.body());
                switch (entry) {
                    case JournalEntry.Sent sent -> story.sent(sent.atNanos(), sent.messageId(), letter);
                    case JournalEntry.Received received ->
                        story.received(received.atNanos(), received.messageId(), letter);
                    case JournalEntry.Dropped dropped -> story.dropped(dropped.messageId(), dropped.reason());
                }
            }
        }
        observer.ended(run);
    }
}
