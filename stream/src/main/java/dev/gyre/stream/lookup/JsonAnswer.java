package dev.gyre.stream.lookup;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.stream.api.StateSpec;
import dev.gyre.stream.codec.StateJson;
import dev.gyre.stream.query.QueryMessage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/** The conversion of state to the JSON of a reply. It stops as soon as the result is too large. */
final class JsonAnswer extends OutputStream {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private boolean isTooLarge;

    private JsonAnswer() {}

    /**
     * Returns the JSON form of a value, a map or a list.
     *
     * @throws dev.gyre.core.RpcError if there is none, or it is too large
     */
    static JsonNode of(Object state, StateSpec.Kind kind, String operator) {
        var answer = new JsonAnswer();
        try {
            var out = StateJson.MAPPER.createGenerator(answer);
            write(state, kind, out);
            out.close();
            return StateJson.parse(answer.bytes.toByteArray());
        } catch (IOException | IllegalArgumentException e) {
            var what = "the queried state of " + Errors.quoted(operator);
            if (answer.isTooLarge) {
                throw Errors.impossible(what + " has more than " + QueryMessage.MAX_VALUE_BYTES + " bytes as JSON: "
                        + (kind == StateSpec.Kind.MAP ? "query one entry or a range with a lower limit, or " : "")
                        + "query it in a process that runs the job");
            }
            throw Errors.impossible(what + " has no JSON form: "
                    + (e instanceof JsonProcessingException json ? json.getOriginalMessage() : e.getMessage()));
        }
    }

    private static void write(Object state, StateSpec.Kind kind, JsonGenerator out) throws IOException {
        if (kind == StateSpec.Kind.VALUE) {
            writeValue(state, out);
            return;
        }
        out.writeStartArray();
        if (kind == StateSpec.Kind.LIST) {
            for (var element : (List<?>) state) {
                writeValue(element, out);
            }
        } else {
            for (var entry : ((Map<?, ?>) state).entrySet()) {
                out.writeStartObject();
                out.writeFieldName("key");
                writeValue(entry.getKey(), out);
                out.writeFieldName("value");
                writeValue(entry.getValue(), out);
                out.writeEndObject();
            }
        }
        out.writeEndArray();
    }

    private static void writeValue(Object value, JsonGenerator out) throws IOException {
        StateJson.writerOf(value).writeValue(out, value);
    }

    @Override
    public void write(int oneByte) throws IOException {
        write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] more, int from, int length) throws IOException {
        if (length > QueryMessage.MAX_VALUE_BYTES - bytes.size()) {
            isTooLarge = true;
            throw new IOException("the answer is too large");
        }
        bytes.write(more, from, length);
    }
}
