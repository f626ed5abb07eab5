package dev.gyre.workloads.result;

import dev.gyre.workloads.edn.EdnValue;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Pretty-prints maps, lists, strings, numbers and booleans as EDN, in Maelstrom's layout. A value that fits on one line
 * stays there; a longer map gets one aligned entry per line.
 */
public final class Edn {
    private static final int WIDTH = 80;
    private static final Pattern WORD = Pattern.compile("[A-Za-z*!?_<>=+-][A-Za-z0-9*!?_<>=+./#-]*");
    private static final Pattern NUMBER = Pattern.compile("-?[0-9]+(\\.[0-9]+)?");

    private final int elementsMax;

    private Edn(int elementsMax) {
        this.elementsMax = elementsMax;
    }

    /** Formats a value completely. */
    public static String write(Object value) {
        return String.join("\n", new Edn(Integer.MAX_VALUE).layout(value, 0));
    }

    /** Formats a value for the console, showing at most {@code elementsMax} elements of each list or map. */
    public static String abridge(Object value, int elementsMax) {
        return String.join("\n", new Edn(elementsMax).layout(value, 0));
    }

    /**
     * Returns the lines of a value. The first continues the current line, and the others are indented by
     * {@code indent}.
     */
    private List<String> layout(Object value, int indent) {
        String flat = flat(value);
        boolean collection = value instanceof Map<?, ?> || value instanceof List<?>;
        if (!collection || indent + flat.length() <= WIDTH) {
            return List.of(flat);
        }
        return value instanceof Map<?, ?> map ? layoutMap(map, indent) : layoutList((List<?>) value, indent);
    }

    private List<String> layoutMap(Map<?, ?> map, int indent) {
        var lines = new ArrayList<String>();
        int shown = 0;
        for (var entry : map.entrySet()) {
            String start = (lines.isEmpty() ? "{" : " ".repeat(indent + 1));
            if (shown == elementsMax) {
                lines.add(start + more(map.size() - shown));
                break;
            }
            String key = key(entry.getKey());
            var value = layout(value(entry), indent + 1 + key.length() + 1);
            lines.add(start + key + " " + value.getFirst());
            lines.addAll(value.subList(1, value.size()));
            shown++;
            if (shown < map.size()) {
                lines.set(lines.size() - 1, lines.getLast() + ",");
            }
        }
        return close(lines, "}");
    }

    /** Short elements fill lines; longer ones have a line each. */
    private List<String> layoutList(List<?> list, int indent) {
        var lines = new ArrayList<String>();
        var line = new StringBuilder("(");
        for (int i = 0; i < list.size(); i++) {
            if (i == elementsMax) {
                line.append(' ').append(more(list.size() - i));
                break;
            }
            var element = layout(list.get(i), indent + 1);
            boolean first = line.length() == 1 && lines.isEmpty();
            int room = WIDTH - (lines.isEmpty() ? indent : 0);
            if (!first
                    && (element.size() > 1
                            || line.length() + 1 + element.getFirst().length() > room)) {
                lines.add(line.toString());
                line = new StringBuilder(" ".repeat(indent + 1));
            } else if (!first) {
                line.append(' ');
            }
            line.append(element.getFirst());
            if (element.size() > 1) {
                lines.add(line.toString());
                lines.addAll(element.subList(1, element.size() - 1));
                line = new StringBuilder(element.getLast());
            }
        }
        lines.add(line.toString());
        return close(lines, ")");
    }

    private static List<String> close(List<String> lines, String bracket) {
        lines.set(lines.size() - 1, lines.getLast() + bracket);
        return lines;
    }

    private String flat(Object value) {
        return switch (value) {
            case Map<?, ?> map ->
                "{" + joined(map.entrySet(), entry -> key(entry.getKey()) + " " + flat(value(entry)), ", ") + "}";
            case List<?> list -> "(" + joined(list, this::flat, " ") + ")";
            case String text -> quote(text);
            case Number number -> number.toString();
            case Boolean bool -> bool.toString();
            case EdnValue edn -> edn.toString();
            default -> throw new IllegalArgumentException("no EDN for " + value.getClass());
        };
    }

    private <T> String joined(Collection<T> elements, Function<T, String> text, String between) {
        var parts = new ArrayList<String>();
        for (var element : elements) {
            if (parts.size() == elementsMax) {
                parts.add(more(elements.size() - elementsMax));
                break;
            }
            parts.add(text.apply(element));
        }
        return String.join(between, parts);
    }

    /** Converts the values that Maelstrom writes as keywords: the unknown verdict, anomaly names and model names. */
    private static Object value(Map.Entry<?, ?> entry) {
        var value = entry.getValue();
        if (entry.getKey().equals("valid?") && value instanceof String name) {
            return new EdnValue.Keyword(name);
        }
        if (!(entry.getKey() instanceof String key) || !(value instanceof List<?> list)) {
            return value;
        }
        return switch (key) {
            case "anomaly-types", "also-anomalies", "consistency-models" -> words(list);
            case "not", "also-not" -> new EdnValue.SetOf(new LinkedHashSet<>(words(list)));
            default -> value;
        };
    }

    private static List<EdnValue> words(List<?> names) {
        return names.stream()
                .<EdnValue>map(name -> new EdnValue.Keyword(String.valueOf(name)))
                .toList();
    }

    private static String more(int count) {
        return "#_\"and " + count + " more\"";
    }

    private String key(Object key) {
        if (key instanceof String text) {
            if (WORD.matcher(text).matches()) {
                return ":" + text;
            }
            if (NUMBER.matcher(text).matches()) {
                return text;
            }
        }
        return flat(key);
    }

    private static String quote(String text) {
        var quoted = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '"' -> quoted.append("\\\"");
                case '\\' -> quoted.append("\\\\");
                case '\n' -> quoted.append("\\n");
                case '\t' -> quoted.append("\\t");
                case '\r' -> quoted.append("\\r");
                default -> quoted.append(c);
            }
        }
        return quoted.append('"').toString();
    }
}
