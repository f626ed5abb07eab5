package dev.gyre.stream.files;

import dev.gyre.core.codec.Utf8;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The columns that folders such as {@code day=2026-03-01} give to the files in them, by the convention of Hive. */
public final class FolderColumns {
    /** The value that stands for null. */
    private static final String MISSING = "__HIVE_DEFAULT_PARTITION__";

    /** A run of escaped bytes. Any other percent sign stands for itself, and so does a plus sign. */
    private static final Pattern ESCAPES = Pattern.compile("(?:%\\p{XDigit}{2})+");

    /** A run of characters to escape. A dot at the start would hide a folder, and Windows drops one at the end. */
    private static final Pattern SPECIAL = Pattern.compile("[\\x00-\\x9F\\p{Cs}&&[^\\w.-]]+|\\A\\.|\\.\\z");

    private static final HexFormat ESCAPED_BYTES =
            HexFormat.of().withPrefix("%").withUpperCase();

    private FolderColumns() {}

    /**
     * Returns the values of the columns by name, from the outermost folder to the innermost, which wins if a name is repeated.
     *
     * @param file the path of a file below the source's location, with slashes
     */
    public static Map<String, Optional<String>> of(String file) {
        var columns = new LinkedHashMap<String, Optional<String>>();
        var names = file.split("/", -1);
        for (int i = 0; i < names.length - 1; i++) {
            int sign = names[i].indexOf('=');
            if (sign > 0) {
                var value = names[i].substring(sign + 1);
                columns.put(
                        unescape(names[i].substring(0, sign)),
                        value.equals(MISSING) ? Optional.empty() : Optional.of(unescape(value)));
            }
        }
        return Collections.unmodifiableMap(columns);
    }

    /**
     * Returns the name of the folder for a value of a column. Only ASCII and control characters are escaped, because Hive and Spark
     * decode each escaped byte by itself.
     *
     * @param value the empty string for a missing value, since Spark cannot read a folder without one
     */
    static String folder(String column, String value) {
        // DuckDB takes NULL for a missing value too, unless it is escaped.
        var text = value.equals(MISSING) || value.equalsIgnoreCase("null")
                ? ESCAPED_BYTES.formatHex(new byte[] {(byte) value.charAt(0)}) + value.substring(1)
                : escape(value);
        return escape(column) + "=" + (value.isEmpty() ? MISSING : text);
    }

    private static String escape(String text) {
        return SPECIAL.matcher(Utf8.requireEncodable(text))
                .replaceAll(run -> ESCAPED_BYTES.formatHex(run.group().getBytes(StandardCharsets.UTF_8)));
    }

    private static String unescape(String text) {
        return ESCAPES.matcher(text)
                .replaceAll(run -> Matcher.quoteReplacement(URLDecoder.decode(run.group(), StandardCharsets.UTF_8)));
    }
}
