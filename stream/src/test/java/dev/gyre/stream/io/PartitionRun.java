package dev.gyre.stream.io;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.Output;
import dev.gyre.stream.api.Polled;
import dev.gyre.stream.api.ReadStatus;
import dev.gyre.stream.api.Source;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads one partition without waiting. Unlike with a {@code SourceKit}, the test decides when it is reopened. */
final class PartitionRun implements Output<String>, AutoCloseable {
    final List<String> lines = new ArrayList<>();
    final Set<Problem> warnings = new LinkedHashSet<>();
    Optional<Object> position = Optional.empty();
    Source<String> source;
    /** The result of the last poll. */
    Polled polled = Polled.MORE;
    /** The status after the last poll. */
    ReadStatus status = ReadStatus.BEHIND;

    private final String name;
    private Source.@Nullable Partition<String> partition;

    PartitionRun(Source<String> source, String name) {
        this.source = source;
        this.name = name;
    }

    /** Polls until the partition has caught up, and returns the new lines. */
    List<String> read() {
        return read(() -> {});
    }

    /** Does the same, but closes the partition after every poll. */
    List<String> readRestarting() {
        return read(this::close);
    }

    /** Polls until the partition asks for a pause, and returns that. */
    Duration readUntilPause() {
        poll();
        return polled instanceof Polled.Later(var nanos) ? Duration.ofNanos(nanos) : readUntilPause();
    }

    private List<String> read(Runnable betweenPolls) {
        int before = lines.size();
        for (int polls = 0; !poll(); polls++) {
            if (polls > 10_000) {
                throw new AssertionError(name + " does not catch up");
            }
            betweenPolls.run();
        }
        return List.copyOf(lines.subList(before, lines.size()));
    }

    /** Polls once, and returns whether the partition has caught up. */
    boolean poll() {
        var open = partition == null ? source.open(name, position) : partition;
        partition = open;
        polled = open.poll(this, 100);
        status = open.statusAfterPoll();
        position = Optional.of(open.position());
        warnings.addAll(open.partitionFindings());
        if (polled instanceof Polled.Finished) {
            close();
            return true;
        }
        return status != ReadStatus.BEHIND;
    }

    @Override
    public void emit(String value) {
        lines.add(value);
    }

    @Override
    public void emit(String value, long time) {
        lines.add(value);
    }

    /** Closes the partition. The next poll opens it at its position, as a restarted job does. */
    @Override
    public void close() {
        if (partition != null) {
            partition.close();
            partition = null;
        }
    }
}
