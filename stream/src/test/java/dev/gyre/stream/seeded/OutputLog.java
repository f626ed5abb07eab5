package dev.gyre.stream.seeded;

import dev.gyre.stream.api.Sink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The output of all sinks of a run, in the order of writing. A kill takes back what no committed snapshot covers. */
final class OutputLog {
    private final List<Line> lines = new ArrayList<>();

    private static final class Line {
        final String sink;
        final SeededRun.Timed<Object> record;
        /** The snapshot that the line was prepared for. */
        long snapshot = Long.MAX_VALUE;

        Line(String sink, SeededRun.Timed<Object> record) {
            this.sink = sink;
            this.record = record;
        }
    }

    <T> Sink.Writer<T> writer(String sink) {
        var unprepared = new ArrayList<Line>();
        return new Sink.Writer<>() {
            @Override
            public void write(T value, long time) {
                unprepared.add(new Line(sink, new SeededRun.Timed<>(value, time)));
                lines.add(unprepared.getLast());
            }

            @Override
            public Optional<Object> prepare(long snapshot) {
                unprepared.forEach(line -> line.snapshot = snapshot);
                unprepared.clear();
                return Optional.empty();
            }
        };
    }

    int size() {
        return lines.size();
    }

    void rollBackTo(long snapshot) {
        lines.removeIf(line -> line.snapshot > snapshot);
    }

    List<SeededRun.Timed<Object>> of(String sink) {
        return lines.stream()
                .filter(line -> line.sink.equals(sink))
                .map(line -> line.record)
                .toList();
    }
}
