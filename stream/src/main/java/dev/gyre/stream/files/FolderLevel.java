package dev.gyre.stream.files;

import dev.gyre.core.codec.Utf8;
import dev.gyre.stream.api.PermanentFailure;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.InvalidPathException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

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
        return () -> (record, time) -> escape(Objects.requireNonNull(
                key.apply(record),
                "the function of foldersBy has returned null; return a name, or use foldersByColumn"));
    }

    /** Returns the level of a {@linkplain FolderColumns column}, whose folders are on {@code fileSystem} or else in a bucket. */
    static <T> FolderLevel<T> byColumn(
            String column, Function<? super T, ? extends @Nullable Object> function, Optional<FileSystem> fileSystem) {
        return () -> new Namer<>() {
            private @Nullable String lastText;
            private String folder = "";

            @Override
            public String folderOf(T record, long time) {
                Object value = function.apply(record);
                var text = Objects.toString(value instanceof Optional<?> optional ? optional.orElse(null) : value, "");
                if (!text.equals(lastText)) {
                    var name = requireShort(FolderColumns.folder(column, text));
                    fileSystem.ifPresent(present -> requireEncodable(name, present));
                    folder = name;
                    lastText = text;
                }
                return folder;
            }
        };
    }

    private static void requireEncodable(String name, FileSystem fileSystem) {
        try {
            var unused = fileSystem.getPath(name);
        } catch (InvalidPathException e) {
            // The record is not at fault, so onError must not skip it.
            throw new PermanentFailure(
                    name, "cannot be the name of a folder in the charset of this JVM; start it with LC_ALL=C.UTF-8", e);
        }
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
        return requireShort(isPlain(name) ? name : percentEncode(name));
    }

    private static String requireShort(String escaped) {
        // A char takes at most three bytes.
        boolean isLong = escaped.length() > MAX_NAME_BYTES / 3
                && escaped.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES;
        if (escaped.isEmpty() || isLong) {
            throw new IllegalArgumentException("the name of an output folder must have 1 to " + MAX_NAME_BYTES
                    + " characters after escaping, counted as bytes, but was \"" + escaped
                    + "\"; map such records to another name");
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
        for (byte b : Utf8.encode(name)) {
            if (isPlain(b, escaped.length())) {
                escaped.append((char) b);
            } else {
                escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return escaped.toString();
    }
}
