package dev.gyre.flink;

import java.io.Serial;
import org.apache.flink.api.common.serialization.SerializerConfig;
import org.apache.flink.api.common.typeinfo.TypeInformation;
import org.apache.flink.api.common.typeutils.TypeSerializer;
import org.jspecify.annotations.Nullable;

/** Tells Flink how {@link Cargo} is written. */
final class CargoType extends TypeInformation<Cargo> {
    @Serial
    private static final long serialVersionUID = 1L;

    private final PerProcessJob job;

    CargoType(PerProcessJob job) {
        this.job = job;
    }

    @Override
    public TypeSerializer<Cargo> createSerializer(SerializerConfig config) {
        return new CargoSerializer(job);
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
    public Class<Cargo> getTypeClass() {
        return Cargo.class;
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
        return other instanceof CargoType;
    }

    @Override
    public int hashCode() {
        return CargoType.class.hashCode();
    }

    @Override
    public boolean canEqual(Object other) {
        return other instanceof CargoType;
    }
}
