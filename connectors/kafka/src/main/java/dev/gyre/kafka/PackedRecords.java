package dev.gyre.kafka;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * A buffer of serialized Kafka records, which is compact in memory and is copied into snapshots as it is.
 *
 * <p>Each record consists of its topic (absent if it equals the previous one), partition, timestamp, key, value and
 * headers. A length or number of -1 means absent.
 */
final class PackedRecords {
    /** The size at which a piece is completed: large enough to keep pieces few, and small enough to copy. */
    static final int PIECE_BYTES = 1 << 18;

    static final int ABSENT = -1;

    private final List<byte[]> pieces = new ArrayList<>();
    private ByteBuffer bytes = ByteBuffer.allocate(PIECE_BYTES / 8);
    private String topic = "";
    private long full;
    private int count;

    /** Returns the number of buffered bytes. */
    long size() {
        return full + bytes.position();
    }

    int count() {
        return count;
    }

    /** Adds a record with the given timestamp, or with none if that is {@link #ABSENT}. */
    void add(ProducerRecord<byte[], byte[]> record, long timestamp) {
        boolean isSame = record.topic().equals(topic);
        write(isSame ? null : record.topic().getBytes(StandardCharsets.UTF_8));
        topic = record.topic();
        room(Integer.BYTES).putInt(record.partition() == null ? ABSENT : record.partition());
        room(Long.BYTES).putLong(timestamp);
        write(record.key());
        write(record.value());
        var headers = record.headers().toArray();
        room(Integer.BYTES).putInt(headers.length);
        for (var header : headers) {
            write(header.key().getBytes(StandardCharsets.UTF_8));
            write(header.value());
        }

        count++;
        if (bytes.position() >= PIECE_BYTES) {
            cut();
        }
    }

    private void write(byte @Nullable [] array) {
        room(Integer.BYTES).putInt(array == null ? ABSENT : array.length);
        if (array != null) {
            room(array.length).put(array);
        }
    }

    private ByteBuffer room(int more) {
        if (bytes.remaining() < more) {
            bytes = ByteBuffer.allocate(2 * bytes.capacity() + more).put(bytes.flip());
        }
        return bytes;
    }

    /** Completes the current piece. Each piece can be decoded on its own. */
    private void cut() {
        full += bytes.position();
        pieces.add(Arrays.copyOf(bytes.array(), bytes.position()));
        bytes.clear();
        topic = "";
    }

    /** Returns the buffered records in pieces, and empties the buffer. */
    List<byte[]> take() {
        if (bytes.position() > 0) {
            cut();
        }
        var taken = List.copyOf(pieces);
        pieces.clear();
        full = 0;
        count = 0;
        return taken;
    }

    /** Decodes the records of a piece in order. */
    static List<ProducerRecord<byte[], byte[]>> read(byte[] piece) {
        var records = new ArrayList<ProducerRecord<byte[], byte[]>>();
        var in = ByteBuffer.wrap(piece);
        var topic = "";
        try {
            while (in.hasRemaining()) {
                var other = readBytes(in);
                topic = other == null ? topic : new String(other, StandardCharsets.UTF_8);
                int partition = in.getInt();
                long timestamp = in.getLong();
                var key = readBytes(in);
                var value = readBytes(in);
                var headers = new RecordHeaders();
                for (int left = in.getInt(); left > 0; left--) {
                    var name = readBytes(in);
                    headers.add(new String(name == null ? new byte[0] : name, StandardCharsets.UTF_8), readBytes(in));
                }
                records.add(new ProducerRecord<>(
                        topic,
                        partition == ABSENT ? null : partition,
                        timestamp == ABSENT ? null : timestamp,
                        key,
                        value,
                        headers));
            }
            return records;
        } catch (BufferUnderflowException e) {
            throw new IllegalStateException("the Kafka records in a snapshot are truncated", e);
        }
    }

    private static byte @Nullable [] readBytes(ByteBuffer in) {
        int length = in.getInt();
        if (length == ABSENT) {
            return null;
        }
        var array = new byte[length];
        in.get(array);
        return array;
    }
}
