package dev.gyre.stream.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The names of the types that occur at one position of an operator's keys or state, and for each of them the positions
 * inside it, such as the elements of a list or the components of a record.
 *
 * <p>A tree is stored as its <em>paths</em>, in which names of types alternate with names of positions, as in
 * {@code List, #1, Integer}. The union of the paths of several workers is again a tree.
 */
final class TypeTree {
    /** The position of the elements of a collection other than a set, and of the content of an {@code Optional}. */
    static final String ELEMENT = "#element";

    /** The position of the elements of a set and the keys of a map, which are looked up by {@code equals}. */
    static final String MEMBER = "#member";

    /** The position of the values of a map. */
    static final String VALUE = "#value";

    /** The type of a state that consists of {@link NamedState}s, each of which is a position. */
    static final String STATES = "States";

    /** Ends the name of the position of a map state's keys. */
    private static final String SORT_KEYS = " #key";

    static final String SUB_KEY = "SubKey";
    static final String OUTER = "outer";
    static final String INNER = "inner";

    /** Separates the steps of a path. It is the ASCII unit separator. */
    private static final String SEPARATOR = "\u001f";

    private static final Pattern SEPARATORS = Pattern.compile(SEPARATOR);

    private final TreeMap<String, SortedMap<String, TypeTree>> types = new TreeMap<>();

    /** Returns the name of a position in a list that is used as a key, and so is likely to be a tuple. */
    static String index(int index) {
        return "#" + index;
    }

    /** Returns the name of the position of the keys of a map state. */
    static String sortKeysOf(String state) {
        return state + SORT_KEYS;
    }

    /** Returns whether the values at a position are looked up by equality. */
    static boolean isLookedUp(String position) {
        return position.equals(MEMBER) || position.endsWith(SORT_KEYS);
    }

    /** Returns the names of the types at this position. */
    SortedSet<String> names() {
        return Collections.unmodifiableSortedSet(types.navigableKeySet());
    }

    /** Adds the names of the types at and inside this position to {@code names}. */
    void collectNames(SortedSet<String> names) {
        names.addAll(types.keySet());
        types.values().forEach(positions -> positions.values().forEach(inner -> inner.collectNames(names)));
    }

    boolean isEmpty() {
        return types.isEmpty();
    }

    /** Adds a type at this position. */
    void add(String type) {
        types.computeIfAbsent(type, absent -> new TreeMap<>());
    }

    /** Adds a position inside a type, and returns it. */
    TypeTree add(String type, String position) {
        return types.computeIfAbsent(type, absent -> new TreeMap<>())
                .computeIfAbsent(position, absent -> new TypeTree());
    }

    /** Returns a position inside a type, which is empty if nothing has occurred there. */
    TypeTree at(String type, String position) {
        return types.getOrDefault(type, Collections.emptySortedMap()).getOrDefault(position, new TypeTree());
    }

    /** Adds one of the {@link #paths} of another tree. */
    void addPath(String path) {
        var steps = SEPARATORS.split(path, 3);
        if (steps.length == 3) {
            add(steps[0], steps[1]).addPath(steps[2]);
        } else {
            add(path);
        }
    }

    /** Returns the paths to all leaves. */
    List<String> paths() {
        var paths = new ArrayList<String>();
        types.forEach((type, positions) -> {
            int before = paths.size();
            positions.forEach((position, inner) ->
                    inner.paths().forEach(rest -> paths.add(type + SEPARATOR + position + SEPARATOR + rest)));
            if (paths.size() == before) {
                paths.add(type);
            }
        });
        return paths;
    }

    /** Returns a new tree with the paths of both. */
    TypeTree union(TypeTree other) {
        var union = new TypeTree();
        paths().forEach(union::addPath);
        other.paths().forEach(union::addPath);
        return union;
    }

    /** Returns the types much as Java writes them, such as {@code List<String, Integer>} or {@code Long or String}. */
    @Override
    public String toString() {
        return types.entrySet().stream()
                .map(type -> describe(type.getKey(), type.getValue()))
                .collect(Collectors.joining(" or "));
    }

    private String describe(String type, SortedMap<String, TypeTree> positions) {
        if (type.equals(SUB_KEY) && !at(type, OUTER).isEmpty()) {
            return at(type, OUTER) + " and " + at(type, INNER);
        }
        var known = positions.entrySet().stream()
                .filter(position -> !position.getValue().isEmpty())
                .toList();
        if (known.isEmpty()) {
            return type;
        }
        return known.getFirst().getKey().startsWith("#")
                ? known.stream()
                        .map(Map.Entry::getValue)
                        .map(TypeTree::toString)
                        .collect(Collectors.joining(", ", type + "<", ">"))
                : known.stream()
                        .map(component -> component.getValue() + " " + component.getKey())
                        .collect(Collectors.joining(", ", type + "(", ")"));
    }
}
