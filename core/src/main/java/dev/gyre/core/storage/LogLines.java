package dev.gyre.core.storage;

import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The file format of a {@link DurableLog}. Each write is a line of text: a CRC-32C in hexadecimal, and then each record
 * after a tab. It has a line break at both ends, so that one damaged byte cannot join two lines.
 *
 * <p>The first line is synced before the file gets its name, and every line before the next is written. A crash can
 * therefore tear only the last line, and never the first. Any other wrong checksum is damage.
 */
final class LogLines {
    private static final int CHECKSUM_CHARS = 8;

    private LogLines() {}

    /** Returns the line for some records, each of which is a JSON value. */
    static ByteBuffer encode(List<String> records) {
        var body = new StringBuilder();
        // In JSON, the separators can occur only as white space between tokens.
        records.forEach(json -> body.append('\t').append(json.replace('\t', ' ').replace('\n', ' ')));
        return ByteBuffer.wrap(("\n" + checksum(body.toString()) + body + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the records of a file, without those of a torn line at its end. A missing file has none. */
    static List<String> read(Storage storage, String name) {
        if (!storage.list().contains(name)) {
            return List.of();
        }
        var lines = text(storage, name).split("\n", -1);
        var records = new ArrayList<String>();
        boolean hasIntactLine = false;
        int firstBroken = 0;
        for (int number = 1; number <= lines.length; number++) {
            var line = lines[number - 1];
            if (line.length() >= CHECKSUM_CHARS && line.startsWith(checksum(line.substring(CHECKSUM_CHARS)))) {
                if (firstBroken > 0) {
                    throw damaged(storage.describe(name), firstBroken);
                }
                hasIntactLine = true;
                Arrays.stream(line.split("\t", -1)).skip(1).forEach(records::add);
            } else if (!line.isEmpty() && firstBroken == 0) {
                firstBroken = number;
            }
        }
        if (!hasIntactLine) {
            throw damaged(storage.describe(name), Math.max(1, firstBroken));
        }
        return List.copyOf(records);
    }

    private static String text(Storage storage, String name) {
        try (var file = storage.open(name)) {
            var bytes = new byte[Math.toIntExact(file.size())];
            file.read(0, ByteBuffer.wrap(bytes));
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    private static String checksum(String body) {
        var crc = new CRC32C();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        return HexFormat.of().toHexDigits((int) crc.getValue());
    }

    private static StorageException damaged(String file, int line) {
        return new StorageException(
                StorageException.Kind.CORRUPT,
                file + " is damaged or is not a log: line " + line + " has a wrong checksum. Restore it from a backup");
    }
}
