package dev.gyre.flink;

import dev.gyre.core.Problem;
import dev.gyre.core.log.SafeLogger;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Logs what would be the notices in a job's status. A warning is logged when it appears, and at most once a minute while
 * its numbers change. Not thread-safe.
 */
final class WarningLog {
    private static final long REPEAT_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private final Consumer<String> log;
    /** The current warnings as they were last logged, by their text without numbers. */
    private TreeMap<String, Logged> logged = new TreeMap<>();

    private record Logged(String text, long atNanos) {}

    /** Creates a log whose lines begin with the name of the job. */
    WarningLog(String job) {
        this(text -> SafeLogger.of(FlinkJobs.class).warn("job \"{}\": {}", job, text));
    }

    WarningLog(Consumer<String> log) {
        this.log = log;
    }

    /** Returns the warnings of a source, each preceded by its name. */
    static List<String> ofSource(String source, List<Problem> warnings) {
        return warnings.stream()
                .map(warning -> "source \"" + source + "\": " + warning)
                .toList();
    }

    /** Replaces the current warnings. */
    void update(List<String> warnings, long nowNanos) {
        var current = new TreeMap<String, Logged>();
        for (var text : warnings) {
            var kind = NUMBER.matcher(text).replaceAll("0");
            var last = current.getOrDefault(kind, logged.get(kind));
            if (last == null || (!last.text.equals(text) && nowNanos - last.atNanos >= REPEAT_NANOS)) {
                log.accept(text);
                last = new Logged(text, nowNanos);
            }
            current.put(kind, last);
        }
        logged = current;
    }
}
