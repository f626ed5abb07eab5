package dev.gyre.rocksdb;

import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/** The numbers from 0, in one partition that waits at a limit which the test raises. */
final class GatedSource implements Source<Long> {
    private final long end;
    private final LongSupplier limit;
    private volatile long position;

    GatedSource(long end, LongSupplier limit) {
        this.end = end;
        this.limit = limit;
    }

    /** Returns how far this process has read. */
    long position() {
        return position;
    }

    @Override
    public List<String> partitions() {
        return List.of("all");
    }

    @Override
    public Partition<Long> open(String name, Optional<Object> restored) {
        position = (Long) restored.orElse(0L);
        return new Partition<>() {
            private long next = position;
            private long allowed = next;

            @Override
            public Polled poll(Output<Long> out, int max) {
                if (next >= allowed) {
                    allowed = Math.min(end, limit.getAsLong());
                }
                for (long until = Math.min(allowed, next + max); next < until; next++) {
                    out.emit(next);
                }
                position = next;
                return next == end
                        ? Polled.FINISHED
                        : next < allowed ? Polled.MORE : Polled.later(Duration.ofMillis(5));
            }

            @Override
            public Object position() {
                return next;
            }
        };
    }
}
