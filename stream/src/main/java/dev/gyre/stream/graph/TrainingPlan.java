package dev.gyre.stream.graph;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.io.LogSource;
import dev.gyre.stream.io.Sinks;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** The plan of a training run, which reads the job's input but must leave no trace in its sources and sinks. */
public final class TrainingPlan {
    private TrainingPlan() {}

    /** Returns a plan that discards all output, and acknowledges input only in the log of the run's own cluster. */
    public static Plan of(Plan plan) {
        return plan.withParts(vertex -> switch (vertex.part()) {
            case Vertex.Part.Reads(var source)
            when !(source instanceof LogSource) -> new Vertex.Part.Reads(new ReadOnlySource<>(source));
            case Vertex.Part.Writes writes ->
                new Vertex.Part.Writes(Sinks.forEach(record -> {}), writes.onError(), writes.maxFailedShare());
            case Vertex.Part.WritesNumbers writes ->
                new Vertex.Part.WritesNumbers(context -> (key, number, time) -> {});
            default -> vertex.part();
        });
    }

    /** A source that learns of no commit, and so must not wait for one to save its start. */
    private record ReadOnlySource<T>(Source<T> source) implements Source<T> {
        @Override
        public List<String> partitions() {
            return source.partitions();
        }

        @Override
        public boolean canListPartitions() {
            return source.canListPartitions();
        }

        @Override
        public Optional<Refresh> refreshPartitions() {
            return source.refreshPartitions();
        }

        @Override
        public Optional<Duration> listedEvery() {
            return source.listedEvery();
        }

        @Override
        public boolean remembersPartitions() {
            return source.remembersPartitions();
        }

        @Override
        public boolean selectsPartition(String partition) {
            return source.selectsPartition(partition);
        }

        @Override
        public List<Problem> sourceFindings() {
            return source.sourceFindings();
        }

        @Override
        public Source.Partition<T> open(String name, Optional<Object> position) {
            return new ReadOnlyPartition<>(source.open(name, position));
        }

        @Override
        public Source.Partition<T> openDiscovered(String name) {
            return new ReadOnlyPartition<>(source.openDiscovered(name));
        }
    }

    private record ReadOnlyPartition<T>(Source.Partition<T> partition) implements Source.Partition<T> {
        @Override
        public Polled poll(Output<T> out, int max) {
            return partition.poll(out, max);
        }

        @Override
        public boolean isReady() {
            return partition.isReady();
        }

        @Override
        public ReadStatus statusAfterPoll() {
            return partition.statusAfterPoll();
        }

        @Override
        public Optional<Refresh> refreshStatus() {
            return partition.refreshStatus();
        }

        @Override
        public Lag inputLag() {
            return partition.inputLag();
        }

        @Override
        public List<Problem> partitionFindings() {
            return partition.partitionFindings();
        }

        @Override
        public Object position() {
            return partition.position();
        }

        @Override
        public void close() {
            partition.close();
        }
    }
}
