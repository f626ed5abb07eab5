package dev.gyre.core.explain;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The part of the state on which a failure depends.
 *
 * <p>A verdict about operations depends on the entries under their keys or, if they have none, on the entries with the
 * values that it names. An invariant held until the step that broke it, so it depends on something that this step has
 * changed.
 */
final class Focus {
    /** Matches whole numbers and strings, but no times, no parts of names, and no references to operations. */
    private static final Pattern LITERAL =
            Pattern.compile("(?<![\\w.])(?<!operation |process )-?\\d++(?!\\.\\d| s\\b)|\"[^\"]*\"");

    /** More keys would match nearly every step. */
    private static final int KEYS_MAX = 4;

    private final List<String> keys;
    private final Set<String> paths = new TreeSet<>();
    private final Set<String> lists;

    /**
     * Finds the focus of a failure.
     *
     * @param lists the paths of the lists in the state of the nodes
     */
    Focus(String verdict, Symptoms symptoms, Habits habits, Set<String> lists) {
        this.lists = lists;
        var messages = symptoms.messages().reversed();
        var named = messages.stream().flatMap(message -> message.keys.stream()).toList();
        var values = Stream.concat(verdict.lines().limit(1), messages.stream().map(message -> message.body))
                .flatMap(text -> LITERAL.matcher(text).results())
                .map(match -> match.group().replace("\"", ""));
        keys = (named.isEmpty() ? values : named.stream())
                .distinct()
                .limit(KEYS_MAX)
                .toList();
        if (symptoms.end().has(Effect.Kind.FAILURE)) {
            habits.essential(symptoms.end()).forEach(change -> paths.add(change.path()));
        }
    }

    /** Returns whether a change concerns an element of a list, whose index is not a key. */
    boolean isOfList(Change change) {
        int open = change.path().indexOf('[');
        return open >= 0 && lists.contains(change.path().substring(0, open));
    }

    boolean isChangedBy(Step step) {
        return step.changes.stream().anyMatch(this::contains);
    }

    boolean contains(Change change) {
        int open = change.path().indexOf('[');
        return paths.contains(change.path())
                || (open >= 0
                        && !change.isSize()
                        && !isOfList(change)
                        && keys.stream().anyMatch(key -> change.path().startsWith("[" + key + "]", open)));
    }
}
