package dev.gyre.stream.api;

/** See {@link Spans#of}. */
record FixedLengthSpans(long length, long later) implements Spans {
    @Override
    public long start(long time) {
        return EventTime.minus(time, Math.floorMod(Math.floorMod(time, length) - later, length));
    }

    @Override
    public long end(long time) {
        return EventTime.plus(time, length - Math.floorMod(Math.floorMod(time, length) - later, length));
    }
}
