package dev.gyre.maelstrom.report;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;

/** Renders a result map as nested HTML tables. */
final class ResultTable {
    /** The maximum number of elements shown per list or map. A checker may list thousands. */
    static final int ELEMENTS_MAX = 100;
    /** The maximum nesting depth. The checkers' results are four levels deep. */
    private static final int DEPTH_MAX = 12;

    private static final String VALID = "valid?";

    private final MarkupWriter html;

    ResultTable(MarkupWriter html) {
        this.html = html;
    }

    /** Draws results, with the checks that did not pass first. Checks that say only that they passed are left out. */
    void draw(Map<?, ?> results) {
        var rows = results.entrySet().stream()
                .filter(row -> !isBarePass(row.getValue(), 0))
                .sorted(Comparator.comparing(row -> !isFailedCheck(row.getValue())))
                .toList();
        drawRows(rows, rows.size(), 0);
    }

    private static boolean isFailedCheck(Object value) {
        return value instanceof Map<?, ?> check && check.containsKey(VALID) && !Boolean.TRUE.equals(check.get(VALID));
    }

    private static boolean isBarePass(Object value, int depth) {
        return depth < DEPTH_MAX
                && value instanceof Map<?, ?> check
                && Boolean.TRUE.equals(check.get(VALID))
                && check.entrySet().stream()
                        .allMatch(part -> part.getKey().equals(VALID) || isBarePass(part.getValue(), depth + 1));
    }

    /** Draws a table of names and values, truncated to {@link #ELEMENTS_MAX} rows. */
    private void drawRows(Collection<? extends Map.Entry<?, ?>> rows, int count, int depth) {
        html.open("table");
        for (Map.Entry<?, ?> row : rows.stream().limit(ELEMENTS_MAX).toList()) {
            html.open("tr").element("th", TextSanitizer.cut(String.valueOf(row.getKey())), "scope", "row");
            html.open("td");
            drawValue(row.getValue(), depth);
            html.close().close();
        }
        if (count > ELEMENTS_MAX) {
            html.open("tr")
                    .element("td", rest(count), "colspan", 2, "class", "muted")
                    .close();
        }
        html.close();
    }

    private static String rest(int count) {
        return "… and " + NumberFormats.count(count - ELEMENTS_MAX) + " more";
    }

    private void drawValue(Object value, int depth) {
        if (depth >= DEPTH_MAX) {
            html.text("…");
        } else if (value instanceof Map<?, ?> map && !map.isEmpty()) {
            drawRows(map.entrySet(), map.size(), depth + 1);
        } else if (value instanceof Collection<?> list && list.stream().anyMatch(ResultTable::isNested)) {
            var numbered = new LinkedHashMap<Integer, Object>();
            list.stream().limit(ELEMENTS_MAX).forEach(element -> numbered.put(numbered.size() + 1, element));
            drawRows(numbered.entrySet(), list.size(), depth + 1);
        } else {
            html.open("span", "class", look(value))
                    .text(TextSanitizer.cut(words(value)))
                    .close();
        }
    }

    private static boolean isNested(Object value) {
        return value instanceof Map<?, ?> || value instanceof Collection<?>;
    }

    /** Returns the CSS class of a value, which highlights booleans. */
    private static String look(Object value) {
        if (Boolean.FALSE.equals(value)) {
            return "false";
        }
        return Boolean.TRUE.equals(value) ? "true" : "value";
    }

    private static String words(Object value) {
        return switch (value) {
            case Collection<?> list when list.isEmpty() -> "none";
            case Collection<?> list -> {
                var shown = new ArrayList<String>();
                list.stream().limit(ELEMENTS_MAX).forEach(element -> shown.add(words(element)));
                yield String.join(", ", shown) + (list.size() > ELEMENTS_MAX ? ", " + rest(list.size()) : "");
            }
            case Map<?, ?> map -> map.isEmpty() ? "none" : map.toString();
            case Double number ->
                Double.isFinite(number) ? NumberFormats.plain(NumberFormats.rounded(number)) : number.toString();
            case Integer number -> NumberFormats.count(number);
            case Long number -> NumberFormats.count(number);
            default -> String.valueOf(value);
        };
    }
}
