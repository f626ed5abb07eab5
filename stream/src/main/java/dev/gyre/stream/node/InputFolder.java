package dev.gyre.stream.node;

import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.control.CommittedSnapshot;
import dev.gyre.stream.control.ControlState;
import dev.gyre.stream.control.Observation;
import dev.gyre.stream.io.SharedFolders;
import dev.gyre.stream.stage.ConnectorCalls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** One node's view of the files of a source, which the coordinator compares with those of the other workers. */
final class InputFolder {
    /** How often the files of a bounded source are listed, until it has ended. */
    private static final Duration BOUNDED_INTERVAL = Duration.ofSeconds(1);

    private final String source;
    private final SharedFolders.Input files;
    private final Optional<Duration> following;
    private final String place;
    private final ControlState state;

    /** The partitions that have ended here without their file, and that the coordinator has not finished yet. */
    private final TreeSet<String> skipped = new TreeSet<>();

    private Optional<Observation.InputSeen> view = Optional.empty();
    private long dueNanos = Long.MIN_VALUE;

    /** Whether the job has moved here from other nodes, and none of its files has been found. */
    private boolean isUnrecognized;

    InputFolder(String source, SharedFolders.Input files, Optional<Duration> following, String node, ControlState state) {
        this.source = source;
        this.files = files;
        this.following = following;
        this.place = files.folder() + " at node " + node;
        this.state = state;
    }

    /** Forgets what an earlier worker of this node has seen. */
    void reset() {
        skipped.clear();
        view = Optional.empty();
        dueNanos = Long.MIN_VALUE;
    }

    long dueNanos() {
        return dueNanos;
    }

    /** Returns the latest view, if the files have been listed. */
    Optional<Observation.InputSeen> view() {
        return view;
    }

    /** Lists the files if that is due, and returns the view if it has changed. */
    Optional<Observation.InputSeen> listIfDue(long nowNanos) {
        if (nowNanos < dueNanos) {
            return Optional.empty();
        }
        if (following.isEmpty() && state.finishedSources().contains(source)) {
            dueNanos = Long.MAX_VALUE;
            return Optional.empty();
        }
        dueNanos = nowNanos + following.orElse(BOUNDED_INTERVAL).toNanos();
        var present = ConnectorCalls.get(source, () -> {
            var names = files.list(!state.isListed(source));
            names.stream().filter(skipped::contains).findFirst().ifPresent(file -> {
                throw new IllegalStateException(file + " was missing from " + place + ", and has appeared since");
            });
            return names;
        });
        isUnrecognized = (view.isEmpty() ? hasNoWitness() : isUnrecognized) && isForeign(present);
        if (isUnrecognized && following.isEmpty()) {
            throw new PermanentFailure(source, unrecognized());
        }
        var before = view;
        view = Optional.of(new Observation.InputSeen(
                state.generation(), source, place, present, List.copyOf(skipped), following.isEmpty()));
        return view.equals(before) ? Optional.empty() : view;
    }

    /** Returns whether none of the workers took part in the last snapshot, so that comparing them proves nothing. */
    private boolean hasNoWitness() {
        return state.lastCommitted().map(CommittedSnapshot::parts).orElse(List.of()).stream()
                .noneMatch(part -> state.workers().contains(part.worker()));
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
    Optional<String> notice() {
        return isUnrecognized ? Optional.of("source \"" + source + "\" " + unrecognized()) : Optional.empty();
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
