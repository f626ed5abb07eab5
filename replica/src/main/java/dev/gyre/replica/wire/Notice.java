package dev.gyre.replica.wire;

import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;

/** An event that a machine has published, as its codec has encoded it. */
@SuppressWarnings("ArrayRecordComponent") // Never changed or compared.
public record Notice(long index, String topic, byte[] event) {
    public static void write(Notice notice, DataOutput out) throws IOException {
        out.writeLong(notice.index);
        Binary.writeText(notice.topic, out);
        Binary.writeBytes(notice.event, out);
    }

    public static Notice read(ByteBuffer in) {
        return new Notice(in.getLong(), Binary.readText(in), Binary.readBytes(in));
    }
}
