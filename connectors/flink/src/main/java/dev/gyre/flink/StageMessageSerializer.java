package dev.gyre.flink;

import dev.gyre.core.InvariantViolation;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.JobFrameCodec;
import java.io.IOException;
import java.io.Serial;
import java.nio.ByteBuffer;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.apache.flink.api.common.typeutils.TypeSerializerSnapshot;
import org.apache.flink.core.memory.DataInputView;
import org.apache.flink.core.memory.DataOutputView;
import org.jspecify.annotations.Nullable;

/**
 * Serializes messages between tasks in the format that Gyre's workers use. Flink gives each thread its own instance.
 */
final class StageMessageSerializer extends TypeSerializer<StageMessage> {
    @Serial
    private static final long serialVersionUID = 1L;

    private final PerProcessJob job;
    private transient @Nullable JobFrameCodec codec;

    StageMessageSerializer(PerProcessJob job) {
        this.job = job;
    }

    private JobFrameCodec codec() {
        var made = codec;
        if (made == null) {
            made = new JobFrameCodec(job.job().plan(), job.job().types());
            codec = made;
        }
        return made;
    }

    @Override
    public void serialize(StageMessage message, DataOutputView out) throws IOException {
        if (!(message instanceof StageMessage.Sent sent)) {
            throw new InvariantViolation("a source is not chained to its stage: " + message);
        }
        var bytes = codec().encode(new Frame.Channel(0, sent.edge(), sent.item()));
        out.writeInt(sent.sender());
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    @Override
    public StageMessage deserialize(DataInputView in) throws IOException {
        int sender = in.readInt();
        var bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return switch (codec().decode(ByteBuffer.wrap(bytes))) {
            case Frame.Channel(var generation, int edge, var item) -> new StageMessage.Sent(edge, sender, 0, 0, item);
            case Frame other -> throw new InvariantViolation(other + " came from subtask " + sender);
        };
    }

    @Override
    public StageMessage deserialize(StageMessage reuse, DataInputView in) throws IOException {
        return deserialize(in);
    }

    @Override
    public void copy(DataInputView in, DataOutputView out) throws IOException {
        out.writeInt(in.readInt());
        int length = in.readInt();
        out.writeInt(length);
        out.write(in, length);
    }

    /** Returns true, because a message is not modified after it has been sent. */
    @Override
    public boolean isImmutableType() {
        return true;
    }

    @Override
    public StageMessage copy(StageMessage message) {
        return message;
    }

    @Override
    public StageMessage copy(StageMessage message, StageMessage reuse) {
        return message;
    }

    @Override
    public TypeSerializer<StageMessage> duplicate() {
        return new StageMessageSerializer(job);
    }

    @Override
    public StageMessage createInstance() {
        return new StageMessage.Read(0);
    }

    @Override
    public int getLength() {
        return -1; // variable length
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StageMessageSerializer;
    }

    @Override
    public int hashCode() {
        return StageMessageSerializer.class.hashCode();
    }

    @Override
    public TypeSerializerSnapshot<StageMessage> snapshotConfiguration() {
        throw new UnsupportedOperationException("messages between tasks are never stored in state");
    }
}
