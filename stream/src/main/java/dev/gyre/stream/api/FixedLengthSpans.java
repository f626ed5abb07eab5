package dev.gyre.stream.api;

import java.time.Duration;

/** Windows of {@code length} nanoseconds that start {@code offset} nanoseconds after each multiple of that length. */
record FixedLengthSpans(long length, long offset) implements Spans {
    @Override
    public long start(long time) {
        return EventTime.minus(time, Math.floorMod(Math.floorMod(time, length) - offset, length));
    }

    @Override
    public long end(long time) {
        return EventTime.plus(time, length - Math.floorMod(Math.floorMod(time, length) - offset, length));
    }

    @Override
    public String snapshotIdentity() {
        return "tumbling " + Duration.ofNanos(length) + (offset == 0 ? "" : " at offset " + Duration.ofNanos(offset));
    }
}
