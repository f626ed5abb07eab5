package dev.gyre.replica.state;

import com.fasterxml.jackson.databind.JavaType;
import dev.gyre.core.codec.Json;
import dev.gyre.raft.storage.EntryCodec;
import java.io.IOException;

/** The JSON codec of a type that is not a message, such as {@code Long} or {@code List<String>}. */
record JsonValueCodec<T>(JavaType type) implements EntryCodec<T> {
    @Override
    public int maxBytes() {
        return DEFAULT_MAX_BYTES;
    }

    @Override
    public boolean isJson() {
        return true;
    }

    @Override
    public byte[] encode(T value) {
        try {
            return Json.MAPPER.writerFor(type).writeValueAsBytes(value);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "a " + type.toCanonical() + " cannot be written as JSON: " + e.getMessage(), e);
        }
    }

    @Override
    public T decode(byte[] bytes) {
        try {
            T value = Json.MAPPER.readValue(bytes, type);
            if (value == null) {
                throw new IOException("it is null");
            }
            return value;
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "the JSON cannot be read as a " + type.toCanonical() + ": " + e.getMessage(), e);
        }
    }
}
