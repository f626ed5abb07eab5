package dev.gyre.stream.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.control.ClusterIdentity;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlEntry;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Decision;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.snapshot.MemorySnapshots;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that uploads of snapshot parts are bounded, and that the parts of aborted snapshots are deleted. */
class SnapshotPartsTest {
    private static final int MIB = 1 << 20;

    /** The pending disk operations, which the test completes explicitly. */
    private final ArrayDeque<Runnable> disk = new ArrayDeque<>();

    private final SnapshotStore memory = new MemorySnapshots().store(disk::add);
    private final ControlState state = new ControlState(8);

    /** A store that delays each write, and finds no object whose name begins with "lost". */
    private final class Slow implements SnapshotStore {
        private boolean isGivenUp;

        @Override
        public Writing write(String name) {
            var kept = memory.write(name);
            return new Writing() {
                @Override
                public Promise<Integer> write(ByteBuffer bytes) {
                    var written = new Promise<Integer>();
                    kept.write(bytes).whenDone(outcome -> disk.add(() -> written.complete(outcome)));
                    return written;
                }

                @Override
                public Promise<Stored> finish() {
                    return kept.finish();
                }

                @Override
                public void giveUp() {
                    isGivenUp = true;
                }
            };
        }

        @Override
        public Promise<String> find(String name) {
            return name.startsWith("lost")
                    ? Promise.of(new Outcome.Failed<>(new RpcError(ErrorCode.KEY_DOES_NOT_EXIST, "no " + name)))
                    : Promise.of(new Outcome.Ok<>(name));
        }

        @Override
        public Promise<Stored> put(String name, List<ByteBuffer> content) {
            return memory.put(name, content);
        }

        @Override
        public Promise<byte[]> read(String name, long offset, int length) {
            return memory.read(name, offset, length);
        }

        @Override
        public Promise<Deleted> delete(String name) {
            return memory.delete(name);
        }

        @Override
        public Promise<List<String>> list() {
            return memory.list();
        }
    }

    private final Slow store = new Slow();
    private final SnapshotParts parts = new SnapshotParts(store);

    private void settle() {
        while (!disk.isEmpty()) {
            disk.remove().run();
        }
    }

    private List<String> objects() {
        var names = memory.list();
        settle();
        return names.outcome().orThrow();
    }

    private String object(long snapshot) {
        return new ClusterIdentity("a1", 0).objectName(snapshot, 1, 1, 1);
    }

    private void decide(Decision decision) {
        parts.apply(decision, state);
        settle();
    }

    @Test
    void workerWaitsWhileTooManyBytesAreInFlight() {
        var woken = new ArrayList<String>();
        int written = 0;
        while (!parts.isBehind()) {
            parts.write(1, object(1), List.of(ByteBuffer.allocate(MIB)), () -> woken.add("room"));
            written++;
        }
        assertThat(written).isEqualTo(16);
        disk.remove().run();
        assertThat(parts.isBehind()).isFalse();
        assertThat(woken).hasSize(1);
        var stored = parts.finish(1, object(1), List.of(ByteBuffer.allocate(5)));
        settle();
        assertThat(stored.outcome().orThrow()).isEqualTo(new SnapshotStore.Stored(object(1), 16 * MIB + 5));
        assertThat(objects()).containsExactly(object(1));
    }

    @Test
    void partsOfAnAbortedSnapshotAreDiscarded() {
        parts.finish(1, object(1), List.of(ByteBuffer.allocate(5)));
        decide(new Decision.SnapshotAborted(1, 1, "another worker has failed"));
        assertThat(objects()).isEmpty();
        parts.write(2, object(2), List.of(ByteBuffer.allocate(5)), () -> {});
        decide(new Decision.SnapshotAborted(1, 2, "it took too long"));
        assertThat(store.isGivenUp).isTrue();
    }

    @Test
    void committedPartStaysAndThoseBeforeItGo() {
        parts.finish(1, object(1), List.of(ByteBuffer.allocate(5)));
        parts.finish(2, object(2), List.of(ByteBuffer.allocate(5)));
        decide(new Decision.SnapshotCommitted(new CommittedSnapshot(2, 1, 1, List.of(), List.of(), List.of())));
        decide(new Decision.SnapshotAborted(1, 2, "late"));
        assertThat(objects()).containsExactly(object(2));
    }

    /** A node that installs a Raft snapshot gets the state after a commit, but not the decision. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void partWhoseCommitWasMissedStaysWhileASnapshotNeedsIt(boolean isRetained) {
        parts.finish(1, object(1), List.of(ByteBuffer.allocate(5)));
        List.of(
                        new ControlEntry.RegisterWorker(1, 1),
                        new ControlEntry.StartGeneration(1, List.of(1), Optional.empty()))
                .forEach(state::apply);
        commit(1, List.of());
        if (!isRetained) {
            commit(2, List.of(object(1)));
            state.apply(new ControlEntry.RetireSnapshot(1));
        }
        assertThat(state.committed()).hasSize(1);

        commit(state.nextSnapshot(), List.of()).forEach(this::decide);

        assertThat(state.committed()).hasSize(2);
        assertThat(objects()).containsExactly(object(1));
    }

    /** Commits a snapshot in the job's state, and returns the decisions without passing them on. */
    private List<Decision> commit(long snapshot, List<String> older) {
        state.apply(new ControlEntry.BeginSnapshot(snapshot, 1, 1, Optional.empty()));
        return state.apply(new ControlEntry.CommitSnapshot(
                snapshot, 1, List.of(new SnapshotPart(1, object(snapshot), 5, 0, older))));
    }

    @Test
    void missingPartFailsItsSnapshot() {
        var reports = new ArrayList<Report>();
        var whole = new Report.SnapshotTaken(1, 3, new SnapshotPart(2, "a", 5, 0, List.of("b")));
        parts.verify(whole, reports::add);
        parts.verify(new Report.SnapshotTaken(1, 3, new SnapshotPart(2, "a", 5, 0, List.of("lost-b"))), reports::add);
        parts.verify(new Report.Ready(1), reports::add);
        assertThat(reports).containsExactly(whole, new Report.SnapshotFailed(1, 3, "no lost-b"), new Report.Ready(1));
    }
}
