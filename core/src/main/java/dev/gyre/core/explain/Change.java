package dev.gyre.core.explain;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The change of one field or entry.
 *
 * @param path such as {@code log.entries[3]}
 * @param before the old value, or null if the entry was added
 * @param after the new value, or null if the entry was removed
 */
record Change(
        String path, @Nullable String before, @Nullable String after) {
    private static final Pattern NATURAL = Pattern.compile("\\d{1,18}");

    /** Returns the path without keys and indexes, which is the same for all entries of a collection. */
    String field() {
        int open = path.indexOf('[');
        return open < 0 ? path : path.substring(0, open + 1) + path.substring(path.lastIndexOf(']'));
    }

    /** Returns whether this is the size of a collection, whose entries have changes of their own. */
    boolean isSize() {
        return Objects.requireNonNullElse(after, String.valueOf(before)).startsWith(Snapshot.SIZE);
    }

    boolean isOfRaft() {
        return path.startsWith("raft.") || path.startsWith("raft(");
    }

    /** Returns whether this concerns a state machine, of which other nodes have replicas. */
    boolean isReplicated() {
        return path.startsWith("state(");
    }

    /** Returns whether a replica appears or disappears, as it does in a restart. */
    boolean isOfWholeMachine() {
        return isReplicated() && path.endsWith(")");
    }

    /** Returns whether this raises a natural number, or adds one as an entry. */
    boolean isIncrease() {
        var from = Objects.requireNonNullElse(before, "0");
        return after != null
                && NATURAL.matcher(from).matches()
                && NATURAL.matcher(after).matches()
                && Long.parseLong(after) > Long.parseLong(from);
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
        return path + ": " + difference(before, after);
    }

    /** Returns both values, or only the components that differ if they are records of one type. */
    private static String difference(String before, String after) {
        int start = before.indexOf('(') + 1;
        var differing = new StringJoiner(", ").setEmptyValue(before + " → " + after);
        if (start > 1 && before.endsWith(")") && after.regionMatches(0, before, 0, start)) {
            var old = components(before, start);
            var now = components(after, start);
            for (int i = 0; old.size() == now.size() && i < old.size(); i++) {
                if (!old.get(i).equals(now.get(i))) {
                    differing.add(
                            old.get(i) + " → " + now.get(i).substring(now.get(i).indexOf(' ') + 1));
                }
            }
        }
        return differing.toString();
    }

    /** Splits the text of a record at the commas outside of strings and nested values. */
    private static List<String> components(String text, int start) {
        var parts = new ArrayList<String>();
        int from = start;
        int depth = 0;
        boolean isQuoted = false;
        for (int i = start; i < text.length(); i++) {
            char next = text.charAt(i);
            isQuoted ^= next == '"';
            if (i == text.length() - 1 || (next == ',' && depth == 0 && !isQuoted)) {
                parts.add(text.substring(from, i).strip());
                from = i + 1;
            } else if (!isQuoted && "([{".indexOf(next) >= 0) {
                depth++;
            } else if (!isQuoted && ")]}".indexOf(next) >= 0) {
                depth--;
            }
        }
        return parts;
    }
}
