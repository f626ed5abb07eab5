package dev.gyre.stream.time;

import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The latest round of a {@link TimeGroup}, and the results of those that have ended.
 *
 * @param number the number of the round, from 1; or 0 before the first
 * @param frontiers the frontier of each of the group's streams
 */
public record Round(long number, Question question, List<Frontier> frontiers) {
    /** The question that a round asks the workers. */
    public enum Question {
        /** Nothing, because it has ended. */
        NONE,
        /** Whether no poll is due. This is enough for a step of the clock, which no record has caused. */
        UNCHANGED,
        /** Whether the silent partitions have anything that has not been read, and whether there are new ones. */
        CAUGHT_UP,
        /** Like {@link #CAUGHT_UP}, but for all partitions that are not paused, because the job is about to stop. */
        ALL_CAUGHT_UP;

        /** Returns whether the external systems are asked. */
        public boolean isFresh() {
            return this == CAUGHT_UP || this == ALL_CAUGHT_UP;
        }
    }

    /** Returns the form in which this round is sent. */
    public long[] toArray() {
        var out =
                LongStream.builder().add(number).add(List.of(Question.values()).indexOf(question));
        frontiers.forEach(frontier ->
                out.add(frontier.watermark()).add(frontier.slowest()).add(frontier.silentIn()));
        return out.build().toArray();
    }

    /** Reads a result of {@link #toArray}, which reaches to the end of {@code in}. */
    public static Round read(LongBuffer in) {
        long number = in.get();
        var question = Question.values()[Math.toIntExact(in.get())];
        var frontiers = new ArrayList<Frontier>();
        while (in.hasRemaining()) {
            frontiers.add(new Frontier(in.get(), in.get(), in.get()));
        }
        return new Round(number, question, frontiers);
    }
}
