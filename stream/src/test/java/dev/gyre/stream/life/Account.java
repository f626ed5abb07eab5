package dev.gyre.stream.life;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** The output that sinks have committed, and the expected output as computed directly from the input. */
final class Account {
    private final TreeSet<String> isShown = new TreeSet<>();
    /** The committed lines of each sink. */
    private final TreeMap<String, List<String>> shown = new TreeMap<>();

    /** Commits a writer's prepared output, at most once. */
    void show(Map<?, ?> prepared) {
        if (isShown.add((String) prepared.get("id"))) {
            var lines = lines((String) requireNonNull(prepared.get("sink")));
            ((List<?>) requireNonNull(prepared.get("lines"))).forEach(line -> lines.add((String) line));
        }
    }

    List<String> lines(String sink) {
        return shown.computeIfAbsent(sink, first -> new ArrayList<>());
    }

    static String total(long key, long count) {
        return "total of key %d: %03d".formatted(key, count);
    }

    static String record(String partition, long number) {
        return "record %s %03d".formatted(partition, number);
    }

    /** Returns the prefix of a window's output line, which the count follows. */
    static String window(long key, long start) {
        return "window of key %d at %04d: ".formatted(key, start);
    }

    private static Set<String> expected(Input input, boolean hasWindows) {
        var lines = new TreeSet<String>();
        var totals = new TreeMap<Long, Long>();
        var windows = new TreeMap<String, Long>();
        input.forEach((partition, number) -> {
            lines.add(record(partition, number));
            lines.add(total(LifeJob.key(number), totals.merge(LifeJob.key(number), 1L, Long::sum)));
            long start = input.time(partition, number) / Input.LONG_WINDOW_NANOS * Input.LONG_WINDOW_NANOS;
            windows.merge(window(LifeJob.windowKey(number), start), 1L, Long::sum);
        });
        if (hasWindows) {
            windows.forEach((window, count) -> lines.add(window + count));
        }
        return lines;
    }

    /** Returns how the committed totals and windows differ from the expected ones. */
    List<String> differences(Input input, boolean hasWindows) {
        var committed = new TreeMap<String, Long>();
        for (var sink : hasWindows ? List.of(LifeJob.TOTALS, LifeJob.WINDOWS) : List.of(LifeJob.TOTALS)) {
            lines(sink).forEach(line -> committed.merge(line, 1L, Long::sum));
        }
        var expected = expected(input, hasWindows);
        var wrong = new ArrayList<String>();
        expected.stream().filter(line -> !committed.containsKey(line)).forEach(line -> wrong.add("missing: " + line));
        committed.forEach((line, times) -> {
            if (!expected.contains(line)) {
                wrong.add("too much: " + line);
            } else if (times > 1) {
                wrong.add(times + " times: " + line);
            }
        });
        return wrong;
    }
}
