package dev.gyre.examples.rescaling;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A source that pauses after each batch, so that the job runs long enough to be controlled by hand.
 *
 * @param source the source to slow down
 */
record SlowedSource<T>(Source<T> source) implements Source<T> {
    /** With the pause, this gives some 50 thousand records per second and partition. */
    private static final int PORTION = 500;

    private static final Polled PAUSE = Polled.later(Duration.ofMillis(10));

    @Override
    public List<String> partitions() {
        return source.partitions();
    }

    @Override
    public Map<String, String> snapshotIdentity() {
        return source.snapshotIdentity();
    }

    @Override
    public Partition<T> open(String name, Optional<Object> position) {
        var partition = source.open(name, position);
        return new Partition<>() {
            @Override
            public Polled poll(Output<T> out, int max) {
                var polled = partition.poll(out, Math.min(max, PORTION));
                return polled instanceof Polled.More ? PAUSE : polled;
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
            public List<String> partitionWarnings() {
                return partition.partitionWarnings();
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
            public void committed(Object position) {
                partition.committed(position);
            }

            @Override
            public void close() {
                partition.close();
            }
        };
    }
}
