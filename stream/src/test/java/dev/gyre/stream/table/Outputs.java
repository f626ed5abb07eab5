package dev.gyre.stream.table;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.api.Keyed;
import dev.gyre.stream.seeded.SeededRun;
import dev.gyre.stream.seeded.SeededRun.Timed;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The output of an operator: for each key, the values in order, with their timestamps. */
final class Outputs {
    private final Map<Object, List<Timed<Object>>> byKey = new HashMap<>();

    /** Returns what a run has collected under {@code name}. */
    static Outputs of(SeededRun run, String name) {
        var outputs = new Outputs();
        for (var timed : run.<Keyed<Object, Object>>timedOutput(name)) {
            outputs.add(timed.value().key(), timed.value().value(), timed.time());
        }
        return outputs;
    }

    void add(Object key, Object value, long time) {
        byKey.computeIfAbsent(key, absent -> new ArrayList<>()).add(new Timed<>(value, time));
    }

    /** Checks that a run has collected these outputs. */
    void assertIn(SeededRun run, String name) {
        assertThat(of(run, name).byKey).as(name).isEqualTo(byKey);
    }

    /** Checks that a run has collected these outputs, in any order. */
    void assertInAnyOrderIn(SeededRun run, String name) {
        assertThat(of(run, name).counts()).as(name).isEqualTo(counts());
    }

    private Map<?, Long> counts() {
        return byKey.entrySet().stream()
                .flatMap(entry -> entry.getValue().stream().map(value -> List.of(entry.getKey(), value)))
                .collect(Collectors.groupingBy(output -> output, Collectors.counting()));
    }
}
