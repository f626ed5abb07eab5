package dev.gyre.bench.stateful.engine;

import com.sun.management.OperatingSystemMXBean;
import com.sun.management.ThreadMXBean;
import dev.gyre.bench.Input;
import dev.gyre.bench.nexmark.queries.Windowing.ArrivalCount;
import dev.gyre.stream.api.Change;
import java.io.IOException;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;

/**
 * The clock and the results of the job that is running in this JVM. They are static, because Flink serializes its sources
 * and sinks.
 */
public final class Meter {
    /** A point in the course of a job. */
    public enum Mark {
        STARTED,
        LOADED,
        INPUT_READ,
        COMPLETE
    }

    /** The readings of the clock and of this process's counters at a mark. */
    private record Moment(long nanos, long cpuNanos, long allocatedBytes, double writtenBytes) {
        static Moment now() {
            return new Moment(
                    System.nanoTime(),
                    PROCESS.getProcessCpuTime(),
                    THREADS.getTotalThreadAllocatedBytes(),
                    readWrittenBytes());
        }
    }

    /**
     * The time between two marks, and what this process used in it.
     *
     * @param allocatedBytes the bytes allocated on the Java heap
     * @param writtenBytes the bytes passed to system calls that write, or NaN on a system other than Linux
     */
    public record Span(double seconds, double cpuSeconds, double allocatedBytes, double writtenBytes)
            implements Serializable {
        /** Describes the cost of one of the records that were processed in this span. */
        public String costPerRecord(long records) {
            return "%.1f µs of CPU, %,.0f bytes allocated, %,.0f written"
                    .formatted(1e6 * cpuSeconds / records, allocatedBytes / records, writtenBytes / records);
        }
    }

    private static final Path IO_COUNTERS = Path.of("/proc/self/io");
    private static final String WRITTEN_BYTES = "wchar: ";
    private static final ThreadMXBean THREADS = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    private static final OperatingSystemMXBean PROCESS =
            ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
    private static final Map<Mark, Moment> MOMENTS = new ConcurrentHashMap<>();
    private static final List<Tally> TALLIES = new CopyOnWriteArrayList<>();
    private static volatile double progress;

    private Meter() {}

    public static void reset() {
        MOMENTS.clear();
        TALLIES.clear();
        progress = 0;
    }

    /** Notes the time, unless the mark has been reached before. */
    public static void reach(Mark mark) {
        MOMENTS.computeIfAbsent(mark, absent -> Moment.now());
    }

    public static boolean hasReached(Mark mark) {
        return MOMENTS.containsKey(mark);
    }

    public static Span between(Mark from, Mark to) {
        var start = at(from);
        var end = at(to);
        return new Span(
                (end.nanos() - start.nanos()) / 1e9,
                (end.cpuNanos() - start.cpuNanos()) / 1e9,
                (double) (end.allocatedBytes() - start.allocatedBytes()),
                end.writtenBytes() - start.writtenBytes());
    }

    private static double readWrittenBytes() {
        if (!Files.exists(IO_COUNTERS)) {
            return Double.NaN;
        }
        try (var lines = Files.lines(IO_COUNTERS)) {
            return lines.filter(line -> line.startsWith(WRITTEN_BYTES))
                    .mapToDouble(line -> Double.parseDouble(line.substring(WRITTEN_BYTES.length())))
                    .findFirst()
                    .orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Moment at(Mark mark) {
        var moment = MOMENTS.get(mark);
        if (moment == null) {
            throw new IllegalStateException("the job has not reached " + mark);
        }
        return moment;
    }

    /** Returns the share of the input that has been read. */
    public static double progress() {
        return progress;
    }

    public static Digest digest() {
        return new Digest(sum(Tally.ROWS), sum(Tally.CHECKSUM));
    }

    private static long sum(int slot) {
        return TALLIES.stream().mapToLong(tally -> tally.slots.get(slot)).sum();
    }

    /** Returns a new tally for one thread of a sink. */
    public static Tally newTally() {
        var tally = new Tally();
        TALLIES.add(tally);
        return tally;
    }

    /** One thread's part of the {@link Digest}. */
    public static final class Tally {
        // The unused slots keep the tallies of two threads in different cache lines.
        private static final int SLOTS = 32;
        private static final int ROWS = SLOTS / 2;
        private static final int CHECKSUM = ROWS + 1;

        private final AtomicLongArray slots = new AtomicLongArray(SLOTS);

        private Tally() {}

        /** Adds a row, or applies a {@link Change}. The counts of q12 are summed by bidder, as its windows vary. */
        public void add(Object result) {
            if (result instanceof Change<?> change) {
                change.before().ifPresent(row -> add(row.hashCode(), -1));
                change.after().ifPresent(row -> add(row.hashCode(), 1));
            } else if (result instanceof ArrivalCount count) {
                add(count.bidder(), count.bids());
            } else {
                add(result.hashCode(), 1);
            }
        }

        private void add(long hash, long times) {
            slots.setRelease(ROWS, slots.getPlain(ROWS) + times);
            slots.setRelease(CHECKSUM, slots.getPlain(CHECKSUM) + times * Input.mix(hash));
        }
    }

    /** An input that notes when it is first read, how far it is, and when its last partition ends. */
    public record Metered<T>(Input<T> input) implements Input<T> {
        @Override
        public long length() {
            return input.length();
        }

        @Override
        public void read(long position, Consumer<? super T> out) {
            input.read(position, out);
        }

        @Override
        public long readBatch(long from, int partitions, int max, Consumer<? super T> out) {
            reach(Mark.STARTED);
            long next = input.readBatch(from, partitions, max, out);
            progress = (double) next / length();
            if (next >= length()) {
                MOMENTS.put(Mark.INPUT_READ, Moment.now());
            }
            return next;
        }
    }
}
