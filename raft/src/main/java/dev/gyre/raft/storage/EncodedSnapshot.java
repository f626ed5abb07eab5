package dev.gyre.raft.storage;

import dev.gyre.core.InvariantViolation;
import dev.gyre.raft.core.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** A snapshot that is already an array, which storage can use without copying it through a stream. */
// Instances are never compared.
@SuppressWarnings("ArrayRecordComponent")
record EncodedSnapshot(byte[] state) implements SnapshotWriter {
    @Override
    public void write(OutputStream out) throws IOException {
        out.write(state);
    }

    /** Returns the content of a snapshot as an array. An exception of the writer stops the node. */
    static byte[] of(Snapshot described, SnapshotWriter writer) {
        try {
            return of(writer);
        } catch (IOException e) {
            throw new InvariantViolation("writing the snapshot " + described.last() + " failed: " + e, e);
        }
    }

    /** Returns the writer's output as an array. */
    static byte[] of(SnapshotWriter writer) throws IOException {
        if (writer instanceof EncodedSnapshot bytes) {
            return bytes.state;
        }
        var out = new ByteArrayOutputStream();
        writer.write(out);
        return out.toByteArray();
    }
}
