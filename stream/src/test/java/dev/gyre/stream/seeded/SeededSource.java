package dev.gyre.stream.seeded;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A source of the current run's input. It emits a few records at a time, so that there are many watermarks. */
record SeededSource<T>(String name, Duration pause) implements Source<T> {
    /** The wait after a burst. If the pause is longer, every other poll finds nothing, and waits that long. */
    static final Duration BRIEF = Duration.ofMillis(1);

    @Override
    public List<String> partitions() {
        return List.copyOf(SeededRun.current().input(name).keySet());
    }

    @Override
    public Partition<T> open(String partition, Optional<Object> position) {
        var run = SeededRun.current();
        var records = run.input(name).getOrDefault(partition, List.of());
        int burst = 1 + run.random.nextInt(6);
        return new Partition<>() {
            private int next = (Integer) position.orElse(0);
            private boolean isQuiet;

            @Override
            @SuppressWarnings("unchecked") // the test gives each source records of its type
            public Polled poll(Output<T> out, int max) {
                isQuiet = !isQuiet && pause.compareTo(BRIEF) > 0;
                if (isQuiet) {
                    return Polled.later(pause);
                }
                for (int i = 0; i < Math.min(max, burst) && hasRecord(); i++) {
                    out.emit((T) records.get(next++).value());
                }
                boolean isOver = !hasRecord() && run.caughtUp(name, partition) && next == records.size();
                return isOver ? Polled.FINISHED : Polled.later(BRIEF);
            }

            private boolean hasRecord() {
                return next < records.size() && records.get(next).phase() <= run.openPhase;
            }

            @Override
            public Object position() {
                return next;
            }
        };
    }
}
