package dev.gyre.stream.node;

import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.stream.checkpoint.DatabaseFiles;
import dev.gyre.stream.checkpoint.SnapshotParts;
import dev.gyre.stream.control.PartitionId;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.snapshot.SnapshotPartWriter;
import dev.gyre.stream.snapshot.SnapshotStore;
import dev.gyre.stream.transport.Frame;
import dev.gyre.stream.transport.FrameTransport;
import dev.gyre.stream.worker.WorkerOutput;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.LongFunction;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The output of a worker in one generation, fenced off once the worker has {@linkplain ReportSender#hasFailed failed}.
 *
 * <p>A worker may fail in the middle of a step and still emit frames before the step returns. None of them may leave
 * the node: if a barrier followed a batch that could not be sent, the receiver would commit a snapshot that lacks the
 * batch.
 *
 * @param objectNames returns the object name of this worker's part of a snapshot
 * @param onReady is run when the worker has restored its state
 * @param onCaughtUp is run when the job has read the input that was there
 * @param beforeCommit is run before each report on which the coordinator may commit something
 * @param onRoom is run when the snapshot store can take more bytes
 * @param isMissing tests whether a partition has ended only because its file is missing, which the coordinator must
 *     confirm with the other workers
 * @param outgoing prepares a frame for the transport
 * @param files the files of the worker's database, if its state is on disk
 */
record FencedWorkerOutput(
        long generation,
        FrameTransport transport,
        ReportSender reports,
        SnapshotParts parts,
        LongFunction<String> objectNames,
        Runnable onReady,
        Runnable onCaughtUp,
        Runnable beforeCommit,
        Runnable onRoom,
        Predicate<PartitionId> isMissing,
        UnaryOperator<Frame> outgoing,
        Optional<DatabaseFiles> files)
        implements WorkerOutput {
    @Override
    public void send(int to, Frame frame) {
        if (!reports.hasFailed()) {
            transport.send(to, outgoing.apply(frame));
        }
    }

    @Override
    public void consumed(int edge, int sender, int records) {
        transport.consumed(edge, sender, records);
    }

    @Override
    public boolean sharesDisk() {
        return transport.sharesDisk();
    }

    @Override
    public int maxWindow() {
        return transport.maxWindow();
    }

    @Override
    public void ready() {
        onReady.run();
    }

    @Override
    public void caughtUp() {
        onCaughtUp.run();
    }

    @Override
    public void rescaled(long version) {
        beforeCommit.run();
        reports.add("rescaled", new Report.RescaleDone(generation, version));
    }

    @Override
    public void uploadFullSlices(long snapshot, SnapshotPartWriter part) {
        if (part.hasFull()) {
            parts.write(snapshot, objectNames.apply(snapshot), part.takeFull(), onRoom);
        }
    }

    @Override
    public Optional<DatabaseFiles.Upload> beginUpload(long snapshot) {
        return files.map(own -> own.begin(snapshot, objectNames.apply(snapshot), onRoom));
    }

    @Override
    public void uploadFailed(long snapshot, RpcError error) {
        reports.stored(generation, snapshot, List.of(), new Outcome.Failed<>(error));
    }

    @Override
    public boolean isStoreBehind() {
        return parts.isBehind();
    }

    @Override
    public void partWritten(long snapshot, List<String> older, List<ByteBuffer> part) {
        if (reports.hasFailed()) {
            return; // the object would never be deleted
        }
        beforeCommit.run();
        parts.finish(snapshot, objectNames.apply(snapshot), part).whenDone(outcome -> {
            if (reports.generation() == generation) {
                reports.stored(generation, snapshot, older, outcome);
            }
        });
    }

    @Override
    public void partRepeated(long snapshot, List<String> older, SnapshotStore.Stored part) {
        beforeCommit.run();
        reports.stored(generation, snapshot, older, new Outcome.Ok<>(part));
    }

    @Override
    public void sinksCommitted(long snapshot) {
        beforeCommit.run();
        reports.add("shown", new Report.Shown(generation, snapshot));
    }

    @Override
    public void partitionFinished(String source, String partition) {
        var id = new PartitionId(source, partition);
        if (!isMissing.test(id)) {
            reports.add("partition " + id, new Report.PartitionFinished(generation, source, partition));
        }
    }

    @Override
    public void ended(long version) {
        reports.add("ended", new Report.Ended(generation, version));
    }

    @Override
    public boolean isDamaged(String object) {
        return parts.damaged().contains(object);
    }
}
