package dev.gyre.stream.checkpoint;

import dev.gyre.stream.rows.DatabaseImage;
import java.util.HexFormat;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * The checksums of the files of databases. The name of a file's object has the CRC-32C of its content, so a copy can be
 * verified piece by piece without being decoded. The names of release 0.3.0 have none.
 */
public final class FileChecksums {
    private static final Pattern NAME = Pattern.compile("rows-.*-crc([0-9a-f]{8})\\.[a-z]+");

    private FileChecksums() {}

    /** Returns the name of a file with a checksum before its suffix. */
    static String addTo(String file, long checksum) {
        return file.replace(".", "-crc" + HexFormat.of().toHexDigits((int) checksum) + ".");
    }

    static OptionalLong in(String object) {
        var name = NAME.matcher(object);
        return name.matches() ? OptionalLong.of(Long.parseLong(name.group(1), 16)) : OptionalLong.empty();
    }

    /** Returns whether an object has this checksum, or none. */
    public static boolean allows(String object, long checksum) {
        return in(object).orElse(checksum) == checksum;
    }

    /** Returns whether all files of an image have a checksum. */
    public static boolean cover(DatabaseImage image) {
        return image.files().stream().allMatch(file -> in(file.object()).isPresent());
    }
}
