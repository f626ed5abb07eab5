package dev.gyre.flink;

import java.io.Serial;
import org.apache.flink.api.common.serialization.SerializerConfig;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.jspecify.annotations.Nullable;

/** Tells Flink how {@link StageMessage} is written. */
final class StageMessageTypeInfo extends TypeInformation<StageMessage> {
    @Serial
    private static final long serialVersionUID = 1L;

    private final PerProcessJob job;

    StageMessageTypeInfo(PerProcessJob job) {
        this.job = job;
    }

    @Override
    public TypeSerializer<StageMessage> createSerializer(SerializerConfig config) {
        return new StageMessageSerializer(job);
    }

    @Override
    public boolean isBasicType() {
        return false;
    }

    @Override
    public boolean isTupleType() {
        return false;
    }

    @Override
    public int getArity() {
        return 1;
    }

    @Override
    public int getTotalFields() {
        return 1;
    }

    @Override
    public Class<StageMessage> getTypeClass() {
        return StageMessage.class;
    }

    @Override
    public boolean isKeyType() {
        return false;
    }

    @Override
    public String toString() {
        return "Cargo";
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StageMessageTypeInfo;
    }

    @Override
    public int hashCode() {
        return StageMessageTypeInfo.class.hashCode();
    }

    @Override
    public boolean canEqual(Object other) {
        return other instanceof StageMessageTypeInfo;
    }
}
