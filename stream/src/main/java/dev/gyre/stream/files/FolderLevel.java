package dev.gyre.stream.files;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A rule that assigns records to sub-folders. */
@FunctionalInterface
public interface FolderLevel<T> {
    /** The longest name that common file systems allow. */
    int MAX_NAME_BYTES = 255;

    /** Returns the function for one writer, which may have state. */
    Namer<T> newNamer();

    /** A function from a record and its event time to a relative path. */
    @FunctionalInterface
    interface Namer<T> {
        String folderOf(T record, long time);
    }

    static <T> FolderLevel<T> byKey(Function<? super T, String> key) {
        return () -> (record, time) -> escape(key.apply(record));
    }

    static <T> FolderLevel<T> byDate(DateTimeFormatter formatter) {
        return () -> new Namer<>() {
            private long second = Long.MIN_VALUE;
            private String folder = "";

            @Override
            public String folderOf(T record, long time) {
                if (time == Long.MIN_VALUE) {
                    throw new IllegalArgumentException("foldersByDate needs the event time of each record, but this one"
                            + " has none; give the source an event time, or use foldersBy");
                }
                long current = Math.floorDiv(time, 1_000_000_000L);
                if (current != second) {
                    folder = Arrays.stream(formatter
                                    .format(Instant.ofEpochSecond(current))
                                    .split("/"))
                            .map(FolderLevel::escape)
                            .collect(Collectors.joining("/"));
                    second = current;
                }
                return folder;
            }
        };
    }

    /** Returns a name that is one visible folder on any file system, with other characters escaped as in a URL. */
    private static String escape(String name) {
        var escaped = isPlain(name) ? name : percentEncode(name);
        if (escaped.isEmpty() || escaped.length() > MAX_NAME_BYTES) {
            throw new IllegalArgumentException("the name of an output folder must have 1 to " + MAX_NAME_BYTES
                    + " characters after escaping, but was \"" + escaped + "\"; map such records to another name");
        }
        return escaped;
    }

    private static boolean isPlain(String name) {
        for (int i = 0; i < name.length(); i++) {
            if (!isPlain(name.charAt(i), i)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlain(int c, int index) {
        return (c >= 0 && c < 128 && Character.isLetterOrDigit(c))
                || c == '-'
                || c == '_'
                || c == '='
                || (c == '.' && index > 0);
    }

    private static String percentEncode(String name) {
        var escaped = new StringBuilder();
        for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
            if (isPlain(b, escaped.length())) {
                escaped.append((char) b);
            } else {
                escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return escaped.toString();
    }
}
