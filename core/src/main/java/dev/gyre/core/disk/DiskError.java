package dev.gyre.core.disk;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.util.List;
import java.util.Locale;

/**
 * The cause of a failed file operation, as far as it affects the remedy. The JDK has no exception types for full or
 * read-only disks, so they are recognized by the English texts of Linux, macOS and Windows.
 */
public enum DiskError {
    /** The disk or the user's quota is full ({@code ENOSPC}, {@code EDQUOT}). */
    FULL,
    /** The process lacks a permission, or the disk is read-only ({@code EACCES}, {@code EROFS}). */
    DENIED,
    /** Any other cause. */
    OTHER;

    private static final List<String> FULL_TEXTS =
            List.of("no space left", "quota exceeded", "not enough space", "not enough quota", "disk is full");
    private static final List<String> DENIED_TEXTS =
            List.of("read-only file system", "write protected", "permission denied", "access is denied");

    /** Classifies a failure. */
    public static DiskError of(IOException failure) {
        var reason = reason(failure).toLowerCase(Locale.ROOT);
        if (FULL_TEXTS.stream().anyMatch(reason::contains)) {
            return FULL;
        }
        return failure instanceof AccessDeniedException || DENIED_TEXTS.stream().anyMatch(reason::contains)
                ? DENIED
                : OTHER;
    }

    /** Returns whether the file system lacks the operation, which a sync reports as {@code EINVAL}; see fsync(2). */
    static boolean isUnsupported(IOException failure) {
        return reason(failure).equalsIgnoreCase("invalid argument");
    }

    /** Returns the operating system's text without the file's name, which may contain any words. */
    private static String reason(IOException failure) {
        var message = String.valueOf(failure.getMessage());
        return switch (failure) {
            case FileSystemException named -> String.valueOf(named.getReason());
            case FileNotFoundException unopened -> message.substring(message.lastIndexOf('(') + 1);
            default -> message;
        };
    }
}
