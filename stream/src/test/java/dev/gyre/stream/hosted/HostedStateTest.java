package dev.gyre.stream.hosted;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.stream.Job;
import dev.gyre.stream.api.SinkEnvironment;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.io.Sources;
import dev.gyre.stream.manifest.Manifest;
import dev.gyre.stream.snapshot.Section;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests what the state of a hosted stage writes to the storage of its host, and what it leaves there. */
class HostedStateTest {
    private static final int GROUPS = 4;
    private static final int KEYS = 2_000;
    private static final OptionalLong HEAP = OptionalLong.empty();
    private static final OptionalLong DISK = OptionalLong.of(20_000);
    private static final HostedStage.Site SITE =
            new HostedStage.Site(Assignment.of(0, GROUPS, List.of(0)), 0, 0, new TreeMap<>(), SinkEnvironment.UNKNOWN);

    /** The rows that a key group on disk has beside those of its keys: an outline and the directory. */
    private static final int OWN_ROWS = 2 * GROUPS;

    private final Sections sections = new Sections();
    private final Map<String, List<byte[]>> signatures = new TreeMap<>();
    private final Map<Long, Long> counts = new TreeMap<>();
    private MemoryRows rows = new MemoryRows();
    private Optional<Manifest> stored = Optional.empty();

    private static final class Sections implements HostedStage.GroupStore {
        final Map<Section, byte[]> groups = new HashMap<>();
        int writes;

        @Override
        public Optional<byte[]> get(String operator, int group) {
            return Optional.ofNullable(groups.get(new Section(operator, group)));
        }

        @Override
        public void put(String operator, int group, byte[] state) {
            groups.put(new Section(operator, group), state);
            writes++;
        }

        @Override
        public void remove(String operator, int group) {
            groups.remove(new Section(operator, group));
        }
    }

    /** Returns a job that counts the numbers below {@code keys}, and forgets a key when it reaches {@code limit}. */
    private Job job(String operator, int keys, long limit) {
        return Job.named("counts", GROUPS, flow -> {
            if (!operator.equals("count")) {
                flow.dropState("count");
            }
            flow.source("numbers", Sources.range(0, keys))
                    .keyBy("number", number -> number)
                    .<Long, Long>stateful(operator, (key, number, state, out) -> {
                        long count = state.get().orElse(0L) + 1;
                        counts.put(key, count);
                        if (count == limit) {
                            state.clear();
                        } else {
                            state.set(count);
                        }
                    })
                    .values()
                    .discard();
        });
    }

    /** Restores the last checkpoint, reads the input of a job, and takes a checkpoint. */
    private void run(Job job, OptionalLong cache) throws InterruptedException {
        rows = rows.copy();
        sections.writes = 0;
        counts.clear();
        var storage = new HostedState.Storage(sections, rows, cache, "Advice");
        var state = new HostedState(job.plan(), job.types(), SITE.assignment(), 0, storage);
        var counting =
                new HostedExchangeStage(state, job.plan().stages().getLast(), SITE, (edge, to, item) -> {}, () -> {});
        counting.restore(new HostedState.Origin(stored, signatures, false), (section, bytes) -> {});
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
        signatures.clear();
        state.save().forEach((operator, signature) -> signatures.put(operator, List.of(signature)));
        stored = Optional.of(Manifest.fromBytes(job.plan().manifest().toBytes()));
    }

    private void count(int keys, OptionalLong cache) throws InterruptedException {
        run(job("count", keys, Long.MAX_VALUE), cache);
    }

    @Test
    void heapStateOfTheSameProgramIsNotWrittenAgain() throws InterruptedException {
        count(KEYS, HEAP);
        count(0, HEAP);

        assertThat(sections.writes).isZero();
        assertThat(sections.groups).hasSize(GROUPS);
        assertThat(rows.rowCount()).isZero();
    }

    @Test
    void heapStateOfAnotherOrUnknownProgramIsWrittenInFull() throws InterruptedException {
        count(KEYS, HEAP);
        stored = Optional.of(job("total", 0, 0).plan().manifest());
        count(0, HEAP);
        assertThat(sections.writes).isEqualTo(GROUPS);

        stored = Optional.empty();
        count(0, HEAP);
        assertThat(sections.writes).isEqualTo(GROUPS);
    }

    @Test
    void stateMovesBetweenTheHeapAndTheDiskWithoutLeavingACopy() throws InterruptedException {
        count(KEYS, HEAP);
        count(0, DISK);
        assertThat(sections.groups).isEmpty();
        assertThat(rows.rowCount()).isEqualTo(KEYS + OWN_ROWS);

        count(KEYS, DISK);
        count(0, HEAP);
        assertThat(rows.rowCount()).isZero();

        count(KEYS, HEAP);
        assertThat(counts.values()).hasSize(KEYS).containsOnly(3L);
    }

    @Test
    void restartOnDiskWritesOnlyWhatChanges() throws InterruptedException {
        count(KEYS, DISK);
        long ofAllKeys = rows.writtenBytes;

        count(10, DISK);

        assertThat(counts.values()).hasSize(10).containsOnly(2L);
        assertThat(rows.writtenBytes).isBetween(1L, ofAllKeys / 10);
    }

    @Test
    void rowsOfADroppedOperatorAreDeleted() throws InterruptedException {
        count(KEYS, DISK);

        run(job("total", 100, Long.MAX_VALUE), DISK);

        assertThat(counts.values()).hasSize(100).containsOnly(1L);
        assertThat(rows.rowCount()).isEqualTo(100 + OWN_ROWS);
    }

    /** An empty table is in no outline, and its last deletions are still in the cache at the checkpoint. */
    @Test
    void rowsOfATableThatHasBecomeEmptyDoNotReturn() throws InterruptedException {
        count(KEYS, DISK);
        run(job("count", KEYS, 2), DISK);
        assertThat(rows.rowCount()).isGreaterThan(OWN_ROWS);

        count(KEYS / 2, DISK);

        assertThat(counts.values()).hasSize(KEYS / 2).containsOnly(1L);
        assertThat(rows.rowCount()).isEqualTo(KEYS / 2 + OWN_ROWS);
    }
}
