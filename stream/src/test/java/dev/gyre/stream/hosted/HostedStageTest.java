package dev.gyre.stream.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.Job;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.io.Sources;
import dev.gyre.stream.manifest.Manifest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which key groups a restored stage writes although no record has changed them. */
class HostedStageTest {
    private static final int GROUPS = 4;
    private static final HostedStage.Site SITE =
            new HostedStage.Site(Assignment.of(0, GROUPS, List.of(0)), 0, 0, new TreeMap<>(), SinkEnvironment.UNKNOWN);

    private final Job job = job("number");
    private final Store store = new Store();
    private final Map<String, List<byte[]>> signatures = new TreeMap<>();

    /** The state of the job's only keyed operator. */
    private static final class Store implements HostedStage.GroupStore {
        final Map<Integer, byte[]> groups = new HashMap<>();
        int writes;

        @Override
        public Optional<byte[]> get(String operator, int group) {
            return Optional.ofNullable(groups.get(group));
        }

        @Override
        public void put(String operator, int group, byte[] state) {
            groups.put(group, state);
            writes++;
        }

        @Override
        public void remove(String operator, int group) {
            groups.remove(group);
        }
    }

    private static Job job(String key) {
        return Job.named(
                "counts",
                GROUPS,
                flow -> flow.source("numbers", Sources.range(0, 100))
                        .keyBy(key, number -> number)
                        .fold("count", 0L, (count, number) -> count + 1)
                        .values()
                        .discard());
    }

    private HostedExchangeStage counting() {
        return new HostedExchangeStage(
                job.plan(), job.plan().stages().getLast(), job.types(), SITE, (edge, to, item) -> {}, () -> {});
    }

    @BeforeEach
    void storeAKeyInEveryGroup() {
        var counting = counting();
        counting.restore(store, Optional.empty(), Map.of(), SITE);
        var reading = new HostedSourceStage(
                job.plan(),
                job.plan().stages().getFirst(),
                job.types(),
                SITE,
                (edge, to, item) -> counting.offer(0, 0, item),
                () -> 0);
        for (var partition : HostedSourceStage.source(reading.plan()).partitions()) {
            reading.open(partition, Optional.empty());
        }
        boolean hasRead = true;
        while (hasRead) {
            hasRead = reading.read(() -> 0);
        }
        reading.flush();
        boolean hasMore = true;
        while (hasMore) {
            hasMore = counting.step(() -> 0);
        }
        counting.saveState(store).forEach((operator, signature) -> signatures.put(operator, List.of(signature)));
        assertThat(store.groups).hasSize(GROUPS);
    }

    private int writesAfterRestore(Optional<Manifest> stored) {
        var restored = counting();
        restored.restore(store, stored, signatures, SITE);
        store.writes = 0;
        restored.saveState(store);
        return store.writes;
    }

    @Test
    void stateOfTheSameProgramIsNotWrittenAgain() {
        assertThat(writesAfterRestore(
                        Optional.of(Manifest.fromBytes(job.plan().manifest().toBytes()))))
                .isZero();
        assertThat(store.groups).hasSize(GROUPS);
    }

    @Test
    void stateOfAnotherOrUnknownProgramIsWrittenInFull() {
        assertThat(writesAfterRestore(Optional.of(job("value").plan().manifest())))
                .isEqualTo(GROUPS);
        assertThat(writesAfterRestore(Optional.empty())).isEqualTo(GROUPS);
    }
}
