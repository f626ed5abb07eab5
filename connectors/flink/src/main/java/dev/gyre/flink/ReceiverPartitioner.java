package dev.gyre.flink;

import java.io.Serial;
import org.apache.flink.runtime.io.network.api.writer.SubtaskStateMapper;
import org.apache.flink.runtime.plugable.SerializationDelegate;
import org.apache.flink.streaming.runtime.partitioner.StreamPartitioner;
import org.apache.flink.streaming.runtime.streamrecord.StreamRecord;

/**
 * Gives each {@link StageMessage} to the subtask that its sender has chosen by key group. What is on its way cannot be shared out anew by Flink, as it is many records at a time: so it is never a part of a checkpoint, and these wait until it has
 * arrived, even where others are taken unaligned.
 */
final class ReceiverPartitioner extends StreamPartitioner<StageMessage> {
    @Serial
    private static final long serialVersionUID = 1L;

    ReceiverPartitioner() {
        disableUnalignedCheckpoints();
    }

    @Override
    public int selectChannel(SerializationDelegate<StreamRecord<StageMessage>> record) {
        if (!(record.getInstance().getValue() instanceof StageMessage.Sent sent)
                || sent.receivers() != numberOfChannels) {
            throw new IllegalStateException(
                    "a job of Gyre has the same parallelism at all of its operators, and here "
                            + numberOfChannels
                            + " subtasks receive what was meant for another number: set the parallelism of the environment, and not that of single operators");
        }
        return sent.receiver();
    }

    @Override
    public StreamPartitioner<StageMessage> copy() {
        return this;
    }

    @Override
    public SubtaskStateMapper getDownstreamSubtaskStateMapper() {
        return SubtaskStateMapper.ARBITRARY;
    }

    @Override
    public boolean isPointwise() {
        return false;
    }

    @Override
    public String toString() {
        return "KEY GROUPS";
    }
}
