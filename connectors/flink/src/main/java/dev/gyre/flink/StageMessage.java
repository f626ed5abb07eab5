package dev.gyre.flink;

import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.exchange.Item;
import dev.gyre.stream.operator.Operator;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** A message between the parts of a job, which Flink transports as one record. */
sealed interface StageMessage {
    /**
     * A batch of records or a watermark, on its way from one stage to another.
     *
     * @param edge the edge's number in the plan
     * @param sender the index of the sending subtask
     * @param receiver the index of the receiving subtask; not serialized
     * @param receivers the parallelism that the sender assumes; not serialized
     */
    record Sent(int edge, int sender, int receiver, int receivers, Item item) implements StageMessage {}

    /** A message from a source to the stage that is chained to it. It is passed by reference. */
    sealed interface FromSource extends StageMessage {}

    /**
     * The source starts to read a partition.
     *
     * @param stored its position and event time in the checkpoint, if it has any
     * @param attach receives, before the call returns to the source, the function that adds the partition's current event
     *     time to a position
     */
    record PartitionAdded(String partition, Optional<Object> stored, Consumer<UnaryOperator<Object>> attach)
            implements FromSource {}

    /** The checkpoint has a finished partition with this position and event time. */
    record PartitionKept(Object stored) implements FromSource {}

    /** A request to poll a partition. The stage fills in the results before the call returns to the source. */
    final class Poll implements FromSource {
        final String name;
        final Source.Partition<Object> partition;

        /** The result of the poll. */
        Polled polled = Polled.MORE;

        /** The partition's watermark, or {@link Operator#NO_TIME} if the job assigns no event time. */
        long watermark = Operator.NO_TIME;

        Poll(String name, Source.Partition<Object> partition) {
            this.name = name;
            this.partition = partition;
        }
    }

    /** A partition has ended. */
    record PartitionFinished(String partition) implements FromSource {}

    /** No partition has records at the moment. */
    record Quiet() implements FromSource {}

    /** This subtask has no partition, but may get one later. */
    record NoPartitions() implements FromSource {}
}
