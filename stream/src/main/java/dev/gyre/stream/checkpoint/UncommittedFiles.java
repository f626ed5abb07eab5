package dev.gyre.stream.checkpoint;

import dev.gyre.core.log.SafeLogger;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.checkpoint.FileCatalogue.Span;
import java.util.Collection;
import java.util.TreeMap;
import org.slf4j.Logger;

/**
 * The files that one worker has stored since the last commit. While snapshots keep failing, compactions make them obsolete,
 * and they would fill the store. Only the worker can release them, since only it knows which it will refer to again.
 */
final class UncommittedFiles {
    private static final Logger log = SafeLogger.of(UncommittedFiles.class);

    private final FileCatalogue catalogue;
    private final TreeMap<String, Span> spans = new TreeMap<>();
    private boolean isDeleting;

    UncommittedFiles(FileCatalogue catalogue) {
        this.catalogue = catalogue;
    }

    void stored(String object, long snapshot) {
        spans.put(object, new Span(snapshot, snapshot));
    }

    void reused(String object, long snapshot) {
        spans.computeIfPresent(object, (same, span) -> new Span(span.first(), Math.max(span.last(), snapshot)));
    }

    /** Leaves all files to the leader's sweeps. */
    void committed() {
        spans.clear();
    }

    /** Deletes the files that only aborted snapshots refer to. What remains is tried again after the next abort. */
    void aborted(long snapshot, Collection<String> reusable) {
        var obsolete = new TreeMap<>(spans);
        reusable.forEach(obsolete::remove);
        obsolete.values().removeIf(span -> span.last() > snapshot);
        if (isDeleting || obsolete.isEmpty()) {
            return;
        }
        isDeleting = true;
        catalogue.deleteAborted(obsolete).whenDone(outcome -> {
            isDeleting = false;
            Outcomes.error(outcome)
                    .ifPresentOrElse(
                            error -> log.warn("files of aborted snapshots remain for now: {}", error.text()),
                            () -> outcome.orThrow().forEach(spans::remove));
        });
    }
}
