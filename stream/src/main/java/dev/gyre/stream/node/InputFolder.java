package dev.gyre.stream.node;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.JobProblem;
import dev.gyre.stream.control.Observation;
import dev.gyre.stream.io.SharedFolders;
import dev.gyre.stream.stage.ConnectorCalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** One node's view of the files of a source, which the coordinator compares with those of the other workers. */
final class InputFolder {
    /** How often the files of a bounded source are listed, until it has ended. */
    private static final Duration BOUNDED_INTERVAL = Duration.ofSeconds(1);

    /** The least time before an unchanged view is sent again. It may name many thousands of files. */
    private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(1);

    private final String source;
    private final SharedFolders.Input files;
    private final Optional<Duration> following;
    private final String place;
    private final ControlState state;

    /** The partitions that have ended here without their file, and that the coordinator has not finished yet. */
    private final TreeSet<String> skipped = new TreeSet<>();

    private Optional<Observation.InputSeen> view = Optional.empty();
    private long dueNanos = Long.MIN_VALUE;
    private long sentNanos;

    /** Whether the job has moved here from other nodes, and has found none of its files so far. */
    private boolean isUnrecognized;

    InputFolder(
            String source, SharedFolders.Input files, Optional<Duration> following, String node, ControlState state) {
        this.source = source;
        this.files = files;
        this.following = following;
        this.place = files.folder() + " at node " + node;
        this.state = state;
    }

    /** Forgets what an earlier worker of this node has seen, before a new one runs together with {@code workers}. */
    void reset(List<Integer> workers) {
        // If none of them took part in the last snapshot, their agreement proves nothing.
        isUnrecognized = state.lastCommitted().map(CommittedSnapshot::parts).orElse(List.of()).stream()
                .noneMatch(part -> workers.contains(part.worker()));
        skipped.clear();
        view = Optional.empty();
        dueNanos = Long.MIN_VALUE;
    }

    long dueNanos() {
        return dueNanos;
    }

    /** Returns the latest view, unless it was sent a moment ago or the source has ended. */
    Optional<Observation.InputSeen> repeat(long nowNanos) {
        if (hasEnded() || nowNanos - sentNanos < REPEAT_INTERVAL.toNanos()) {
            return Optional.empty();
        }
        sentNanos = nowNanos;
        return view;
    }

    private boolean hasEnded() {
        return following.isEmpty() && state.finishedSources().contains(source);
    }

    /**
     * Lists the files if that is due, and returns the view if it has changed.
     *
     * @param saved the files that count as present, so that the job keeps the positions that a savepoint has for them
     */
    Optional<Observation.InputSeen> listIfDue(long nowNanos, Set<String> saved) {
        if (nowNanos < dueNanos) {
            return Optional.empty();
        }
        if (hasEnded()) {
            dueNanos = Long.MAX_VALUE;
            return Optional.empty();
        }
        dueNanos = nowNanos + following.orElse(BOUNDED_INTERVAL).toNanos();
        var changed = list(nowNanos, saved);
        dueNanos = nowNanos + view.orElseThrow().intervalNanos();
        return changed;
    }

    /** Lists the files like {@link #listIfDue}, but at once, and without putting off the next regular listing. */
    Optional<Observation.InputSeen> list(long nowNanos, Set<String> saved) {
        var present = ConnectorCalls.get(source, () -> {
            var names = files.list(!state.isListed(source));
            names.stream().filter(skipped::contains).findFirst().ifPresent(file -> {
                throw new IllegalStateException(file + " was missing from " + place + ", and has appeared since");
            });
            return names;
        });
        long intervalNanos =
                Math.max(following.orElse(BOUNDED_INTERVAL).toNanos(), PartitionDiscovery.pauseAfter(present.size()));
        isUnrecognized = isUnrecognized && isForeign(present);
        if (isUnrecognized && following.isEmpty()) {
            throw new PermanentFailure(source, unrecognized());
        }
        var all = new TreeSet<>(present);
        all.addAll(saved);
        var before = view;
        view = Optional.of(new Observation.InputSeen(
                state.generation(),
                source,
                place,
                List.copyOf(all),
                List.copyOf(skipped),
                following.isEmpty(),
                intervalNanos));
        if (view.equals(before)) {
            return Optional.empty();
        }
        sentNanos = nowNanos;
        return view;
    }

    private boolean isForeign(List<String> present) {
        var known = new TreeSet<>(state.knownPartitions(source));
        return !known.isEmpty() && present.stream().noneMatch(known::contains);
    }

    private String unrecognized() {
        return "has moved to other nodes, and finds none of its files, such as "
                + state.knownPartitions(source).getFirst() + ", in " + place
                + ". All nodes must see the same input files, for example on a shared file system";
    }

    /** Returns a notice if a followed folder may not be the job's. It is no failure: files may have been consumed. */
    Optional<Problem> notice() {
        return isUnrecognized && view.isPresent()
                ? Optional.of(JobProblem.INPUT_NOT_SHARED.problem("source \"" + source + "\" " + unrecognized()))
                : Optional.empty();
    }

    /** Returns whether the file of a partition that has ended is missing, and if so, adds that to the next view. */
    boolean skipIfMissing(String partition) {
        if (ConnectorCalls.get(source, () -> files.exists(partition))) {
            return false;
        }
        skipped.add(partition);
        dueNanos = Long.MIN_VALUE;
        return true;
    }

    void finished(String partition) {
        skipped.remove(partition);
    }
}
