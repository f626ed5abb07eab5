package dev.gyre.stream.routes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.stream.query.KeyRange;
import dev.gyre.stream.query.QueryMessage;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The parsed query string of a request. */
final class QueryParameters {
    /** The most characters of client input that an error message quotes. */
    private static final int MAX_QUOTED_CHARS = 80;

    private final Map<String, String> given = new LinkedHashMap<>();

    private QueryParameters() {}

    /**
     * Parses a query string.
     *
     * @param raw the undecoded query, which may be empty
     * @param where the method and path, for error messages
     * @param known the names of the allowed parameters, apart from the one that names a job
     * @throws BadRequest if a parameter is unknown or repeated
     */
    static QueryParameters of(String raw, String where, List<String> known) throws BadRequest {
        var query = new QueryParameters();
        if (raw.isEmpty()) {
            return query;
        }
        for (var part : raw.split("&", -1)) {
            int end = part.indexOf('=');
            var name = decoded(end < 0 ? part : part.substring(0, end));
            if (!known.contains(name) && !name.equals(JobRoutes.JOB)) {
                throw new BadRequest(where + " takes "
                        + (known.isEmpty() ? "no parameter" : "the parameters " + String.join(", ", known))
                        + ", not " + quote(name) + ": remove it");
            }
            if (query.given.put(name, end < 0 ? "" : decoded(part.substring(end + 1))) != null) {
                throw new BadRequest(where + ": " + name + " is given twice; remove one");
            }
        }
        return query;
    }

    private static String decoded(String text) throws BadRequest {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            throw new BadRequest(quote(text) + " is not URL-encoded: write % as %25");
        }
    }

    /** Quotes client input for an error message, abbreviating it if it is long. */
    static String quote(String text) {
        return "\"" + (text.length() <= MAX_QUOTED_CHARS ? text : text.substring(0, MAX_QUOTED_CHARS) + "…") + "\"";
    }

    /** Returns those of the names that have a value. */
    List<String> givenAmong(List<String> names) {
        return names.stream().filter(given::containsKey).toList();
    }

    Optional<String> value(String name) {
        return Optional.ofNullable(given.get(name));
    }

    /** Returns a parameter that is {@linkplain QueryMessage#parseKey the text of a key}. */
    Optional<JsonNode> key(String name) throws BadRequest {
        try {
            return value(name).map(QueryMessage::parseKey);
        } catch (IllegalArgumentException e) {
            throw new BadRequest(name + ": " + e.getMessage());
        }
    }

    /** Returns the range of keys that the parameters describe, if they name a bound or a limit. */
    Optional<KeyRange> range() throws BadRequest {
        var settings = new LinkedHashMap<String, JsonNode>();
        for (var name : List.of("from", "after", "to", "before", "limit")) {
            key(name).ifPresent(value -> settings.put(name, value));
        }
        try {
            return settings.isEmpty() ? Optional.empty() : Optional.of(KeyRange.of(settings));
        } catch (IllegalArgumentException e) {
            throw new BadRequest(String.valueOf(e.getMessage()));
        }
    }

    /** Parses an integer of at least {@code min}, or throws with the message {@code error}. */
    static int number(String text, int min, String error) throws BadRequest {
        try {
            int number = Integer.parseInt(text);
            if (number >= min) {
                return number;
            }
        } catch (NumberFormatException e) {
            // Reported below, like a number that is too small.
        }
        throw new BadRequest(error);
    }

    /** Parses a comma-separated list of distinct non-negative integers, or throws with the message {@code error}. */
    static List<Integer> numbers(String text, String error) throws BadRequest {
        var numbers = new LinkedHashSet<Integer>();
        for (var part : text.split(",", -1)) {
            if (!numbers.add(number(part, 0, error))) {
                throw new BadRequest(error);
            }
        }
        return List.copyOf(numbers);
    }
}
