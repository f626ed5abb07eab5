package dev.gyre.stream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Sink;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.Answer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;

/**
 * One of the two runs of a job whose program changes in between. The first run reads the numbers 1, 2, 3, 11 and 12, and
 * is suspended. The second reads 13, 4 and 21, and completes. A number is also its own timestamp, in seconds.
 */
final class Upgrade {
    private static final List<Long> INPUT = List.of(1L, 2L, 3L, 11L, 12L, 13L, 4L, 21L);
    private static final int READ_BY_FIRST_RUN = 5;
    private static final long START_SECONDS = 1_700_006_400;

    private final boolean isFirst;
    private final ConcurrentLinkedQueue<String> output = new ConcurrentLinkedQueue<>();
    private final Semaphore exhausted = new Semaphore(0);
    private int sources;

    /** The definition of a job that uses the sources and sinks of a run. */
    interface Program extends BiConsumer<Job.Flow, Upgrade> {}

    private Upgrade(boolean isFirst) {
        this.isFirst = isFirst;
    }

    static Upgrade firstRun() {
        return new Upgrade(true);
    }

    static Upgrade secondRun() {
        return new Upgrade(false);
    }

    Job job(String name, int keyGroups, Program program) {
        return Job.named(name, keyGroups, flow -> program.accept(flow, this));
    }

    static long millis(long number) {
        return (START_SECONDS + number) * 1000;
    }

    static long number(long nanos) {
        return nanos / 1_000_000_000 - START_SECONDS;
    }

    /** Returns what has reached the sinks, as sorted text. */
    List<String> output() {
        return output.stream().sorted().toList();
    }

    /** Waits until the first run has read its input, and suspends it. */
    void suspend(LocalJob running) throws InterruptedException {
        exhausted.acquire(sources);
        assertThat(running.suspend().join()).isInstanceOf(Answer.Done.class);
    }

    Source<Long> source() {
        return source("numbers");
    }

    Source<Long> source(String table) {
        sources++;
        return new Source<>() {
            @Override
            public List<String> partitions() {
                return List.of("only");
            }

            @Override
            public Map<String, String> snapshotIdentity() {
                return Map.of("table", table);
            }

            @Override
            public Partition<Long> open(String name, Optional<Object> position) {
                return new Numbers((Integer) position.orElse(0));
            }
        };
    }

    private final class Numbers implements Source.Partition<Long> {
        private int next;
        private boolean isExhausted;

        Numbers(int next) {
            this.next = next;
        }

        @Override
        public Polled poll(Output<Long> out, int max) {
            if (next < (isFirst ? READ_BY_FIRST_RUN : INPUT.size())) {
                out.emit(INPUT.get(next++));
                return Polled.later(Duration.ofNanos(1));
            }
            if (!isExhausted) {
                isExhausted = true;
                exhausted.release();
            }
            return isFirst ? Polled.later(Duration.ofSeconds(1)) : Polled.FINISHED;
        }

        @Override
        public Object position() {
            return next;
        }
    }

    Sink<Object> sink() {
        return sink("results", Optional.empty());
    }

    /** Returns a sink that adds {@code prepared}, if present, to every snapshot. */
    Sink<Object> sink(String table, Optional<Object> prepared) {
        return new Sink<>() {
            @Override
            public Map<String, String> snapshotIdentity() {
                return Map.of("table", table);
            }

            @Override
            public Writer<Object> open(Context context) {
                return new Writer<>() {
                    @Override
                    public void write(Object value, long time) {
                        output.add(value.toString());
                    }

                    @Override
                    public Optional<Object> prepare(long snapshot) {
                        return prepared;
                    }
                };
            }
        };
    }
}
