package dev.gyre.raft.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** A state that is an array already: a log in memory keeps it as it is. */
// Nobody compares these.
@SuppressWarnings("ArrayRecordComponent")
record PreSerializedSnapshotState(byte[] state) implements SnapshotWriter {
    @Override
    public void write(OutputStream out) throws IOException {
        out.write(state);
    }

    /** What a writer writes, in memory. */
    static byte[] of(SnapshotWriter writer) throws IOException {
        if (writer instanceof PreSerializedSnapshotState bytes) {
            return bytes.state;
        }
        var out = new ByteArrayOutputStream();
        writer.write(out);
        return out.toByteArray();
    }
}
