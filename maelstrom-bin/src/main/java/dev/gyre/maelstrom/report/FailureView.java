package dev.gyre.maelstrom.report;

import dev.gyre.workloads.result.Story;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The explanation with which the page of a failed run opens.
 *
 * @param sentences the explanation of the verdict, most important first
 * @param story the steps that lead to the failure
 * @param folder the absolute path of the run that is explained
 * @param shrinking how much smaller that run is than the page's own, or empty if it is the page's own
 */
public record FailureView(List<String> sentences, Story story, Path folder, Optional<String> shrinking) {
    /** Returns this explanation of a shrunk run, for the page of the original run. */
    public FailureView shrunk(String description) {
        return new FailureView(sentences, story, folder, Optional.of(description));
    }
}
