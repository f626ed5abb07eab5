package dev.gyre.maelstrom.report;

import dev.gyre.core.checker.Validity;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * A run, prepared for display on its main page.
 *
 * @param title a short description, such as {@code broadcast, 5 nodes}
 * @param validity the verdict
 * @param sentences the explanation of the verdict, most important first
 * @param facts the settings needed to repeat the run, such as the command and the seed
 * @param results the result map, as in {@link dev.gyre.core.checker.CheckResult#details}
 * @param logs the paths of the node logs relative to the page, such as {@code node-logs/n0.log}
 * @param failure the explanation of a run that is not valid
 * @param hasDiagram whether to draw the static diagram of messages
 */
public record RunView(
        String title,
        Validity validity,
        List<String> sentences,
        SequencedMap<String, String> facts,
        SequencedMap<String, Object> results,
        List<String> logs,
        Optional<FailureView> failure,
        boolean hasDiagram) {
    /** Creates a view that explains its verdict only by its sentences. */
    public RunView(
            String title,
            Validity validity,
            List<String> sentences,
            SequencedMap<String, String> facts,
            SequencedMap<String, Object> results,
            List<String> logs) {
        this(title, validity, sentences, facts, results, logs, Optional.empty(), true);
    }

    /** Copies the collections, preserving their order. */
    public RunView {
        sentences = List.copyOf(sentences);
        facts = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(facts));
        results = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(results));
        logs = List.copyOf(logs);
    }
}
