package dev.gyre.maelstrom.analyze;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import dev.gyre.workloads.edn.EdnException;
import dev.gyre.workloads.edn.EdnJson;
import dev.gyre.workloads.edn.EdnReader;
import dev.gyre.workloads.edn.EdnValue;
import dev.gyre.workloads.json.Json;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Optional;

/** Reads the values of an EDN or JSON file, which may follow one another or be wrapped in one array. */
sealed interface EdnOrJsonFileReader {
    /** The maximum number of characters examined to detect the format. */
    int LOOK_MAX = 1_000;

    /** Returns the next value, or empty at the end. */
    Optional<EdnValue> next() throws IOException, EdnException;

    /** Returns the position of the last value read, for error messages. */
    String where();

    /** Returns a reader for the file's format. The first key is a string in JSON and a keyword in EDN. */
    static EdnOrJsonFileReader of(Path file, BufferedReader in) throws IOException, EdnException {
        in.mark(LOOK_MAX);
        var beginning = new StringBuilder();
        for (int i = 0; i < LOOK_MAX && beginning.length() < 3; i++) {
            int c = in.read();
            if (c < 0) {
                break;
            }
            if (!Character.isWhitespace(c)) {
                beginning.append((char) c);
            }
        }
        in.reset();
        String shown = beginning.toString();
        if (shown.startsWith("{\"") || shown.equals("[{\"")) {
            return new OfJson(file, Json.values(in));
        }
        var reader = new EdnReader(in);
        reader.enter();
        return new OfEdn(file, reader);
    }

    /** Values in EDN. */
    record OfEdn(Path file, EdnReader reader) implements EdnOrJsonFileReader {
        @Override
        public Optional<EdnValue> next() throws IOException, EdnException {
            return reader.next().map(value -> value instanceof EdnValue.Tagged(var tag, var tagged) ? tagged : value);
        }

        @Override
        public String where() {
            return file + ":" + reader.line() + ":" + reader.column();
        }
    }

    /** Values in JSON. The keys of each become keywords. */
    record OfJson(Path file, MappingIterator<JsonNode> values) implements EdnOrJsonFileReader {
        @Override
        public Optional<EdnValue> next() throws IOException, EdnException {
            try {
                return values.hasNextValue() ? Optional.of(keyed(values.nextValue())) : Optional.empty();
            } catch (JsonProcessingException e) {
                var at = e.getLocation();
                throw new EdnException(
                        "this is not JSON: " + e.getOriginalMessage(),
                        at == null ? 1 : at.getLineNr(),
                        at == null ? 1 : at.getColumnNr());
            }
        }

        private static EdnValue keyed(JsonNode value) {
            if (!value.isObject()) {
                return EdnJson.edn(value);
            }
            var entries = new LinkedHashMap<EdnValue, EdnValue>();
            value.properties()
                    .forEach(entry -> entries.put(
                            new EdnValue.Keyword(JepsenHistoryReader.word(entry.getKey())),
                            EdnJson.edn(entry.getValue())));
            return new EdnValue.MapOf(entries);
        }

        @Override
        public String where() {
            return file + ":" + values.getCurrentLocation().getLineNr();
        }
    }
}
