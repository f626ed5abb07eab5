package dev.gyre.bench.nexmark;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.bench.nexmark.Event.Auction;
import dev.gyre.bench.nexmark.Event.Bid;
import dev.gyre.bench.nexmark.Event.Person;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class GeneratorTest {
    private static final Generator GENERATOR = new Generator(1, 5_000, 100);

    private static List<Event> delivered(Generator generator) {
        var events = new ArrayList<Event>();
        generator.readBatch(0, 1, Integer.MAX_VALUE, events::add);
        return events;
    }

    @Test
    void deliversEveryEventOnceInTheProportionsOfTheSuite() {
        var events = delivered(GENERATOR);
        var numbered = LongStream.range(0, 5_000).mapToObj(GENERATOR::event).toList();
        assertThat(events).hasSize(5_000);
        assertThat(new HashSet<>(events)).isEqualTo(new HashSet<>(numbered));
        assertThat(events).filteredOn(Person.class::isInstance).hasSize(100);
        assertThat(events).filteredOn(Auction.class::isInstance).hasSize(300);
        assertThat(events).filteredOn(Bid.class::isInstance).hasSize(4_600);
    }

    @Test
    void eventsAreOutOfOrderButNeverLate() {
        long highest = 0;
        long disorder = 0;
        for (var event : delivered(GENERATOR)) {
            highest = Math.max(highest, event.dateTime());
            disorder = Math.max(disorder, highest - event.dateTime());
        }
        assertThat(disorder).isBetween(2_000L, Generator.OUT_OF_ORDERNESS.toMillis());
    }

    @Test
    void anotherSeedGivesOtherEvents() {
        assertThat(new Generator(2, 5_000, 100).event(7)).isNotEqualTo(GENERATOR.event(7));
    }
}
