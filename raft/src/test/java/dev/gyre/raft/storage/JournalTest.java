package dev.gyre.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.MemoryStorage;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import dev.gyre.core.StorageFile;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.PersistedState;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Write;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What the journal costs, and what it finds. */
class JournalTest {
    private static final int LOGS = 50;

    private final MemoryStorage disk = new MemoryStorage();
    private final List<String> syncs = new ArrayList<>();

    /** Notes what is synced. */
    private record Counted(Storage files, List<String> syncs) implements Storage {
        @Override
        public List<String> list() {
            return files.list();
        }

        @Override
        public StorageFile open(String name) {
            return new CountedFile(files.open(name), syncs);
        }

        @Override
        public void rename(String from, String to) {
            files.rename(from, to);
        }

        @Override
        public void delete(String name) {
            files.delete(name);
        }

        @Override
        public Promise<Synced> sync() {
            return files.sync();
        }
    }

    private record CountedFile(StorageFile file, List<String> syncs) implements StorageFile {
        @Override
        public String name() {
            return file.name();
        }

        @Override
        public long size() {
            return file.size();
        }

        @Override
        public void write(long position, ByteBuffer bytes) {
            file.write(position, bytes);
        }

        @Override
        public int read(long position, ByteBuffer into) {
            return file.read(position, into);
        }

        @Override
        public void truncate(long size) {
            file.truncate(size);
        }

        @Override
        public Promise<Storage.Synced> sync() {
            syncs.add(file.name());
            return file.sync();
        }

        @Override
        public void close() {
            file.close();
        }
    }

    private Journal journal() {
        return new Journal(new Counted(disk, syncs), () -> true, () -> {});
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
        var volume = disk.open(JournalFile.list(disk).getFirst());
        var bytes = ByteBuffer.allocate((int) volume.size());
        volume.read(0, bytes);
        int second = Frame.nextBehind(bytes.flip(), 0, 2).orElseThrow();
        volume.write(second + 100, ByteBuffer.wrap(new byte[512]));
        var again = journal();
        assertThat(again.damages()).singleElement().asString().contains("raft-journal-", "frame 2");
        assertThat(open(again)).allMatch(log -> stateOf(log).entries().size() == 3);
    }

    @Test
    void volumeThatFillsUpWithItsLastSyncIsDeletedToo() {
        var journal = new Journal(disk, () -> true, () -> {}, 1 << 10);
        var logs = open(journal);

        for (int index = 1; index <= 20; index++) {
            append(logs, index);
            journal.endTurn();
        }
        for (int turn = 0; turn < 10 * LOGS; turn++) {
            journal.endTurn();
        }

        assertThat(JournalFile.list(disk)).hasSize(1);
        assertThat(open(journal())).allMatch(log -> stateOf(log).entries().size() == 20);
    }
}
