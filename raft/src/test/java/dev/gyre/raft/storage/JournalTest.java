package dev.gyre.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.AdditionalAnswers.delegatesTo;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.mock;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.Storage;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.SnapshotChunk;
import dev.gyre.raft.core.Write;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the number of writes and fsyncs that the journal needs, and its recovery. */
@Isolated
class JournalTest {
    private static final int LOGS = 50;

    /** The random number from which the frames are counted. */
    private static final long BEFORE_FIRST = 7_000_000_000L;

    /** Zeros are content like any other. */
    private static final byte[] STATE = new byte[10];

    private final MemoryStorage disk = new MemoryStorage();
    private final List<String> syncs = new ArrayList<>();

    /** The recorded folder syncs, deletions, and operations on spare files. */
    private final List<String> names = new ArrayList<>();

    private Journal journal() {
        return journal(32 << 20);
    }

    private Journal journal(int volumeBytes) {
        return new Journal(
                new RecordingStorage(disk, syncs, names), () -> true, () -> {}, () -> BEFORE_FIRST << 2, volumeBytes);
    }

    private static List<RaftLog<String>> open(Journal journal) {
        List<RaftLog<String>> logs = new ArrayList<>();
        for (int i = 0; i < LOGS; i++) {
            logs.add(RaftLog.open(journal.of("g" + i), LogModel.settings(1 << 20), LogModel.CODEC));
        }
        for (int turn = 0; turn < 4; turn++) {
            journal.endTurn();
        }
        return logs;
    }

    private static void append(List<RaftLog<String>> logs, long index) {
        for (var log : logs) {
            List<Entry<String>> entries = List.of(new Entry.Data<>(index, 1, "value " + index, 10));
            log.write(new Write<>(
                    index, Optional.of(new HardState(1, "")), Optional.empty(), Optional.empty(), 0, entries));
            log.sync();
        }
    }

    private static PersistedState<String> stateOf(RaftLog<String> log) {
        return log.recovered().outcome().orThrow();
    }

    @Test
    void filesWrittenInALocaleWithOtherDigitsOpenInAnother() {
        var usual = Locale.getDefault(Locale.Category.FORMAT);
        Locale.setDefault(Locale.Category.FORMAT, Locale.forLanguageTag("ar-EG"));
        try {
            var journal = journal();
            append(open(journal), 1);
            journal.endTurn();
        } finally {
            Locale.setDefault(Locale.Category.FORMAT, usual);
        }

        assertThat(stateOf(open(journal()).getFirst()).entries()).hasSize(1);
    }

    @Test
    void journalIsKeptIfALogsSyncOfTheFolderFailsDuringRecovery() {
        var journal = journal();
        append(open(journal), 1);
        journal.endTurn();
        var ofRecovery = new Promise<Storage.Synced>();
        var ofLog = new Promise<Storage.Synced>();
        var folder = mock(Storage.class, delegatesTo(disk));
        doReturn(ofRecovery, ofLog).when(folder).sync();
        Journal.unused(folder).of("g0").sync();

        ofLog.complete(new Outcome.Unknown<>(new RpcError(ErrorCode.CRASH, "names may be lost")));
        ofRecovery.complete(new Outcome.Ok<>(new Storage.Synced()));

        assertThat(JournalVolume.list(disk)).isNotEmpty();
    }

    @Test
    void logsOfAllGroupsShareASync() {
        var journal = journal();
        var logs = open(journal);
        assertThat(syncs).allMatch(name -> name.startsWith("raft-journal-")).hasSizeLessThan(5);
        syncs.clear();
        append(logs, 1);
        journal.endTurn();
        assertThat(syncs).hasSize(1);
    }

    @Test
    void whatTheJournalHasAndALogLacksIsPutBack() {
        var journal = journal();
        var logs = open(journal);
        append(logs, 1);
        journal.endTurn();
        for (var name : disk.list()) {
            if (name.startsWith("g")) {
                disk.open(name).truncate(0); // no file of a group was ever synced
            }
        }
        var found = open(journal());
        assertThat(found).allMatch(log -> stateOf(log).entries().size() == 1);
        assertThat(found).allMatch(log -> log.damages().isEmpty());
    }

    @Test
    void readerTellsWhatTheJournalWillPutBackAndChangesNothing() {
        var journal = journal();
        append(open(journal), 1);
        journal.endTurn();
        var segments =
                disk.list().stream().filter(name -> name.startsWith("g7.log-")).toList();
        segments.forEach(name -> disk.open(name).truncate(0));
        assertThat(new RaftLogReader(disk, "g7").last()).isEqualTo(new Position(1, 1));
        assertThat(segments).isNotEmpty().allMatch(name -> disk.open(name).size() == 0);
    }

    @Test
    void damageInTheJournalIsToldAndDoesNoHarmWhereTheLogsAreWhole() {
        var journal = journal();
        var logs = open(journal);
        for (int index = 1; index <= 3; index++) {
            append(logs, index);
            journal.endTurn();
        }
        journal.writeThrough();
        var volume = disk.open(JournalVolume.list(disk).getFirst());
        var bytes = ByteBuffer.allocate((int) volume.size());
        volume.read(0, bytes);
        int second = Frame.nextAfter(bytes.flip(), 0, BEFORE_FIRST + 2).orElseThrow();
        volume.write(second + 100, ByteBuffer.wrap(new byte[512]));
        var again = journal();
        assertThat(again.damages()).singleElement().asString().contains("raft-journal-", "frame " + (BEFORE_FIRST + 2));
        assertThat(open(again)).allMatch(log -> stateOf(log).entries().size() == 3);
    }

    @Test
    void volumeThatFillsUpWithItsLastSyncIsDeletedToo() {
        var journal = journal(1 << 10);
        var logs = open(journal);

        for (int index = 1; index <= 20; index++) {
            append(logs, index);
            journal.endTurn();
        }
        for (int turn = 0; turn < 10 * LOGS; turn++) {
            journal.endTurn();
        }

        assertThat(JournalVolume.list(disk)).hasSize(1);
        assertThat(open(journal())).allMatch(log -> stateOf(log).entries().size() == 20);
    }

    private static void turns(Journal journal, int count) {
        for (int turn = 0; turn < count; turn++) {
            journal.endTurn();
        }
    }

    private static Snapshot snapshotAt(long index) {
        return new Snapshot(new Position(index, 1), LogModel.MEMBERS, STATE.length, SnapshotChunk.checksum(STATE));
    }

    /** Appends entries up to an index, and takes a snapshot of all but the last after each. */
    private static void appendAndCompact(Journal journal, int last) {
        var logs = open(journal);
        append(logs, 1);
        for (int index = 2; index <= last; index++) {
            turns(journal, 4);
            for (var log : logs) {
                log.keep(snapshotAt(index - 1), SnapshotWriter.of(STATE));
            }
            append(logs, index);
            turns(journal, 4);
            logs.forEach(log -> log.deleteSnapshotsBut(List.of()));
        }
        journal.endTurn();
    }

    private void assertCompactedUpTo(int last) {
        var logs = open(journal());
        assertThat(logs).allSatisfy(log -> {
            assertThat(stateOf(log).snapshot()).isEqualTo(snapshotAt(last - 1));
            assertThat(stateOf(log).entries()).extracting(Entry::index).containsExactly((long) last);
            assertThat(log.damages()).isEmpty();
        });
    }

    @Test
    void segmentsAndSmallSnapshotsAreWrittenToTheJournalAlone() {
        appendAndCompact(journal(), 20);

        assertThat(disk.list()).allMatch(name -> name.startsWith("raft-journal-") || name.endsWith(".pledge"));
        assertThat(syncs).allMatch(name -> name.startsWith("raft-journal-"));
        assertThat(RaftLogReader.groups(disk)).hasSize(LOGS);
        assertThat(new RaftLogReader(disk, "g7").last()).isEqualTo(new Position(20, 1));
        assertCompactedUpTo(20);
    }

    @Test
    void startPutsBackNoFileThatWasDeleted() {
        appendAndCompact(journal(), 20);

        assertThat(journal().of("g7").list()).hasSize(3).contains("pledge", SnapshotFiles.nameOf(snapshotAt(19)));
    }

    @Test
    void logsAreWholeWithoutTheJournalOnceItWritesThrough() {
        var journal = journal();
        appendAndCompact(journal, 5);
        journal.writeThrough();
        JournalVolume.list(disk).forEach(disk::delete);

        assertCompactedUpTo(5);
    }

    @Test
    void journalStaysWithinWhatItIsToRetain() {
        var journal = journal(1 << 10);
        journal.retain(100 << 10);
        appendAndCompact(journal, 40);
        turns(journal, 20 * LOGS);

        long bytes = JournalVolume.list(disk).stream()
                .mapToLong(name -> disk.open(name).size())
                .sum();
        assertThat(bytes).as("with the zeros that are written ahead").isBetween(50L << 10, 300L << 10);
        assertCompactedUpTo(40);
    }

    @Test
    void fileOutlivesTheVolumeThatMadeItAndHasNoneOfItsBytes() {
        var journal = journal(1);
        var file = journal.of("g").open(SegmentScanner.nameOf(2));
        file.sync();
        journal.endTurn();
        file.append(ByteBuffer.wrap(STATE));
        file.sync();
        turns(journal, 10);

        assertThat(journal().of("g").open(SegmentScanner.nameOf(2)).size()).isEqualTo(STATE.length);
    }

    @Test
    void fileThatWasReadIsSyncedWithItsNameBeforeItsVolumeIsDeleted() {
        var journal = journal(1);
        journal.retain(Long.MAX_VALUE);
        for (int first = 1; first <= 2; first++) {
            var file = journal.of("g").open(SegmentScanner.nameOf(first));
            file.append(ByteBuffer.wrap(STATE));
            file.sync();
            journal.endTurn();
        }
        assertThat(journal.of("g").open(SegmentScanner.nameOf(1)).size()).isEqualTo(STATE.length);
        names.clear();
        journal.retain(0);
        turns(journal, 10);

        assertThat(syncs).contains("g." + SegmentScanner.nameOf(1));
        assertThat(names).containsExactly("synced", "kept");
    }

    /** Writes a file in a volume of its own, and then deletes the file. */
    private static void writeAndDelete(Journal journal, int number, byte[] content) {
        var file = journal.of("g").open(SegmentScanner.nameOf(number));
        file.append(ByteBuffer.wrap(content));
        file.close();
        journal.of("g").delete(SegmentScanner.nameOf(number));
        journal.sync();
        turns(journal, 3);
    }

    @Test
    void volumeIsWrittenOnAgainOnceItsSpareNameIsDurable() {
        var journal = journal(1);
        for (int number = 2; number < 20; number++) {
            writeAndDelete(journal, number, STATE);
        }

        assertThat(names).containsSequence("kept", "synced").contains("used").doesNotContain("deleted");
        assertThat(names.subList(names.indexOf("kept"), names.indexOf("used"))).contains("synced");
        assertThat(JournalVolume.spares(disk)).isNotEmpty();
        journal();
        assertThat(disk.list()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, BEFORE_FIRST + 1_000, Long.MAX_VALUE})
    void valueThatLooksLikeAFrameIsNotTakenForOneInAVolumeThatIsUsedAgain(long number) {
        var forged = new JournalFrame();
        forged.addCreation("forged");
        forged.addWrite("forged".getBytes(StandardCharsets.UTF_8), 0, ByteBuffer.wrap(STATE));
        var value = ByteBuffer.allocate(1_000).position(500).put(forged.sealed(number, 0));
        var journal = journal(1);
        for (int i = 2; i < 10; i++) {
            writeAndDelete(journal, i, value.array());
        }
        writeAndDelete(journal, 10, STATE);

        assertThat(journal().damages()).isEmpty();
        assertThat(disk.list()).isEmpty();
    }

    @Test
    void olderFrameRightBehindTheLastOneIsNotPutBack() {
        var journal = journal();
        var file = journal.of("g").open(SegmentScanner.nameOf(2));
        file.append(ByteBuffer.wrap(STATE));
        journal.endTurn();
        var volume = disk.open(JournalVolume.list(disk).getFirst());
        var bytes = ByteBuffer.allocate((int) volume.size());
        volume.read(0, bytes);
        var older = new JournalFrame();
        older.addDeletion(file.name());
        volume.write(Frame.at(bytes.flip(), 0).orElseThrow().end(), older.sealed(BEFORE_FIRST - 5, 0));

        assertThat(journal().of("g").list()).containsExactly(SegmentScanner.nameOf(2));
    }

    @Test
    void startSyncsTheNamesOfWhatItPutsBackBeforeItDeletesTheJournal() {
        appendAndCompact(journal(), 3);
        names.clear();
        journal();

        assertThat(names).containsExactly("synced", "deleted", "synced");
    }

    @Test
    void changedBitInTheJournalIsPutRight() {
        appendAndCompact(journal(), 5);
        var volume = disk.open(JournalVolume.list(disk).getFirst());
        var bytes = ByteBuffer.allocate((int) volume.size());
        volume.read(0, bytes);
        int value = new String(bytes.array(), StandardCharsets.ISO_8859_1).lastIndexOf("value 5");
        volume.write(value, ByteBuffer.wrap(new byte[] {'v' ^ 1}));

        assertCompactedUpTo(5);
    }
}
