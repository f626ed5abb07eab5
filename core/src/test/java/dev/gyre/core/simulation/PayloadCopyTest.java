package dev.gyre.core.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class PayloadCopyTest {
    record Names(List<String> names) {}

    @SuppressWarnings("ArrayRecordComponent") // mutable components are the subject of the test
    record Mixed(
            byte[] bytes, long[] numbers, TreeSet<String> sorted, Map<String, Optional<Names>> nested, Bean bean) {}

    static final class Bean {
        int count;

        @Nullable Bean parent;
    }

    @Test
    void eachDeliveryHasItsOwnCopy() {
        var timeline = new Timeline();
        var network = new SimulatedNetwork(
                timeline,
                Latency.constant(Duration.ofMillis(1)),
                new SplittableRandom(1),
                new SimulatedNetwork.Observer() {});
        var received = new ArrayList<List<String>>();
        for (var id : List.of("n1", "n2")) {
            network.attach(id, letter -> {
                var names = ((Names) letter.payload()).names();
                names.add(id);
                received.add(names);
            });
        }
        network.duplicate(1);
        var sent = new Names(new ArrayList<>());

        for (var id : List.of("n1", "n2")) {
            network.send(new Letter("n0", id, "names", OptionalLong.empty(), OptionalLong.empty(), sent));
        }
        timeline.advanceTo(Long.MAX_VALUE);

        assertThat(sent.names()).isEmpty();
        assertThat(received).containsExactly(List.of("n1"), List.of("n1"), List.of("n2"), List.of("n2"));
    }

    @Test
    void immutablePayloadIsItsOwnCopy() {
        var payload = new Names(List.of("a", "b"));

        assertThat(PayloadCopy.of(payload)).isSameAs(payload);
    }

    @Test
    void everyMutablePartIsCopiedAndItsChangeIsNamed() {
        var names = new ArrayList<>(List.of("a"));
        var sorted = new TreeSet<String>(Comparator.reverseOrder());
        sorted.addAll(List.of("a", "b"));
        var bean = new Bean();
        bean.parent = bean;
        var payload = new Mixed(new byte[1], new long[1], sorted, Map.of("key", Optional.of(new Names(names))), bean);
        var copy = (Mixed) PayloadCopy.of(payload);
        assertThat(copy.sorted()).containsExactly("b", "a");
        assertThat(PayloadCopy.changed(payload, copy)).isEmpty();

        bean.count++;
        assertThat(PayloadCopy.changed(payload, copy)).hasValue("bean");
        names.add("b");
        assertThat(PayloadCopy.changed(payload, copy)).hasValue("nested");
        sorted.remove("a");
        assertThat(PayloadCopy.changed(payload, copy)).hasValue("sorted");
        payload.numbers()[0]++;
        assertThat(PayloadCopy.changed(payload, copy)).hasValue("numbers");
        payload.bytes()[0]++;
        assertThat(PayloadCopy.changed(payload, copy)).hasValue("bytes");
    }
}
