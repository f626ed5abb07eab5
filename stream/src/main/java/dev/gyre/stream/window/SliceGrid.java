package dev.gyre.stream.window;

import dev.gyre.stream.api.EventTime;

/**
 * The arithmetic of sliding windows and their slices. Time is cut wherever a window starts or ends, so each window
 * consists of whole slices: one per slide if the size is a multiple of the slide, and otherwise two. A window is
 * identified by its last nanosecond, and a slice by its first.
 *
 * @param size the length of a window, in nanoseconds
 * @param slide the distance between consecutive windows, in nanoseconds
 */
record SliceGrid(long size, long slide) {
    /** Returns whether {@code time} is far enough from the limits of {@code long} for the other methods. */
    boolean covers(long time) {
        return EventTime.minus(EventTime.minus(time, size), size) > Long.MIN_VALUE
                && EventTime.plus(EventTime.plus(time, size), size) < Long.MAX_VALUE;
    }

    /** Returns the earliest window that contains {@code time}. */
    long firstWindow(long time) {
        return time + Math.floorMod(size - 1 - Math.floorMod(time, slide), slide);
    }

    /** Returns the latest window that contains {@code time}. */
    long lastWindow(long time) {
        return time - Math.floorMod(time, slide) + size - 1;
    }

    /** Returns the first nanosecond of a window. */
    long start(long window) {
        return window - size + 1;
    }

    /** Returns the first nanosecond of the slice that contains {@code time}. */
    long sliceStart(long time) {
        return Math.max(start(lastWindow(time)), firstWindow(time) - slide + 1);
    }

    /** Returns the last nanosecond of the slice that contains {@code time}. */
    long sliceLast(long time) {
        return Math.min(start(lastWindow(time)) + slide - 1, firstWindow(time));
    }
}
