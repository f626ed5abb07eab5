package dev.gyre.kafka;

import dev.gyre.stream.api.Output;
import java.util.ArrayList;
import java.util.List;

/** An output that collects what a partition emits. */
record Collected(List<String> values) implements Output<String> {
    Collected() {
        this(new ArrayList<>());
    }

    @Override
    public void emit(String value) {
        values.add(value);
    }

    @Override
    public void emit(String value, long time) {
        values.add(value);
    }
}
