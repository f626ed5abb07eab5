package dev.gyre.replica.state;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import dev.gyre.core.codec.ObjectCodec;
import dev.gyre.core.json.StateImage;
import dev.gyre.raft.engine.StateSize;
import dev.gyre.replica.SnapshotCodec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * The format of a machine in memory. A machine may take a large part of the heap, so no method needs more than two
 * further copies of it, and measuring needs none.
 */
sealed interface MachineFormat<S> {
    byte[] encode(S machine) throws IOException;

    S decode(byte[] encoded) throws IOException;

    /** Returns the size of a machine as the quota counts it: an estimate of its heap, plus its snapshot. */
    long measure(S machine) throws IOException;

    /** Returns the size of an encoded machine as the quota counts it. */
    long sizeOf(byte[] encoded);

    /** Returns the hash by which replicas are compared. */
    long hash(S machine) throws IOException;

    /** The default format: JSON that has been verified to restore the machine exactly. */
    record Json<S>(ObjectCodec<S> codec) implements MachineFormat<S> {
        @Override
        public byte[] encode(S machine) throws IOException {
            return codec.encode(machine);
        }

        @Override
        public S decode(byte[] encoded) {
            return codec.decode(encoded);
        }

        @Override
        public long measure(S machine) {
            return withSnapshot(codec.write(machine, StateSize::new));
        }

        @Override
        public long sizeOf(byte[] encoded) {
            var size = new StateSize();
            size.write(encoded, 0, encoded.length);
            return withSnapshot(size);
        }

        private static long withSnapshot(StateSize size) {
            return size.bytes() + size.jsonBytes();
        }

        @Override
        public long hash(S machine) {
            return StateImage.digestOf(machine);
        }
    }

    /** The format of an application's codec. A machine is assumed to take as much heap as its encoding. */
    record Custom<S>(SnapshotCodec<S> codec) implements MachineFormat<S> {
        @Override
        public byte[] encode(S machine) throws IOException {
            var out = new ByteArrayBuilder(); // unlike a ByteArrayOutputStream, it does not grow by doubling
            codec.write(machine, out);
            return out.toByteArray();
        }

        @Override
        public S decode(byte[] encoded) throws IOException {
            return codec.read(new ByteArrayInputStream(encoded));
        }

        @Override
        public long measure(S machine) throws IOException {
            var counter = new ByteCounter();
            codec.write(machine, counter);
            return 2 * counter.count;
        }

        @Override
        public long sizeOf(byte[] encoded) {
            return 2L * encoded.length;
        }

        @Override
        public long hash(S machine) throws IOException {
            return codec.hash(machine);
        }

        private static final class ByteCounter extends OutputStream {
            private long count;

            @Override
            public void write(int value) {
                count++;
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                count += length;
            }
        }
    }
}
