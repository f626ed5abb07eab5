package dev.gyre.stream.time;

import java.io.Serializable;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Stages whose event time advances together, because their streams meet in a union or a join. Each group has its own rounds.
 *
 * @param stages the indexes of the stages that read a source or assign timestamps, in ascending order
 * @param streams the streams that get their timestamps in those stages
 * @param meetings for each union or join, the indexes of the streams whose watermarks reach it; and each stream by itself
 */
public record TimeGroup(List<Integer> stages, List<Timed> streams, List<List<Integer>> meetings)
        implements Serializable {
    /**
     * A stream with timestamps.
     *
     * @param vertex the id of the vertex that assigns them
     * @param advancesWhenIdle whether its frontier follows the clock while all input is silent
     */
    public record Timed(int stage, int vertex, boolean advancesWhenIdle) implements Serializable {}

    /** Returns the indexes of the streams of a stage, in ascending order. */
    public List<Integer> streamsOf(int stage) {
        return IntStream.range(0, streams.size())
                .filter(i -> streams.get(i).stage() == stage)
                .boxed()
                .toList();
    }

    /** Returns whether time can pass in this group without any record. */
    public boolean advancesWhenIdle() {
        return streams.stream().anyMatch(Timed::advancesWhenIdle);
    }
}
