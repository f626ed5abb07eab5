package dev.gyre.core.explain;

import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The change of one field or entry.
 *
 * @param path such as {@code log.entries[3]}
 * @param before the old value, or null if the entry was added
 * @param after the new value, or null if the entry was removed
 */
record Change(String path, @Nullable String before, @Nullable String after) {
    /** Returns the path without keys and indexes, which is the same for all entries of a collection. */
    String field() {
        int open = path.indexOf('[');
        return open < 0 ? path : path.substring(0, open + 1) + path.substring(path.lastIndexOf(']'));
    }

    /** Returns whether this is the size of a collection, whose entries have changes of their own. */
    boolean isSize() {
        return Objects.requireNonNullElse(after, String.valueOf(before)).startsWith(Snapshot.SIZE);
    }

    /** Returns whether this field appeared or disappeared with its object, whose path is among {@code changed}. */
    boolean isImpliedBy(Set<String> changed) {
        int dot = path.lastIndexOf('.');
        return (before == null || after == null) && dot > 0 && changed.contains(path.substring(0, dot));
    }

    String describe() {
        if (before == null) {
            return path + (Snapshot.PRESENT.equals(after) ? " added" : " = " + after);
        }
        if (after == null) {
            return path + " removed" + (Snapshot.PRESENT.equals(before) ? "" : ", was " + before);
        }
        return path + ": " + before + " → " + after;
    }
}
