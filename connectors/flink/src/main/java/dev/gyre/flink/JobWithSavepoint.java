package dev.gyre.flink;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.stream.Job;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.exchange.Assignment;
import dev.gyre.stream.graph.Plan;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.worker.ForeignEngineRestoredState;
import dev.gyre.stream.worker.SavepointFolder;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.IntStream;

/**
 * A job and a savepoint of it, wherever Flink reads them.
 *
 * @param folder of the savepoint
 */
record JobWithSavepoint(PerProcessJob shared, String folder) implements Serializable {
    Job job() {
        return shared.job();
    }

    CommittedSnapshot snapshot() {
        return new SavepointFolder(Path.of(folder)).open(job().plan().groups()).snapshot();
    }

    Plan.StagePlan stage(int index) {
        return job().plan().stages().get(index);
    }

    /** Reads on the thread that calls, which does what the store brings back. */
    private ForeignEngineRestoredState read(Assignment assignment, int reader) throws InterruptedException {
        var loop = new LinkedBlockingQueue<Runnable>();
        var outcome = new CompletableFuture<ForeignEngineRestoredState>();
        var store = new SavepointFolder(Path.of(folder)).store(work -> {
            var read = new Promise<byte[]>();
            loop.add(() -> read.complete(Outcome.attempt(work)));
            return read;
        });
        ForeignEngineRestoredState.read(
                job().plan(),
                job().types(),
                store,
                new ForeignEngineRestoredState.Share(snapshot(), assignment, reader),
                outcome::complete,
                outcome::completeExceptionally);
        while (!outcome.isDone()) {
            loop.take().run();
        }
        return outcome.join();
    }

    /** The share of one of several subtasks: its key groups, and what it has to show of the output that sinks have prepared. */
    ForeignEngineRestoredState readShare(int subtask, int subtasks) throws InterruptedException {
        var all = IntStream.range(0, subtasks).boxed().toList();
        return read(Assignment.of(0, job().plan().groups(), all), subtask);
    }

    /** How far sources were read, and no key group. */
    ForeignEngineRestoredState readPositions() throws InterruptedException {
        return read(Assignment.of(0, job().plan().groups(), List.of(0)), 1);
    }

    /** What sinks of a stage have prepared, as the operator of that stage keeps it. */
    List<byte[]> prepared(int index, ForeignEngineRestoredState state) {
        var entries = new ArrayList<byte[]>();
        for (var sink : sinks(stage(index).root())) {
            state.prepared(sink).forEach(one -> entries.add(PreparedOutput.toBytes(job().types(), sink, one)));
        }
        return entries;
    }

    /** The sinks of a stage: all that is reached from its beginning without an exchange. */
    static List<String> sinks(Vertex vertex) {
        var names = new ArrayList<String>();
        for (var consumer : vertex.consumers()) {
            if (consumer.vertex().part().isSink()) {
                names.add(consumer.vertex().name());
            } else if (!consumer.vertex().part().isRoot()) {
                names.addAll(sinks(consumer.vertex()));
            }
        }
        return names;
    }
}
