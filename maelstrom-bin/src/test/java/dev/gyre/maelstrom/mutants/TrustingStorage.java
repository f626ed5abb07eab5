package dev.gyre.maelstrom.mutants;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;

import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * A storage that makes the torn lines of a durable log pass their checksums, which simulates a node that does not verify
 * them. Garbage is read as digits.
 */
final class TrustingStorage extends TwistedStorage {
    private static final int CHECKSUM_CHARS = 8;

    TrustingStorage(Storage storage) {
        super(storage);
    }

    @Override
    protected StorageFile twist(StorageFile file) {
        return new TwistedFile(file) {
            // Writes the last byte separately, because a single short write is rarely torn.
            @Override
            public void write(long position, ByteBuffer bytes) {
                int head = bytes.remaining() - 1;
                super.write(position, bytes.slice(bytes.position(), head));
                super.write(position + head, bytes.position(bytes.position() + head));
            }

            @Override
            public int read(long position, ByteBuffer into) {
                int from = into.position();
                int count = super.read(position, into);
                var text = ISO_8859_1
                        .decode(into.slice(from, into.position() - from))
                        .toString();
                var trusted = Stream.of(text.split("\n", -1))
                        .map(TrustingStorage::trusted)
                        .collect(joining("\n"));
                into.put(from, trusted.getBytes(ISO_8859_1));
                return count;
            }
        };
    }

    /** Returns a valid line of the same length, unless the line is too short for a record. */
    private static String trusted(String line) {
        if (line.length() <= CHECKSUM_CHARS + 1) {
            return line;
        }
        var body = "\t" + line.substring(CHECKSUM_CHARS + 1).replaceAll("[^\\d\t]|\t$", "9");
        var crc = new CRC32C();
        crc.update(body.getBytes(ISO_8859_1));
        return HexFormat.of().toHexDigits((int) crc.getValue()) + body;
    }
}
