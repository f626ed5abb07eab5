package dev.gyre.stream.query;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.Internal;
import dev.gyre.stream.api.MapState;
import dev.gyre.stream.codec.StateJson;
import dev.gyre.stream.state.DisplayText;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * A range of keys for {@link Query#range} or {@link Query.Target#entries}, and the most results to return. Keys are ordered
 * like those of a {@link MapState}: numbers, strings and times naturally, and records and lists component by component.
 *
 * <pre>{@code
 * KeyRange range = KeyRange.all().from("b").before("e").limit(100);
 * }</pre>
 *
 * <p>If an answer has as many entries as the limit, ask for the next page with {@link #after} and its last key. Instances
 * are immutable, provided that their keys are: the methods that change a bound return a new one.
 *
 * @since 0.3.0
 */
public final class KeyRange {
    /** The limit of a range that does not name one. */
    public static final int DEFAULT_LIMIT = 1_000;

    /** The highest limit. It bounds the memory that a client can make a node use. */
    public static final int MAX_LIMIT = 100_000;

    /** The only field of the JSON form. No record has a component of this name, so no key looks like a range. */
    private static final String FIELD = "@range";

    private static final KeyRange ALL = new KeyRange(Optional.empty(), Optional.empty(), DEFAULT_LIMIT);

    private final Optional<Bound> lower;
    private final Optional<Bound> upper;
    private final int limit;

    private record Bound(Object key, boolean isInclusive) {
        /** Returns whether a key is within this bound, given its comparison with it, which is positive on the inside. */
        boolean admits(int comparison) {
            return comparison > 0 || (comparison == 0 && isInclusive);
        }
    }

    private KeyRange(Optional<Bound> lower, Optional<Bound> upper, int limit) {
        this.lower = lower;
        this.upper = upper;
        this.limit = limit;
    }

    /** Returns the range of all keys, with a limit of {@value #DEFAULT_LIMIT}. */
    public static KeyRange all() {
        return ALL;
    }

    private static Optional<Bound> bound(Object key, boolean isInclusive) {
        return Optional.of(new Bound(Objects.requireNonNull(key, "key"), isInclusive));
    }

    /** Sets the lowest key. */
    public KeyRange from(Object key) {
        return new KeyRange(bound(key, true), upper, limit);
    }

    /** Lets the range start above {@code key}. This replaces {@link #from}. */
    public KeyRange after(Object key) {
        return new KeyRange(bound(key, false), upper, limit);
    }

    /** Sets the highest key. */
    public KeyRange to(Object key) {
        return new KeyRange(lower, bound(key, true), limit);
    }

    /** Lets the range end below {@code key}. This replaces {@link #to}. */
    public KeyRange before(Object key) {
        return new KeyRange(lower, bound(key, false), limit);
    }

    /**
     * Sets the most entries to return, which are those with the lowest keys.
     *
     * @throws IllegalArgumentException if {@code entries} is not from 1 to {@value #MAX_LIMIT}
     */
    public KeyRange limit(int entries) {
        if (entries < 1 || entries > MAX_LIMIT) {
            throw invalidLimit(entries);
        }
        return new KeyRange(lower, upper, entries);
    }

    private static IllegalArgumentException invalidLimit(Object given) {
        return new IllegalArgumentException(
                "the limit of a range must be from 1 to " + MAX_LIMIT + ", but was " + DisplayText.of(given));
    }

    /** Returns the most entries to return. */
    public int limit() {
        return limit;
    }

    /**
     * Internal. Returns the same range with converted keys.
     *
     * @hidden
     */
    @Internal
    public KeyRange withKeys(UnaryOperator<Object> conversion) {
        Function<Bound, Bound> convert = bound -> new Bound(conversion.apply(bound.key), bound.isInclusive);
        return new KeyRange(lower.map(convert), upper.map(convert), limit);
    }

    /**
     * Internal. Returns the key of the lower bound, whether or not it is inclusive.
     *
     * @since 0.4.0
     * @hidden
     */
    @Internal
    public Optional<Object> lowerKey() {
        return lower.map(Bound::key);
    }

    /**
     * Internal. Returns the key of the upper bound, whether or not it is inclusive.
     *
     * @since 0.4.0
     * @hidden
     */
    @Internal
    public Optional<Object> upperKey() {
        return upper.map(Bound::key);
    }

    /**
     * Internal. Returns whether {@code key} is within the bounds, in the order of a job's keys.
     *
     * @since 0.4.0
     * @hidden
     */
    @Internal
    public boolean contains(Object key, Comparator<Object> order) {
        return lower.map(bound -> bound.admits(order.compare(key, bound.key))).orElse(true)
                && upper.map(bound -> bound.admits(order.compare(bound.key, key)))
                        .orElse(true);
    }

    /**
     * Internal. Returns the JSON that stands for this range in the place of a key.
     *
     * @hidden
     */
    @Internal
    public JsonNode toJson() {
        var json = StateJson.MAPPER.createObjectNode();
        var fields = json.putObject(FIELD);
        lower.ifPresent(bound -> fields.set(bound.isInclusive ? "from" : "after", StateJson.ofKey(bound.key)));
        upper.ifPresent(bound -> fields.set(bound.isInclusive ? "to" : "before", StateJson.ofKey(bound.key)));
        fields.put("limit", limit);
        return json;
    }

    /**
     * Internal. Returns the range that {@code key} is or stands for, if any.
     *
     * @throws IllegalArgumentException if it is the malformed JSON of a range
     * @hidden
     */
    @Internal
    public static Optional<KeyRange> in(Object key) {
        if (!(key instanceof JsonNode json && json.has(FIELD))) {
            return key instanceof KeyRange range ? Optional.of(range) : Optional.empty();
        }
        if (!json.path(FIELD).isObject() || json.size() > 1) {
            throw new IllegalArgumentException("a range is an object whose only field, " + FIELD + ", is an object");
        }
        var settings = new LinkedHashMap<String, JsonNode>();
        json.path(FIELD).properties().forEach(field -> settings.put(field.getKey(), field.getValue()));
        return Optional.of(of(settings));
    }

    /**
     * Internal. Returns the range that has these settings, each under the name of its method.
     *
     * @throws IllegalArgumentException if a setting is unknown or invalid, or contradicts another
     * @hidden
     */
    @Internal
    public static KeyRange of(Map<String, JsonNode> settings) {
        for (var pair : List.of(List.of("from", "after"), List.of("to", "before"))) {
            if (settings.keySet().containsAll(pair)) {
                throw new IllegalArgumentException(
                        "a range has either " + String.join(" or ", pair) + ", but not both");
            }
        }
        var range = ALL;
        for (var setting : settings.entrySet()) {
            var value = setting.getValue();
            range = switch (setting.getKey()) {
                case "from" -> range.from(value);
                case "after" -> range.after(value);
                case "to" -> range.to(value);
                case "before" -> range.before(value);
                case "limit" -> range.limit(parseLimit(value));
                default ->
                    throw new IllegalArgumentException("a range has the settings from, after, to, before and limit,"
                            + " but not " + DisplayText.of(setting.getKey()));
            };
        }
        return range;
    }

    private static int parseLimit(JsonNode value) {
        if (!value.asText().matches("[0-9]{1,9}")) {
            throw invalidLimit(value);
        }
        return Integer.parseInt(value.asText());
    }

    @Override
    public String toString() {
        return lower.map(bound -> (bound.isInclusive ? "from " : "after ") + bound.key + " ")
                        .orElse("")
                + upper.map(bound -> (bound.isInclusive ? "to " : "before ") + bound.key + " ")
                        .orElse("")
                + "limit " + limit;
    }
}
