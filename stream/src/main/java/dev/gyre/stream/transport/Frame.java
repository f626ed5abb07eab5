package dev.gyre.stream.transport;

import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.time.Round;
import dev.gyre.stream.time.StageReport;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A message from one worker to another. Every frame carries its generation, and frames of past generations are dropped.
 */
public sealed interface Frame {
    /** Returns the generation of the job that this frame belongs to. */
    long generation();

    /** An item on an edge of the graph: a batch of records, or a control item such as a watermark or a barrier. */
    record Channel(long generation, int edge, Item item) implements Frame {}

    /**
     * A grant that lets the recipient send {@code records} more records on an edge. A negative number revokes credit.
     */
    record Credit(long generation, int edge, int records) implements Frame {}

    /**
     * The state of a key group in one stage, for the group's new owner.
     *
     * @param version the version of the rescale's portion
     * @param states the state of each keyed operator of the stage, in order; empty where it has none, or where
     *     {@link StatePortion}s have brought it
     */
    record HandOver(long generation, int stage, long version, int group, List<Optional<Object>> states)
            implements Frame {}

    /**
     * One of the {@link dev.gyre.stream.rows.GroupPortions} of a large state on disk. They precede the {@link HandOver} of their key group.
     *
     * @param operator the index among the keyed operators of the stage
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record StatePortion(long generation, int stage, int operator, byte[] section) implements Frame {}

    /** The confirmation that the sender has stored a {@link StatePortion}, and has room for another. */
    record PortionStored(long generation) implements Frame {}

    /**
     * The announcement that a stage has handed over all key groups of a portion.
     *
     * @param frontier the watermark of the sending stage
     */
    record HandOverDone(long generation, int stage, long version, long frontier) implements Frame {}

    /**
     * A source partition that the sender has stopped reading. The recipient continues when the rescale is committed.
     *
     * @param stage the index of the source's stage
     */
    record Partition(long generation, int stage, long version, String name, Object position) implements Frame {}

    /**
     * The announcement of a rescale's next portion.
     *
     * @param until the total number of key groups that will have moved after it
     */
    record Migrate(long generation, long version, int until) implements Frame {}

    /**
     * The report to the worker that leads a rescale that the sender has finished a portion.
     *
     * @param workNanos the time that the sender spent handing over state
     */
    record Migrated(long generation, long version, long workNanos) implements Frame {}

    /**
     * The time that the sender's arrival clock has reached, at the end of a rescale. Only jobs that stamp records on
     * arrival send it.
     */
    record Clock(long generation, long version, long time) implements Frame {}

    /**
     * A worker's report for the leader of the {@linkplain dev.gyre.stream.time rounds}.
     *
     * @param version the version of the assignment that the sender has last seen committed
     */
    record TimeReport(long generation, long version, StageReport report) implements Frame {}

    /**
     * The latest round of a group of stages.
     *
     * @param version the version of the assignment whose first worker leads the round
     * @param group the index of the group in the plan
     */
    record TimeRound(long generation, long version, int group, Round round) implements Frame {}

    /**
     * The last frame of a leaving worker, sent to the first worker of the new assignment.
     *
     * @param version the version of the rescale
     * @param kept by sink name, prepared output to commit with the next snapshot; and by source name, the final
     *     positions of finished partitions
     */
    record Left(long generation, long version, Map<String, Object> kept) implements Frame {}

    /** A frame that exists only inside the transport. Workers never send or handle one. */
    sealed interface Carried extends Frame {}

    /**
     * A fragment of an encoded frame that is too large for one item of a link.
     *
     * @param isData whether the frame is a batch of records
     * @param from the offset of the fragment in the frame
     * @param size the size of the whole frame in bytes
     * @param bytes the fragment, between a position and a limit that are never changed
     */
    record Piece(long generation, boolean isData, int from, int size, ByteBuffer bytes) implements Carried {}

    /**
     * A placeholder for received bytes that cannot be decoded. It fails the generation at the receiver, and is never
     * sent.
     */
    record Unreadable(long generation, String reason) implements Carried {}
}
