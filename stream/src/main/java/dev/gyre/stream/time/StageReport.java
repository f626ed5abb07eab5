package dev.gyre.stream.time;

import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.LongStream;

/**
 * The state of one worker's instance of a stage, for the {@link RoundLeader}.
 *
 * @param answered the number of a round for which every silent partition has confirmed that it has caught up, or 0
 * @param assignments how many assignments of partitions the worker has carried out
 * @param listed if this worker has listed the source for that round, the number of assignments after which all listed
 *     partitions have a reader; otherwise 0
 * @param mayFallSilent whether a partition has had no record since it caught up, and is going to become silent unless it gets one
 * @param streams one report for each of the {@linkplain TimeGroup#streamsOf stage's streams}
 */
public record StageReport(
        int stage,
        long answered,
        long assignments,
        long listed,
        Input input,
        boolean mayFallSilent,
        List<StreamReport> streams) {
    /** How far the worker has read the input that was there when it opened its partitions. */
    public enum Input {
        BEHIND,
        /** What is left is in partitions that are paused, because they are too far ahead. */
        PAUSED,
        /** All of it has been read, and more may come. */
        CAUGHT_UP,
        /** The worker has nothing to read, and gets nothing more. */
        EXHAUSTED
    }

    /** Returns the last report of an instance that takes part in no further round. */
    public static StageReport ended(TimeGroup group, int stage) {
        return new StageReport(
                stage,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                0,
                Input.EXHAUSTED,
                false,
                Collections.nCopies(group.streamsOf(stage).size(), StreamReport.ENDED));
    }

    /** Returns the form in which this report is sent. */
    public long[] toArray() {
        var out = LongStream.builder()
                .add(stage)
                .add(answered)
                .add(assignments)
                .add(listed)
                .add(List.of(Input.values()).indexOf(input))
                .add(mayFallSilent ? 1 : 0);
        streams.forEach(stream -> stream.write(out));
        return out.build().toArray();
    }

    /** Reads a result of {@link #toArray}, which reaches to the end of {@code in}. */
    public static StageReport read(LongBuffer in) {
        int stage = Math.toIntExact(in.get());
        long answered = in.get();
        long assignments = in.get();
        long listed = in.get();
        var input = Input.values()[Math.toIntExact(in.get())];
        boolean mayFallSilent = in.get() != 0;
        var streams = new ArrayList<StreamReport>();
        while (in.hasRemaining()) {
            streams.add(StreamReport.read(in));
        }
        return new StageReport(stage, answered, assignments, listed, input, mayFallSilent, streams);
    }
}
