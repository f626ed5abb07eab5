package dev.gyre.stream.node;

import static dev.gyre.stream.async.Promises.all;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.async.Promises;
import dev.gyre.stream.async.TaskLimit;
import dev.gyre.stream.checkpoint.DamagedObjects;
import dev.gyre.stream.checkpoint.FileChecksums;
import dev.gyre.stream.checkpoint.Progress;
import dev.gyre.stream.checkpoint.SavepointOutput;
import dev.gyre.stream.checkpoint.SnapshotReaders;
import dev.gyre.stream.checkpoint.SnapshotRouter;
import dev.gyre.stream.checkpoint.UnreadableSnapshot;
import dev.gyre.stream.control.Answer;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobPhase;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Request;
import dev.gyre.stream.node.JobMessage.Answered;
import dev.gyre.stream.rows.GroupPortions;
import dev.gyre.stream.snapshot.Background;
import dev.gyre.stream.snapshot.SectionRef;
import dev.gyre.stream.snapshot.SnapshotPart;
import dev.gyre.stream.snapshot.SnapshotStore;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The writer of savepoints at the node that receives the request. It triggers a snapshot, and copies it from the
 * snapshot store into a folder or a bucket while the job keeps running. One savepoint is written at a time. A snapshot
 * shares files with earlier ones, which may have been damaged since, so all checksums are compared:
 * those of sections first, and those of the files of databases while they are copied.
 *
 * <p>The snapshot is leased during the copy. If the snapshot is retired nevertheless, the copy fails and gets no
 * manifest.
 */
final class SavepointWriter {

    /** The size of one read. It takes a few milliseconds on the node's thread. */
    private static final int PIECE_BYTES = 4 << 20;

    /** The most sections that are verified at a time. It hides the latency of a bucket. */
    private static final int MAX_VERIFIED_SECTIONS = 32;

    /** The most objects that are copied at a time. Most are small, so latency limits the copy. */
    private static final int MAX_COPIES = 8;

    private final NodeContext<JobMessage, ?> node;
    private final ControlState state;
    private final SnapshotRouter store;
    private final SnapshotReaders readers;
    private final boolean allowsAnyServer;
    private final Function<Request, Promise<Answered>> job;
    private @Nullable Copy current;

    SavepointWriter(
            NodeContext<JobMessage, ?> node,
            ControlState state,
            SnapshotRouter store,
            SnapshotReaders readers,
            boolean allowsAnyServer,
            Function<Request, Promise<Answered>> job) {
        this.node = node;
        this.state = state;
        this.store = store;
        this.readers = readers;
        this.allowsAnyServer = allowsAnyServer;
        this.job = job;
    }

    /**
     * Writes a savepoint into {@code folder}. A request for the folder that is being written shares the same answer.
     */
    Promise<Answered> write(String folder) {
        var id = Request.SnapshotNow.SAVEPOINT_PREFIX + node.nodeId() + "-"
                + Long.toHexString(node.random().nextLong());
        SavepointOutput wanted;
        try {
            wanted = SavepointOutput.of(folder, store.location(), allowsAnyServer, node::background);
        } catch (IllegalArgumentException e) {
            return refused(id, JobProblem.SAVEPOINT_LOCATION_UNUSABLE.problem(String.valueOf(e.getMessage())));
        }
        if (current != null) {
            return current.folder.place().equals(wanted.place())
                    ? current.answer
                    : refused(
                            id,
                            JobProblem.SAVEPOINT_IN_PROGRESS.problem("a savepoint is being written to "
                                    + current.folder.place() + ": retry when it is finished"));
        }
        var copy = new Copy(id, wanted);
        current = copy;
        copy.after(job.apply(new Request.SnapshotNow(id)), copy::begin);
        return copy.answer;
    }

    /** Returns how far the savepoint that is being written has come. */
    Optional<Progress> progress() {
        return Optional.ofNullable(current)
                .map(copy ->
                        new Progress("a savepoint", copy.copiedBytes, copy.copiedObjects, copy.ends.size(), "files"));
    }

    /** Deletes the savepoint at an absolute path or a URL. */
    Promise<Answered> delete(String id, String folder) {
        SavepointOutput savepoint;
        try {
            savepoint = SavepointOutput.of(folder, store.location(), allowsAnyServer, node::background);
        } catch (IllegalArgumentException e) {
            return refused(id, JobProblem.SAVEPOINT_LOCATION_UNUSABLE.problem(String.valueOf(e.getMessage())));
        }
        if (state.lastCommitted().isEmpty() && (state.savepoint().isPresent() || !state.hasRun())) {
            return refused(
                    id,
                    JobProblem.NO_SNAPSHOT_YET.problem(
                            "the job has not committed a snapshot yet, and may need a savepoint to start from: retry after its first snapshot"));
        }

        var answer = new Promise<Answered>();
        var place = savepoint.place();
        Outcomes.whenDone(
                savepoint.delete(),
                existed -> answer.complete(new Outcome.Ok<>(new Answered(new Answer.Done(
                        id, existed ? "deleted the savepoint in " + place : "there is no savepoint in " + place)))),
                error -> answer.complete(new Outcome.Ok<>(
                        error.code().equals(ErrorCode.PRECONDITION_FAILED)
                                ? Answered.refused(id, JobProblem.SAVEPOINT_LOCATION_UNUSABLE.problem(error.text()))
                                : Answered.failed(
                                        id,
                                        JobProblem.SAVEPOINT_INCOMPLETE.problem(
                                                "the savepoint in " + place + " is not deleted completely: "
                                                        + error.text() + ". Repeat the request")))));
        return answer;
    }

    /** Returns this node's data folder, and those that the other nodes have if they run on the same machine. */
    private List<Path> dataFolders() {
        return node.storage().folder().map(Path::toAbsolutePath).stream()
                .flatMap(own ->
                        Stream.concat(Stream.of(own), node.nodeIds().stream().map(own::resolveSibling)))
                .toList();
    }

    private static Promise<Answered> refused(String id, Problem reason) {
        return Promises.ok(Answered.refused(id, reason));
    }

    private final class Copy {
        private final String id;
        private final SavepointOutput folder;
        private final Promise<Answered> answer = new Promise<>();
        /** The objects to copy, each with the number of leading bytes that the snapshot needs. */
        private final NavigableMap<String, Long> ends = new TreeMap<>();

        private OptionalLong inUse = OptionalLong.empty();
        private boolean hasFolder;

        private long copiedBytes;
        private int copiedObjects;
        private Optional<RpcError> failure = Optional.empty();

        Copy(String id, SavepointOutput folder) {
            this.id = id;
            this.folder = folder;
        }

        /**
         * Starts the copy. A suspended or completed job refuses to take a snapshot, so its last one is copied. The
         * refusal arrives through the log, which ensures that this node knows that snapshot.
         */
        void begin(Answered taken) {
            boolean isStopped = state.phase() == JobPhase.SUSPENDED || state.phase() == JobPhase.COMPLETE;
            if (!isStopped && !(taken.answer() instanceof Answer.Done)) {
                end(taken);
            } else if (state.lastCommitted().isEmpty()) {
                end(Answered.refused(
                        id,
                        JobProblem.NO_SNAPSHOT_YET.problem(
                                "the job stopped before its first snapshot, so there is nothing to save")));
            } else {
                var snapshot = state.lastCommitted().orElseThrow();
                inUse = OptionalLong.of(snapshot.snapshot());
                readers.lease(snapshot.snapshot(), answer);
                after(folder.create(dataFolders()), made -> {
                    hasFolder = true;
                    measure(snapshot, 0);
                });
            }
        }

        private void measure(CommittedSnapshot snapshot, int next) {
            if (next == snapshot.parts().size()) {
                copy(snapshot);
                return;
            }
            var part = snapshot.parts().get(next);
            part.older().forEach(object -> ends.putIfAbsent(object, 0L));
            ends.put(part.object(), part.bytes());
            after(
                    watched(
                            SnapshotPart.open(store, new SnapshotStore.Stored(part.object(), part.bytes())),
                            () -> List.of(part.object())),
                    index -> {
                        index.sections()
                                .forEach(ref -> ends.merge(ref.object(), ref.offset() + ref.length(), Math::max));
                        index.image()
                                .ifPresent(
                                        image -> image.files().forEach(file -> ends.put(file.object(), file.size())));
                        verify(index, 0, () -> measure(snapshot, next + 1));
                    });
        }

        /** Reads the sections of a part from a position on, which compares their checksums, and yields between pieces. */
        private void verify(SnapshotPart part, int from, Runnable onIntact) {
            var reads = new ArrayList<Promise<Boolean>>();
            long bytes = 0;
            boolean readsRows = !part.image().map(FileChecksums::cover).orElse(true);
            for (var section : part.sections().subList(from, part.sections().size())) {
                if (bytes >= PIECE_BYTES || reads.size() == MAX_VERIFIED_SECTIONS) {
                    break;
                }
                bytes += readsRows ? part.lengthOf(section) : section.length();
                var stored = watched(part.readStored(section), () -> List.of(section.object()));
                reads.add(
                        readsRows && part.isOutline(section)
                                ? stored.andThen(outline -> verifyRows(part, section, outline))
                                : stored.map(content -> true));
            }
            int next = from + reads.size();
            after(all(reads), intact -> {
                if (next == part.sections().size()) {
                    onIntact.run();
                } else {
                    Background elsewhere = node::background; // a store in memory answers at once
                    after(elsewhere.run(() -> next), position -> verify(part, position, onIntact));
                }
            });
        }

        /** Reads the rows of a group from files that have no checksum as a whole. */
        private Promise<Boolean> verifyRows(SnapshotPart part, SectionRef section, byte[] outline) {
            var portions = new GroupPortions(part.outline(section, outline), part.rows());
            return watched(
                    Promises.repeat(portions::hasMore, () -> portions.next(PIECE_BYTES)),
                    () -> DamagedObjects.behind(part, section));
        }

        /** Copies all objects. Large ones take turns, since a bucket buffers several parts of each. */
        private void copy(CommittedSnapshot snapshot) {
            var small = new TaskLimit(MAX_COPIES);
            var large = new TaskLimit(1);
            var copies = ends.entrySet().stream()
                    .map(end -> (end.getValue() <= PIECE_BYTES ? small : large)
                            .run(() -> copy(end.getKey(), end.getValue())))
                    .toList();
            int groups = state.snapshotGroups().orElse(state.groups());
            after(
                    all(copies).andThen(copied -> folder.complete(groups, snapshot)),
                    saved -> end(new Answered(
                            new Answer.Done(id, "snapshot " + saved.snapshot() + " is in " + folder.place()))));
        }

        private Promise<Boolean> copy(String object, long end) {
            var checksum = new CRC32C();
            var offsets = LongStream.iterate(0, at -> at == 0 || at < end, at -> at + PIECE_BYTES)
                    .iterator();
            var copied = Promises.repeat(offsets::hasNext, () -> copyPiece(object, offsets.nextLong(), end, checksum));
            copied.whenDone(outcome -> {
                copiedObjects++;
                failure = failure.or(() -> Outcomes.error(outcome));
            });
            return copied;
        }

        private Promise<Long> copyPiece(String object, long offset, long end, CRC32C checksum) {
            if (failure.isPresent()) {
                return Promise.of(Outcome.of(failure.get()));
            }
            int length = (int) Math.min(PIECE_BYTES, end - offset);
            boolean isLast = offset + length == end;
            return watched(read(object, offset, length, isLast, checksum), () -> List.of(object))
                    .andThen(piece -> {
                        copiedBytes += length;
                        return folder.write(object, offset, piece, isLast);
                    });
        }

        private Promise<byte[]> read(String object, long offset, int length, boolean isLast, CRC32C checksum) {
            return store.read(object, offset, length).andThen(piece -> {
                checksum.update(piece);
                return Promise.of(
                        isLast && !FileChecksums.allows(object, checksum.getValue())
                                ? new Outcome.Failed<>(
                                        new RpcError(SnapshotStore.DAMAGED, object + " is damaged: checksum mismatch"))
                                : new Outcome.Ok<>(piece));
            });
        }

        /** Reports the objects of a read that finds them corrupt, missing or too short. */
        private <T> Promise<T> watched(Promise<T> read, Supplier<List<String>> objects) {

            read.whenDone(outcome -> Outcomes.error(outcome)
                    .filter(UnreadableSnapshot::isLoss)
                    .ifPresent(error -> readers.report(
                            new DamagedObjects.Damage(inUse.orElseThrow(), objects.get(), error.text()))));
            return read;
        }

        <T> void after(Promise<T> step, Consumer<T> next) {
            Outcomes.whenDone(step, next, this::fail);
        }

        private void fail(RpcError error) {
            folder.giveUp();
            if (hasFolder) {
                var text = "the savepoint in " + folder.place() + " is incomplete: " + error.text()
                        + ". Delete the folder";
                end(Answered.failed(id, JobProblem.SAVEPOINT_INCOMPLETE.problem(text)));
            } else if (inUse.isEmpty() && error.code().equals(ErrorCode.TIMEOUT)) {
                var text = "no savepoint was written, because the job has not taken its snapshot in time: check the"
                        + " job's status, and repeat the request";
                end(Answered.failed(id, JobProblem.JOB_REQUEST_TIMED_OUT.problem(text)));
            } else {
                // Before it has a snapshot, the error is that of the request for one.
                var problem = inUse.isPresent()
                        ? JobProblem.SAVEPOINT_LOCATION_UNUSABLE.problem(error.text())
                        : error.problem();
                end(Answered.refused(id, problem));
            }
        }

        private void end(Answered last) {
            current = null;
            answer.complete(new Outcome.Ok<>(last));
        }
    }
}
