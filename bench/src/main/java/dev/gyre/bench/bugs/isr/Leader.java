package dev.gyre.bench.bugs.isr;

import dev.gyre.bench.bugs.support.PlantedBug;
import dev.gyre.core.Network;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The replica that appends entries, and commits those that are durable at all in-sync replicas.
 *
 * <p>It removes replicas that make no progress from the in-sync set, and adds those that have caught up. A proposed
 * change may take effect at any time, so until it is decided, a commit needs the replicas of both sets.
 */
final class Leader implements Role {
    /** The number of ticks without progress after which a follower is out of sync. */
    private static final int LAG_TICKS = 4;

    /** The durable offsets of the followers whose logs are known to be prefixes of this one. */
    private final SortedMap<String, Integer> offsets = new TreeMap<>();

    private final Map<String, Long> lastProgressTicks = new HashMap<>();
    private final Network<Msg> network;
    private final Controller controller;
    private final PartitionLog log;
    private final PlantedBug<IsrBug> bug;
    private final long epoch;
    private final int epochStartOffset;
    private PartitionState proposed;
    private int durableOffset;
    private long ticks;

    Leader(Network<Msg> network, Controller controller, PartitionLog log, PlantedBug<IsrBug> bug) {
        this.network = network;
        this.controller = controller;
        this.log = log;
        this.bug = bug;
        proposed = controller.state();
        epoch = proposed.epoch();
        epochStartOffset = log.endOffset();
        commitWhenDurable();
    }

    @Override
    public long epoch() {
        return epoch;
    }

    /** Returns whether the high watermark covers all that earlier leaders may have committed. */
    boolean canServeReads() {
        return log.highWatermark() >= epochStartOffset || bug.is(IsrBug.READ_AT_STALE_WATERMARK);
    }

    @Override
    public void onTick() {
        ticks++;
        if (isChangePending()) {
            controller.propose(proposed);
        } else if (!inSync().stream().allMatch(this::keepsUp)) {
            propose(inSync().stream().filter(this::keepsUp).toList());
        }
    }

    void onProduce(Msg.Produce produce) {
        if (!log.containsUpdate(produce.id())) {
            int offset = log.endOffset();
            var before = log.valueAt(offset, produce.command().key());
            log.append(List.of(new Msg.Entry(epoch, produce.id(), produce.command(), before)));
            push(offset);
            commitWhenDurable();
        }
    }

    void onFetch(String follower, Msg.Fetch fetch) {
        if (fetch.epoch() != epoch) {
            return;
        }
        var end = fetch.end();
        if (log.contains(end)
                || (bug.is(IsrExtraBug.UNKNOWN_EPOCH_MATCHES) && end.offset() <= log.endOffsetOf(end.epoch()))) {
            network.send(follower, recordsFrom(end.offset()));
            onProgress(follower, end.offset());
        } else {
            int shared = Math.min(end.offset() - 1, log.endOffsetOf(end.epoch()));
            network.send(follower, new Msg.Diverging(epoch, end, shared, log.highWatermark()));
        }
    }

    /** Commits the entries that all in-sync replicas have. */
    void advanceWatermark() {
        var required = Stream.concat(inSync().stream(), proposedInSync().stream());
        int committed = required.mapToInt(this::offsetOf).min().orElseThrow();
        if (committed > log.highWatermark()) {
            log.commit(committed);
            push(log.endOffset());
        }
    }

    private void onProgress(String follower, int offset) {
        if (offset > offsetOf(follower) || offset == log.endOffset()) {
            lastProgressTicks.put(follower, ticks);
        }
        offsets.merge(follower, offset, Math::max);
        if (!inSync().contains(follower) && !isChangePending() && hasAllCommitted(offset)) {
            propose(Stream.concat(inSync().stream(), Stream.of(follower)).toList());
        }
        advanceWatermark();
    }

    private boolean hasAllCommitted(int offset) {
        return offset >= log.highWatermark()
                && (offset >= epochStartOffset || bug.is(IsrBug.EXPANSION_AT_STALE_WATERMARK));
    }

    private boolean keepsUp(String replica) {
        return replica.equals(network.nodeId()) || ticks - lastProgressTicks.getOrDefault(replica, 0L) < LAG_TICKS;
    }

    private int offsetOf(String replica) {
        return replica.equals(network.nodeId()) ? durableOffset : offsets.getOrDefault(replica, 0);
    }

    private void commitWhenDurable() {
        int offset = log.endOffset();
        log.whenDurable(() -> {
            durableOffset = offset;
            if (controller.state().epoch() == epoch) {
                advanceWatermark();
            }
        });
    }

    private void push(int offset) {
        var records = recordsFrom(offset);
        offsets.keySet().forEach(follower -> network.send(follower, records));
    }

    private Msg.Records recordsFrom(int offset) {
        return new Msg.Records(epoch, offset, log.entriesFrom(offset), log.highWatermark());
    }

    private void propose(List<String> replicas) {
        proposed = controller.state().withInSync(replicas);
        controller.propose(proposed);
    }

    private boolean isChangePending() {
        return proposed.version() > controller.state().version();
    }

    private List<String> inSync() {
        return controller.state().inSync();
    }

    private List<String> proposedInSync() {
        return isChangePending() ? proposed.inSync() : List.of();
    }
}
