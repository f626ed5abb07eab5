package dev.gyre.raft.apply;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.SimulationHooks;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.explain.Inspector;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.storage.SnapshotWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Obtains snapshots of one simulated replica for the {@link SnapshotComparison}.
 *
 * <p>Replicas take their snapshots at different entries, so the sampler makes further requests, after the entries whose
 * index is a multiple of a power of two. The answers are compared and dropped. The log, the disk and the network see nothing
 * of them, so a seed keeps its course. The service cannot tell these requests from those of a node that is short of memory.
 * It gets none until it has shown that it handles snapshots, by giving or restoring one.
 *
 * <p>The first replica to reach an entry writes its sample at once. The others write theirs after the next entry, as a background
 * thread might, so a writer that reads the live state gives other bytes.
 */
public final class SnapshotSampler {
    /** The shortest interval. A difference usually lasts until the next sample. */
    private static final int INTERVAL_ENTRIES_MIN = 8;

    /** A large state is sampled less often, so that the cost stays linear in the length of the log. */
    private static final int BYTES_PER_ENTRY = 256;

    /** A service that answers late is not asked again while this many requests are open. */
    private static final int OPEN_REQUESTS_MAX = 4;

    /** A service that has ignored this many of the log's requests is taken to have no snapshots. */
    private static final int IGNORED_REQUESTS = 3;

    /** The time after which a postponed writer no longer waits for an entry. The service may be waiting for it. */
    private static final long POSTPONED_NANOS = 50_000_000;

    private final String node;
    private final RaftOptions<?> options;
    private final Inspector inspector;
    private final SnapshotComparison comparison;
    private final TreeSet<Long> requested = new TreeSet<>();
    private long intervalEntries = INTERVAL_ENTRIES_MIN;
    private long restoredIndex;
    private boolean handlesSnapshots;
    private int logRequests;
    private @Nullable Runnable postponed;
    private long postponedAtNanos;
    private long lastStepNanos;

    private SnapshotSampler(NodeContext<?, ?> node, RaftOptions<?> options, SnapshotComparison comparison) {
        this.node = node.nodeId();
        this.options = options;
        this.inspector = Inspector.of(node);
        this.comparison = comparison;
    }

    /** Returns a sampler if the node runs in a simulation that compares replicas and may choose the times of snapshots. */
    public static Optional<SnapshotSampler> of(NodeContext<?, ?> node, RaftOptions<?> options) {
        var hooks = SimulationHooks.of(node);
        return hooks.comparison(SnapshotComparison.class, SnapshotComparison::new)
                .filter(any -> hooks.snapshotAfterBytes().isPresent())
                .map(comparison -> new SnapshotSampler(node, options, comparison));
    }

    /** Records that the log has asked the service for a snapshot. */
    public void logRequested(boolean persistsItself) {
        if (persistsItself) {
            notCompared("its state machine persists itself");
        } else if (!options.durability().isDurable()) {
            notCompared("its log is in memory, so a restart may replace committed entries");
        } else if (!handlesSnapshots && ++logRequests == IGNORED_REQUESTS) {
            notCompared("the service has not answered SnapshotRequested");
        }
    }

    private void notCompared(String reason) {
        inspector.found(
                SimulationProblem.REPLICAS_NOT_COMPARED.problem(
                        "the snapshots of the group \"" + options.group()
                                + "\" were not compared, because " + reason
                                + ". Unless the service calls SimulationHooks.applied and restored, its replicas may differ unnoticed"));
    }

    /** Records that the state is being replaced by the snapshot at {@code index}. */
    public void restored(long index) {
        restoredIndex = index;
        handlesSnapshots = true;
    }

    /** Returns whether to ask for a snapshot after the entry at {@code index}, and if so, expects the answer. */
    public boolean request(long index) {
        return handlesSnapshots
                && options.durability().isDurable()
                && index % intervalEntries == 0
                && requested.size() < OPEN_REQUESTS_MAX
                && requested.add(index);
    }

    /** Examines a snapshot of the service. If it answers a {@link #request} and is not to be stored, returns the promise of its writing. */
    public Optional<Promise<Long>> take(long groupNumber, long index, SnapshotWriter writer) {
        handlesSnapshots = true;
        boolean isSample = requested.contains(index);
        requested.headSet(index, true).clear();
        if (!isSample) {
            return Optional.empty();
        }
        var group = new SnapshotComparison.GroupId(options.group(), groupNumber);
        boolean isLate = postponed == null && comparison.hasSample(group, index);
        long restoredFrom = restoredIndex;
        var written = new Promise<Long>();
        Runnable write = () -> {
            var sample = new SnapshotComparison.Sample(node, restoredFrom, isLate, bytesOf(writer, index));
            comparison.add(group, index, sample, inspector);
            written.complete(new Outcome.Ok<>(index));
        };
        if (isLate) {
            postponed = write;
            postponedAtNanos = lastStepNanos;
        } else {
            write.run();
        }
        return Optional.of(written);
    }

    private byte[] bytesOf(SnapshotWriter writer, long index) {
        var out = new ByteArrayOutputStream();
        try {
            writer.write(out);
        } catch (IOException e) {
            throw new UncheckedIOException(node + " cannot write the snapshot at entry " + index, e);
        }
        intervalEntries = Math.max(INTERVAL_ENTRIES_MIN, Integer.highestOneBit(out.size() / BYTES_PER_ENTRY));
        return out.toByteArray();
    }

    /** Notes the time of a step of the group, and returns whether a postponed writer has waited long enough. */
    public boolean isOverdue(long nowNanos) {
        lastStepNanos = nowNanos;
        return postponed != null && nowNanos - postponedAtNanos >= POSTPONED_NANOS;
    }

    /** Returns whether a writer is postponed, or may be when the service has handled its requests. */
    public boolean mayHaveWriter() {
        return postponed != null || !requested.isEmpty();
    }

    /** Calls the postponed writer, if there is one. Call this after each entry, and before the service gets another request. */
    public void finishWriting() {
        var write = postponed;
        postponed = null;
        if (write != null) {
            write.run();
        }
    }
}
