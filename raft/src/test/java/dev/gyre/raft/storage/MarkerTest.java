package dev.gyre.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.MemoryStorage;
import dev.gyre.raft.RaftRecovery;
import dev.gyre.raft.core.Entry;
import dev.gyre.raft.core.HardState;
import dev.gyre.raft.core.Membership;
import dev.gyre.raft.core.Position;
import dev.gyre.raft.core.Snapshot;
import dev.gyre.raft.core.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a log that has been cut with a marker, and the tools that read it. */
class MarkerTest {
    private static final int ENTRIES = 50;
    private static final Membership MEMBERS = Membership.of(List.of("n0", "n1", "n2"));
    private static final RaftLogSettings SETTINGS = new RaftLogSettings("raft/n0", 4096, 0, MEMBERS);
    private static final Snapshot DESCRIBED = new Snapshot(new Position(40, 1), MEMBERS, 0, 0);

    private final MemoryStorage disk = new MemoryStorage();
    private final RaftLog<byte[]> log = open();

    private RaftLog<byte[]> open() {
        return RaftLog.open(Journal.unused(disk).of("raft"), SETTINGS, EntryCodec.bytes());
    }

    @BeforeEach
    void writeEntries() {
        for (int index = 1; index <= ENTRIES; index++) {
            var entry = new Entry.Data<>(index, 1, new byte[500], 500);
            var vote = Optional.of(new HardState(1, "n0"));
            log.write(new Write<>(index, vote, Optional.empty(), Optional.empty(), 0, List.of(entry)));
            log.sync();
        }
    }

    private void mark() {
        log.mark(DESCRIBED.asMarker());
        log.sync();
    }

    @Test
    void markerReleasesSegmentsAndIsFoundAgain() {
        int files = disk.list().size();
        mark();
        log.close();

        var reopened = open();

        assertThat(disk.list()).hasSizeLessThan(files - 3).noneMatch(name -> name.contains("snapshot"));
        assertThat(reopened.damages()).isEmpty();
        var state = reopened.recovered().outcome().orThrow();
        assertThat(state.snapshot()).isEqualTo(DESCRIBED.asMarker());
        assertThat(state.entries()).hasSize(10);
    }

    @Test
    void markerReplacesTheFileOfASnapshotAtTheSameEntry() {
        log.keep(DESCRIBED, out -> out.write(1));
        log.sync();
        assertThat(disk.list()).anyMatch(name -> name.contains("snapshot"));

        mark();
        log.deleteSnapshotsBut(List.of());

        assertThat(disk.list()).noneMatch(name -> name.contains("snapshot"));
    }

    @Test
    void restartDeletesACheckpoint() {
        mark();
        log.keepCheckpoint(DESCRIBED, out -> out.write(1));
        log.close();
        assertThat(disk.list()).anyMatch(name -> name.contains("snapshot"));

        assertThat(open().recovered().outcome().orThrow().snapshot().isMarker()).isTrue();
        assertThat(disk.list()).noneMatch(name -> name.contains("snapshot"));
    }

    @Test
    void scrubberMissesNoFile() {
        mark();

        disk.list().forEach(file -> log.inspect());

        assertThat(log.damagesNow()).isEmpty();
    }

    @Test
    void printerSaysWhereTheStateIs() {
        mark();
        List<String> lines = new ArrayList<>();

        boolean isSound =
                new RaftLogPrinter(lines::add).print(new RaftLogReader(disk, "raft"), RaftLogPrinter.Selection.LAST);

        assertThat(isSound).isTrue();
        assertThat(lines).anyMatch(line -> line.contains("up to entry 40 of term 1, in the state machine's own files"));
    }

    @Test
    void disasterRecoveryKeepsTheMarker() {
        mark();
        log.close();

        RaftRecovery.begin(disk, "raft", "raft/n0", 77);

        var state = open().recovered().outcome().orThrow();
        assertThat(state.snapshot()).isEqualTo(DESCRIBED.asMarker());
        assertThat(state.entries().getLast())
                .isEqualTo(new Entry.Configuration<>(ENTRIES + 1, 2, Membership.of(List.of("n0"))));
    }
}
