package dev.gyre.stream.testing;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.Lag;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.RawRecord;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A source that reads another at an {@link InputPace}.
 *
 * @param name the name of the source in its job
 * @param onRecord is called for each record that is read, with the key of its partition in the pace
 */
record PacedSource<T>(String name, Source<T> source, InputPace pace, Consumer<String> onRecord) implements Source<T> {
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
    public void checkInputAtStart() {
        source.checkInputAtStart();
    }

    @Override
    public boolean hasUnsavedStart() {
        return source.hasUnsavedStart();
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
    public List<String> sourceWarnings() {
        return source.sourceWarnings();
    }

    @Override
    public List<Problem> sourceFindings() {
        return source.sourceFindings();
    }

    @Override
    public Map<String, String> snapshotIdentity() {
        return source.snapshotIdentity();
    }

    @Override
    public Partition<T> open(String partition, Optional<Object> position) {
        return new Reader(name + "/" + partition, source.open(partition, position));
    }

    @Override
    public Partition<T> openDiscovered(String partition) {
        return new Reader(name + "/" + partition, source.openDiscovered(partition));
    }

    private final class Reader implements Partition<T> {
        private final String key;
        private final Partition<T> partition;
        private long readInPortion;
        private boolean isPausing;

        Reader(String key, Partition<T> partition) {
            this.key = key;
            this.partition = partition;
        }

        @Override
        public Polled poll(Output<T> out, int max) {
            long portion = pace.portion(key);
            var polled = partition.poll(new Counted(out), (int) Math.min(max, portion));
            isPausing = polled instanceof Polled.More && readInPortion >= portion;
            if (!isPausing) {
                return polled;
            }
            readInPortion = 0;
            return Polled.later(pace.pause(key));
        }

        @Override
        public boolean isReady() {
            return !isPausing && partition.isReady();
        }

        @Override
        public ReadStatus statusAfterPoll() {
            return isPausing ? ReadStatus.BEHIND : partition.statusAfterPoll();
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

        private final class Counted implements Output<T> {
            private final Output<T> out;

            Counted(Output<T> out) {
                this.out = out;
            }

            @Override
            public void emit(T value) {
                count();
                out.emit(value);
            }

            @Override
            public void emit(T value, long time) {
                count();
                out.emit(value, time);
            }

            @Override
            public void reject(RawRecord input, Throwable cause) {
                count();
                out.reject(input, cause);
            }

            @Override
            public void holdWatermark(boolean isHeld) {
                out.holdWatermark(isHeld);
            }

            private void count() {
                readInPortion++;
                onRecord.accept(key);
            }
        }
    }
}
