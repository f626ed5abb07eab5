package dev.gyre.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.any;
import static org.mockito.Mockito.anyLong;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.doNothing;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageException;
import dev.gyre.core.StorageFile;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Write;
import dev.gyre.testsupport.Slow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests recovery from corrupted files. Unacknowledged data is cut off. Any other loss is reported for repair, or the
 * log is refused. Wrong data is never returned.
 */
class RaftLogDamageTest {
    private static final int SEGMENT_BYTES = 2000;

    private final MemoryStorage disk = new MemoryStorage();
    private final LogModel model = new LogModel();
    private final List<PersistedState<String>> synced = new ArrayList<>();

    private static RaftLog<String> open(MemoryStorage storage) {
        return RaftLog.open(storage, LogModel.preallocating(SEGMENT_BYTES), LogModel.CODEC);
    }

    private static PersistedState<String> recovered(MemoryStorage storage) {
        return open(storage).recovered().outcome().orThrow();
    }

    private RaftLog<String> filled(int syncs) {
        return filled(syncs, open(disk));
    }

    /** Returns a filled log without preallocation, whose files end with their last batch. */
    private RaftLog<String> filledTightly(int syncs) {
        return filled(syncs, RaftLog.open(disk, LogModel.settings(SEGMENT_BYTES), LogModel.CODEC));
    }

    private RaftLog<String> filled(int syncs, RaftLog<String> log) {
        var random = new SplittableRandom(7);
        for (int i = 0; i < syncs; i++) {
            model.change(log, random);
            model.change(log, random);
            log.sync();
            synced.add(model.current());
        }
        log.deleteSnapshotsBut(List.of());
        return log;
    }

    private static byte[] bytes(MemoryStorage storage, String name) {
        try (var file = storage.open(name)) {
            var bytes = new byte[(int) file.size()];
            file.read(0, ByteBuffer.wrap(bytes));
            return bytes;
        }
    }

    private SortedMap<String, byte[]> files() {
        var files = new TreeMap<String, byte[]>();
        disk.list().forEach(name -> files.put(name, bytes(disk, name)));
        return files;
    }

    private static MemoryStorage with(SortedMap<String, byte[]> files) {
        var storage = new MemoryStorage();
        files.forEach((name, bytes) -> {
            try (var file = storage.open(name)) {
                file.append(ByteBuffer.wrap(bytes));
            }
        });
        return storage;
    }

    private static byte[] get(SortedMap<String, byte[]> files, String name) {
        return Objects.requireNonNull(files.get(name), name);
    }

    private String lastSegment() {
        return disk.list().stream()
                .filter(name -> name.startsWith("log-"))
                .reduce((one, next) -> next)
                .orElseThrow();
    }

    private void isRefused(MemoryStorage storage, String... words) {
        assertThatThrownBy(() -> open(storage))
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.kind()).isEqualTo(StorageException.Kind.CORRUPT))
                .hasMessageContainingAll(words);
    }

    private static void appendDurably(RaftLog<String> log, Entry<String> entry) {
        var term = Optional.of(new HardState(1, ""));
        log.write(new Write<>(entry.index(), term, Optional.empty(), Optional.empty(), 0, List.of(entry)));
        log.sync();
    }

    /** Only the last batch is corrected, so the content of an earlier one remains unknown. */
    @ParameterizedTest
    @CsvSource({"false, true, true", "true, true, false", "false, false, false", "true, false, false"})
    void membersAreKnownAtEveryStartOnlyIfTheBatchesAfterThePledgeShowNoChange(
            boolean isConfiguration, boolean isLast, boolean isKnown) {
        var log = RaftLog.open(disk, LogModel.settings(SEGMENT_BYTES), LogModel.CODEC);
        appendDurably(log, new Entry.Data<>(1, 1, "a", 1));
        var pledge = bytes(disk, DurabilityPledgeFile.NAME);
        appendDurably(
                log,
                isConfiguration ? new Entry.Configuration<>(2, 1, LogModel.MEMBERS) : new Entry.Data<>(2, 1, "b", 1));
        int end = bytes(disk, lastSegment()).length;
        if (!isLast) {
            appendDurably(log, new Entry.Data<>(3, 1, "c", 1));
        }
        var files = files();
        files.put(DurabilityPledgeFile.NAME, pledge);
        get(files, lastSegment())[end - 1] ^= 1;
        var damaged = with(files);

        for (int start = 1; start <= 2; start++) {
            var reopened = open(damaged);
            assertThat(reopened.lacksUpTo().index()).isEqualTo(isLast ? 2 : 3);
            assertThat(reopened.knowsMembers()).as("at start %d", start).isEqualTo(isKnown);
        }
    }

    @Test
    void closedLogIsRecoveredUnchanged() {
        filled(60).close();
        assertThat(recovered(disk)).isEqualTo(model.current());
        assertThat(recovered(disk)).isEqualTo(model.current());
    }

    @Test
    void lastBatchIsRecoveredWholeOrNotAtAllWhereverTheFileEnds() {
        var log = filledTightly(10);
        int from = bytes(disk, lastSegment()).length;
        var pledge = bytes(disk, DurabilityPledgeFile.NAME);
        model.change(log, new SplittableRandom(1));
        model.change(log, new SplittableRandom(2));
        log.sync();
        var files = files();
        files.put(DurabilityPledgeFile.NAME, pledge);
        var whole = get(files, lastSegment());
        assertThat(recovered(with(files))).isEqualTo(model.current());
        assertThat(whole.length).isGreaterThan(from + 100);
        for (int size = from; size < whole.length; size++) {
            files.put(lastSegment(), Arrays.copyOf(whole, size));
            assertThat(recovered(with(files))).isEqualTo(synced.getLast());
        }
    }

    @Test
    void holeOfZerosInTheLastBatchIsATornWrite() {
        var log = filledTightly(10);
        int from = bytes(disk, lastSegment()).length;
        var pledge = bytes(disk, DurabilityPledgeFile.NAME);
        model.change(log, new SplittableRandom(1));
        model.change(log, new SplittableRandom(2));
        log.sync();
        var files = files();
        files.put(DurabilityPledgeFile.NAME, pledge);
        var bytes = get(files, lastSegment());
        assertThat(bytes.length).isGreaterThan(from + 10);
        Arrays.fill(bytes, from, from + 10, (byte) 0);
        assertThat(recovered(with(files))).isEqualTo(synced.getLast());
    }

    /**
     * Checks that a damaged log either has everything that was synced or reports the loss, and that a repair restores
     * it.
     *
     * @return whether entries were missing
     */
    private boolean isRepaired(SortedMap<String, byte[]> files, String what) {
        var storage = with(files);
        var log = open(storage);
        var found = log.recovered().outcome().orThrow();
        var expected = model.current();
        assertThat(found.hardState()).as(what).isEqualTo(expected.hardState());
        if (log.lacksUpTo().equals(Position.START)) {
            assertThat(found).as(what).isEqualTo(expected);
            return false;
        }
        assertThat(log.lacksUpTo().isAtLeastAsUpToDateAs(LogModel.last(expected)))
                .as(what)
                .isTrue();
        var again = open(storage);
        assertThat(again.recovered().outcome().orThrow()).as(what).isEqualTo(found);
        assertThat(again.lacksUpTo()).as(what).isEqualTo(log.lacksUpTo());

        var refilled = LogModel.refill(again, found, expected);
        again.sync();
        assertThat(again.lacksUpTo()).as(what).isEqualTo(Position.START);
        var repaired = open(storage);
        assertThat(repaired.recovered().outcome().orThrow()).as(what).isEqualTo(refilled);
        assertThat(repaired.lacksUpTo()).as(what).isEqualTo(Position.START);
        return true;
    }

    /**
     * Prints a table. Each damaged byte must be harmless or be reported and repaired; even a refusal to open fails the
     * test.
     */
    @Slow
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damageToAnyByteIsHarmlessOrReportedAndRepaired(boolean isWholeByte) {
        filled(40).close();
        System.out.printf(
                "%-28s %6s %9s %15s%n",
                isWholeByte ? "all bits of a byte in" : "one bit of a byte in", "places", "repaired", "without effect");
        int total = 0;
        for (var name : disk.list()) {
            var sound = files();
            int size = get(sound, name).length;
            int repaired = 0;
            for (int at = 0; at < size; at++) {
                byte change = (byte) (isWholeByte ? -1 : 1 << (at % 8));
                get(sound, name)[at] ^= change;
                repaired += isRepaired(sound, name + " " + at) ? 1 : 0;
                get(sound, name)[at] ^= change;
            }
            System.out.printf("%-28s %6d %9d %15d%n", name, size, repaired, size - repaired);
            total += repaired;
        }
        assertThat(total).isGreaterThan(500);
    }

    @Test
    void missingOrTruncatedFileIsHarmlessOrReportedAndRepaired() {
        filled(60).close();
        int repaired = 0;
        for (var name : disk.list()) {
            var files = files();
            var whole = get(files, name);
            files.remove(name);
            repaired += isRepaired(files, "without " + name) ? 1 : 0;
            files.put(name, Arrays.copyOf(whole, whole.length / 2));
            repaired += isRepaired(files, "half of " + name) ? 1 : 0;
            files.put(name, new byte[0]);
            repaired += isRepaired(files, "nothing of " + name) ? 1 : 0;
        }
        assertThat(repaired).isGreaterThan(5);
    }

    @Test
    void lostEntriesOfTheOnlyVoterAreRefusedAndNothingIsChanged() {
        var alone = new RaftLogSettings("test/n0", SEGMENT_BYTES, 0, Membership.of(List.of("n0")));
        var log = RaftLog.open(disk, alone, LogModel.CODEC);
        for (int i = 1; i <= 20; i++) {
            var state = Optional.of(new HardState(i, "n0"));
            List<Entry<String>> entries = List.of(new Entry.Data<>(i, i, "v".repeat(300), 0));
            log.write(new Write<>(i, state, Optional.empty(), Optional.empty(), 0, entries));
            log.sync();
        }
        log.close();
        var files = files();
        get(files, files.firstKey())[600] ^= 1;
        var storage = with(files);
        assertThatThrownBy(() -> RaftLog.open(storage, alone, LogModel.CODEC))
                .isInstanceOfSatisfying(
                        StorageException.class, e -> assertThat(e.kind()).isEqualTo(StorageException.Kind.CORRUPT))
                .hasMessageContainingAll("file " + files.firstKey() + ", offset ", "restore a backup");
        assertThat(storage.list()).containsExactlyElementsOf(files.keySet());
        for (var name : storage.list()) {
            assertThat(bytes(storage, name)).isEqualTo(files.get(name));
        }
    }

    @Test
    void logOfAnotherNodeIsRefused() {
        filled(3).close();
        var other = new RaftLogSettings("test/n1", SEGMENT_BYTES, 0, LogModel.MEMBERS);
        assertThatThrownBy(() -> RaftLog.open(disk, other, LogModel.CODEC))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("belongs to \"test/n0\" and not to \"test/n1\"");
    }

    @Test
    void unknownVersionIsRefused() {
        filled(3).close();
        var files = files();
        var bytes = ByteBuffer.wrap(get(files, lastSegment()));
        int end = SegmentHeader.of(bytes).orElseThrow().end();
        bytes.putInt(4, 9).putInt(end - 4, Frame.crc(bytes.slice(0, end - 4)));
        isRefused(with(files), lastSegment(), "version 9, but this release reads only version 1");
    }

    @Test
    void segmentsThatTheSnapshotCoversAreDeleted() {
        filled(400).close();
        assertThat(disk.list().stream().filter(name -> name.startsWith("log-")).count())
                .isLessThan(20);
        assertThat(disk.list()).doesNotContain(SegmentScanner.nameOf(1));
    }

    /** Linux marks pages clean when their sync fails: they can be read until the power goes, and no later sync writes them. */
    @Test
    void batchWhoseSyncFailedIsWrittenAgainBeforeItIsReliedOn() {
        var log = filledTightly(10);
        var platter = with(files());
        var pledge = bytes(disk, DurabilityPledgeFile.NAME);
        model.change(log, new SplittableRandom(1));
        model.change(log, new SplittableRandom(2));
        log.sync();
        var cached = files();
        cached.put(DurabilityPledgeFile.NAME, pledge);
        var segment = platter.open(lastSegment());
        segment.append(ByteBuffer.allocate((int) (get(cached, lastSegment()).length - segment.size())));

        var cache = with(cached);
        var inCache = cache.open(lastSegment());
        var both = mock(StorageFile.class, delegatesTo(inCache));
        doAnswer(write -> {
                    segment.write(
                            write.getArgument(0),
                            write.<ByteBuffer>getArgument(1).duplicate());
                    inCache.write(write.getArgument(0), write.getArgument(1));
                    return null;
                })
                .when(both)
                .write(anyLong(), any());
        doNothing().when(both).close();
        var restarted = mock(Storage.class, delegatesTo(cache));
        doReturn(both).when(restarted).open(lastSegment());
        var found = RaftLog.open(restarted, LogModel.settings(SEGMENT_BYTES), LogModel.CODEC)
                .recovered();
        assertThat(found.outcome().orThrow()).isEqualTo(model.current());

        assertThat(bytes(platter, lastSegment())).isEqualTo(bytes(cache, lastSegment()));
    }
}
