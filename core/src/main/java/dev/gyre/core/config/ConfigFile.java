package dev.gyre.core.config;

import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;

/**
 * Reads a configuration file. The syntax is that of {@link Properties}, extended by what people and their editors add:
 * other encodings, quotes, trailing spaces and comments, and Windows paths. {@code Properties} takes all of these as
 * part of a name or value, and cannot report line numbers.
 */
public final class ConfigFile {
    /** Far more than any list of settings; a larger file was named by mistake. */
    private static final int MAX_BYTES = 1 << 20;

    /** Spaces, including the invisible characters that come with text copied from a web page. */
    private static final String SPACE = "[\\s\\p{Z}\\p{Cf}\\x1A]";

    private static final Pattern OUTER_SPACE = Pattern.compile("^" + SPACE + "+|" + SPACE + "+$");
    private static final Pattern LEADING_SPACE = Pattern.compile("^" + SPACE + "+");
    private static final Pattern LINE =
            Pattern.compile("([^=:\\s\\p{Z}]*)" + SPACE + "*(?:[=:]" + SPACE + "*)?(.*)", Pattern.DOTALL);
    private static final Pattern QUOTED =
            Pattern.compile("(?:\"(.*?)\"|'(.*?)'|“(.*?)”|‘(.*?)’)" + SPACE + "*(?:#.*)?", Pattern.DOTALL);
    private static final Pattern COMMENT = Pattern.compile(SPACE + "#.*", Pattern.DOTALL);
    private static final Pattern ESCAPE = Pattern.compile("\\\\(?:u([0-9a-fA-F]{4})|([\\\\:=#! ]))");

    /**
     * A setting in the file.
     *
     * @param text the value as it is written, with quotes and comment
     * @param where the file and line, for messages
     */
    public record Entry(String key, String text, String where) {
        /**
         * Returns the value without quotes, comment and escapes.
         *
         * @throws IllegalArgumentException if a quote is not closed
         */
        String value() {
            if (QUOTED.matcher(text).matches()) {
                return unquote(text);
            }
            if (text.matches("[\"'“‘].*")) {
                throw new IllegalArgumentException(
                        where + ": the value of " + key + " opens a quote that does not close at its end: " + text);
            }
            if (!hasOnlyEscapes(text)) {
                return strip(COMMENT.matcher(text).replaceFirst(""));
            }
            // An escaped space is part of the value, so it is hidden while spaces and the comment are removed.
            var hidden = ESCAPE.matcher(text).replaceAll(escape -> " ".equals(escape.group(2)) ? "\\\\u0020" : "$0");
            return unescape(strip(COMMENT.matcher(hidden).replaceFirst("")));
        }

        /** Returns the value as {@link Properties} reads it. A node may have a data folder of that name. */
        String literal() {
            var properties = new Properties();
            try {
                properties.load(new StringReader("key=" + text));
                return properties.getProperty("key", text);
            } catch (IOException | IllegalArgumentException notAProperty) {
                return text;
            }
        }
    }

    private ConfigFile() {}

    /**
     * Returns the settings in {@code file}, in their order.
     *
     * @throws IllegalArgumentException if the file cannot be read
     */
    public static List<Entry> read(Path file) {
        var lines = decode(bytes(file)).lines().toList();
        var entries = new ArrayList<Entry>();
        for (int i = 0; i < lines.size(); i++) {
            var where = file + ", line " + (i + 1);
            var line = stripLeading(lines.get(i));
            if (line.isEmpty() || "#!;".indexOf(line.charAt(0)) >= 0) {
                continue;
            }
            while (isContinued(line)) {
                line = line.substring(0, line.length() - 1) + (++i < lines.size() ? stripLeading(lines.get(i)) : "");
            }
            var parts = LINE.matcher(line);
            if (parts.matches()) {
                entries.add(new Entry(strip(parts.group(1)), parts.group(2), where));
            }
        }
        return entries;
    }

    /** Removes the spaces around {@code text}, and then a pair of quotes. */
    static String unquote(String text) {
        var stripped = strip(text);
        var quoted = QUOTED.matcher(stripped);
        if (quoted.matches()) {
            for (int group = 1; group <= quoted.groupCount(); group++) {
                if (quoted.group(group) != null) {
                    return quoted.group(group);
                }
            }
        }
        return stripped;
    }

    private static String strip(String text) {
        return OUTER_SPACE.matcher(text).replaceAll("");
    }

    private static String stripLeading(String text) {
        return LEADING_SPACE.matcher(text).replaceFirst("");
    }

    /** A final backslash continues the line, unless it ends a Windows path or a comment. */
    private static boolean isContinued(String line) {
        if (!line.endsWith("\\") || COMMENT.matcher(line).find() || line.matches(".*[=\\s][A-Za-z]:\\\\")) {
            return false;
        }
        return hasOnlyEscapes(line.substring(0, line.length() - 1));
    }

    /** If any backslash is not an escape, the text is a Windows path and all of them are separators. */
    private static boolean hasOnlyEscapes(String text) {
        return ESCAPE.matcher(text).replaceAll("").indexOf('\\') < 0;
    }

    private static String unescape(String text) {
        return ESCAPE.matcher(text)
                .replaceAll(
                        escape -> escape.group(1) == null ? "$2" : "\\" + (char) Integer.parseInt(escape.group(1), 16));
    }

    private static byte[] bytes(Path file) {
        String problem;
        try (var in = Files.newInputStream(file)) {
            var bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length <= MAX_BYTES) {
                return bytes;
            }
            problem = "it is larger than 1 MiB";
        } catch (NoSuchFileException e) {
            problem = "there is no file " + file.toAbsolutePath();
        } catch (AccessDeniedException e) {
            problem = "user " + System.getProperty("user.name") + " has no permission to read it";
        } catch (IOException e) {
            problem = Files.isDirectory(file) ? "it is a folder" : e.toString();
        }
        throw new IllegalArgumentException("the configuration file " + file + " cannot be read: " + problem);
    }

    /** A byte order mark decodes to an invisible character, which is skipped like a space. */
    private static String decode(byte[] bytes) {
        var start = new String(bytes, 0, Math.min(4, bytes.length), StandardCharsets.ISO_8859_1);
        if (start.matches("(?s)(\\xFF\\xFE|.\\x00)\\x00\\x00")) {
            return new String(bytes, Charset.forName("UTF-32LE"));
        } else if (start.matches("(?s)\\x00\\x00..")) {
            return new String(bytes, Charset.forName("UTF-32BE"));
        } else if (start.matches("(?s)(\\xFF\\xFE|.\\x00).*")) {
            return new String(bytes, StandardCharsets.UTF_16LE);
        } else if (start.matches("(?s)(\\xFE\\xFF|\\x00).*")) {
            return new String(bytes, StandardCharsets.UTF_16BE);
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString();
        } catch (CharacterCodingException notUtf8) {
            return new String(bytes, Charset.forName("windows-1252")); // a superset of Latin-1's printable characters
        }
    }
}
