package dev.gyre.stream.time;

import static dev.gyre.stream.time.StreamReport.NO_TIME;
import static dev.gyre.stream.time.StreamReport.UNBOUNDED;

import java.util.List;
import java.util.function.IntToLongFunction;

/**
 * The reports of all workers at one moment, and the watermarks that they suggest.
 *
 * @param streams for each stream of the group, its report over all workers
 */
record Survey(TimeGroup group, List<StreamReport> streams) {
    StreamReport of(int stream) {
        return streams.get(stream);
    }

    /**
     * Returns how far a stream can advance if its silent partitions stay so. Where streams meet, a silent one follows the slowest
     * partition that is not silent. If there is none, it advances to the fastest, so the result does not depend on the order in
     * which they fell silent.
     *
     * @param reached returns the highest watermark of a stream
     */
    long target(int stream, IntToLongFunction reached) {
        long target = NO_TIME;
        for (var meeting : meetingsOf(stream)) {
            long awaited = awaited(meeting);
            target = Math.max(target, awaited < UNBOUNDED ? awaited : highest(meeting, reached));
        }
        return target;
    }

    long target(int stream) {
        return target(stream, other -> of(other).reached());
    }

    /** Returns how far the partitions that are not silent allow a stream to advance. */
    long limit(int stream) {
        return meetingsOf(stream).stream().mapToLong(this::awaited).max().orElseThrow();
    }

    /** Returns the watermark of the slowest partition that a stream meets and that is not silent, or {@code UNBOUNDED}. */
    long slowest(int stream) {
        return meetingsOf(stream).stream().mapToLong(this::awaited).min().orElseThrow();
    }

    /** Returns whether a stream could advance further once a partition that has had no record yet has become silent. */
    boolean awaitsTimeout(int stream) {
        return meetingsOf(stream).stream()
                .anyMatch(meeting -> of(stream).undecided()
                        < highest(meeting, other -> of(other).reached()));
    }

    private List<List<Integer>> meetingsOf(int stream) {
        return group.meetings().stream()
                .filter(meeting -> meeting.contains(stream))
                .toList();
    }

    private long awaited(List<Integer> meeting) {
        return meeting.stream().mapToLong(stream -> of(stream).awaited()).min().orElseThrow();
    }

    private long highest(List<Integer> meeting, IntToLongFunction reached) {
        return meeting.stream()
                .filter(stream -> !of(stream).hasEnded())
                .mapToLong(reached::applyAsLong)
                .max()
                .orElse(NO_TIME);
    }
}
