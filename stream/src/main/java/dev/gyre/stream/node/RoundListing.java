package dev.gyre.stream.node;

import dev.gyre.stream.api.Refresh;
import dev.gyre.stream.api.Source;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.stage.ConnectorCalls;
import dev.gyre.stream.stage.RoundMember;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The listings of one growing source that the {@linkplain dev.gyre.stream.time rounds} of event time wait for. A round is
 * served when the source has been listed since it began, and every listed partition has been assigned. If the source cannot
 * {@linkplain Source#refreshPartitions list on demand}, its latest regular listing has to do.
 */
final class RoundListing {
    private final String name;
    private final Source<?> source;
    private final ControlState state;

    /** The partitions of the latest listing that the job does not know yet. */
    private final TreeSet<String> unknown = new TreeSet<>();

    private boolean hasListed;
    private int listedCount;
    private long request;
    private @Nullable Refresh refresh;
    private long notBeforeNanos = Long.MIN_VALUE;
    private long wakeAtNanos = Long.MAX_VALUE;

    RoundListing(String name, Source<?> source, ControlState state) {
        this.name = name;
        this.source = source;
        this.state = state;
    }

    /** Takes note of a listing, regular or not. */
    void listed(List<String> partitions) {
        hasListed = true;
        listedCount = partitions.size();
        unknown.clear();
        unknown.addAll(partitions);
        dropKnown();
    }

    private void dropKnown() {
        if (!unknown.isEmpty()) {
            state.knownPartitions(name).forEach(unknown::remove);
        }
    }

    /** Returns whether the latest listing has partitions that the job does not know. */
    boolean hasUnknown() {
        return !unknown.isEmpty();
    }

    /**
     * Continues to serve the member's request, if it has one. Returns whether it has been served.
     *
     * @param assignments the number of assignments that this node has applied
     * @param list lists the source, and passes the result to {@link #listed}
     */
    boolean serve(RoundMember member, long assignments, Runnable list, long nowNanos) {
        wakeAtNanos = Long.MAX_VALUE;
        long wanted = member.listingRequest();
        if (wanted == 0 || !hasListed) {
            return false;
        }
        if (wanted != request) {
            if (nowNanos < notBeforeNanos) {
                wakeAtNanos = notBeforeNanos;
                return false;
            }
            request = wanted;
            refresh = ConnectorCalls.get(name, source::refreshPartitions).orElse(null);
        }
        var pending = refresh;
        if (pending != null) {
            if (!ConnectorCalls.get(name, () -> pending.isDone() && source.canListPartitions())) {
                wakeAtNanos = nowNanos + RoundMember.REFRESH_POLL_NANOS;
                return false;
            }
            refresh = null;
            list.run();
            notBeforeNanos = nowNanos + RoundMember.MIN_PAUSE_NANOS + PartitionDiscovery.pauseAfter(listedCount);
        }
        dropKnown();
        boolean isServed = unknown.isEmpty() && state.areAssignedSoFar(name);
        if (isServed) {
            member.listed(request, assignments);
        }
        return isServed;
    }

    /** Returns when {@link #serve} is due, or {@link Long#MAX_VALUE} if it only waits for the job. */
    long wakeAt() {
        return wakeAtNanos;
    }
}
