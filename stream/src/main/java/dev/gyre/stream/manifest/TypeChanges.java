package dev.gyre.stream.manifest;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The comparison of the registered types that some stored values use, directly or through their members. A type that
 * only passes between operators is never stored, and may change freely.
 *
 * <p>The decoder notices a member that was removed or is of another class. It cannot notice other type arguments, because
 * a {@code List<Long>} accepts a list of integers. That is what the declarations are compared for.
 */
final class TypeChanges {
    private TypeChanges() {}

    /** A member whose declared type has other type arguments than the stored one. */
    record Retyped(String member, String former, String current) {}

    /** Returns the names of the registered types that are reachable from the described ones. */
    static SortedSet<String> reachable(List<String> described, Manifest stored) {
        var reached = new TreeSet<String>();
        var texts = new ArrayDeque<>(described);
        while (!texts.isEmpty()) {
            var text = texts.remove();
            stored.types().forEach((name, members) -> {
                if (mentions(text, name) && reached.add(name)) {
                    texts.addAll(members.values());
                }
            });
        }
        return reached;
    }

    private static boolean mentions(String text, String name) {
        return text.contains(name)
                && Pattern.compile("(?<![\\w$])" + Pattern.quote(name) + "(?![\\w$])")
                        .matcher(text)
                        .find();
    }

    /** Returns the members that a type has gained, as in {@code Order.note}. */
    static List<String> added(String type, Manifest stored, Manifest current) {
        var former = members(type, stored);
        return members(type, current).keySet().stream()
                .filter(member -> !former.containsKey(member))
                .sorted()
                .map(member -> type + "." + member)
                .toList();
    }

    /** Returns the members of a type that have other type arguments. */
    static List<Retyped> retyped(String type, Manifest stored, Manifest current) {
        var retyped = new ArrayList<Retyped>();
        var members = members(type, current);
        for (var member : new TreeSet<>(members(type, stored).keySet())) {
            var former = members(type, stored).getOrDefault(member, "");
            var declared = members.getOrDefault(member, "");
            if (former.contains("<")
                    && declared.contains("<")
                    && !arguments(former).equals(arguments(declared))) {
                retyped.add(new Retyped(type + "." + member, former, declared));
            }
        }
        return retyped;
    }

    private static String arguments(String declared) {
        return declared.substring(declared.indexOf('<'));
    }

    private static Map<String, String> members(String type, Manifest manifest) {
        return manifest.types().getOrDefault(type, Collections.emptySortedMap());
    }
}
