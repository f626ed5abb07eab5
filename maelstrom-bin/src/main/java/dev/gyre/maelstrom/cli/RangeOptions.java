package dev.gyre.maelstrom.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import dev.gyre.stream.query.KeyRange;
import dev.gyre.stream.query.QueryMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The options of {@code job query} that describe a range of keys. */
final class RangeOptions {
    private final Map<String, JsonNode> settings = new LinkedHashMap<>();

    @Option(names = "--from", paramLabel = "KEY", description = "The lowest key of a range.")
    void from(String key) {
        settings.put("from", QueryMessage.parseKey(key));
    }

    @Option(names = "--after", paramLabel = "KEY", description = "Start a range above this key, as for the next page.")
    void after(String key) {
        settings.put("after", QueryMessage.parseKey(key));
    }

    @Option(names = "--to", paramLabel = "KEY", description = "The highest key of a range.")
    void to(String key) {
        settings.put("to", QueryMessage.parseKey(key));
    }

    @Option(names = "--before", paramLabel = "KEY", description = "End a range below this key.")
    void before(String key) {
        settings.put("before", QueryMessage.parseKey(key));
    }

    @Option(names = "--limit", paramLabel = "N", description = "The most keys of a range. Default: 1000.")
    void limit(int keys) {
        settings.put("limit", IntNode.valueOf(keys));
    }

    /**
     * Returns the text that stands for the range in the place of a key, if any of the options was given.
     *
     * @throws IllegalArgumentException if the options contradict each other, or the limit is out of range
     */
    Optional<String> asKey() {
        return settings.isEmpty()
                ? Optional.empty()
                : Optional.of(KeyRange.of(settings).toJson().toString());
    }
}
