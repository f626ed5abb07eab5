package dev.gyre.stream.control;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The comparison of the files that the workers of one generation find for one source.
 *
 * <p>A worker alone cannot tell a deleted file from one that exists only on another machine. So a file becomes a
 * partition when all workers see it, and a partition whose file is missing is finished when no worker sees it. A file
 * that only some see is <em>disputed</em>. That is normal for a moment, because workers list the folder at different
 * times. A dispute that lasts is reported, and eventually fails the job.
 */
final class InputViews {
    /** How long a dispute lasts, beyond {@link #LISTINGS_TO_AGREE} listings, before it is reported. */
    static final Duration NOTICE_AFTER = Duration.ofSeconds(2);

    /** How long it lasts before the job fails. By default, an NFS client may use a cached listing for a minute. */
    static final Duration FAIL_AFTER = Duration.ofSeconds(90);

    /** The listings that a worker may need to report a file, because it withholds a renamed one from two of them. */
    private static final int LISTINGS_TO_AGREE = 3;

    private final ControlState state;
    private final String source;
    private final SortedMap<Integer, Observation.InputSeen> views = new TreeMap<>();

    /** The workers whose views were compared last; empty if a view has changed since. */
    private List<Integer> compared = List.of();

    private TreeSet<String> seenByAll = new TreeSet<>();
    private final SortedMap<String, Long> disputedSinceNanos = new TreeMap<>();

    /** The files of the first comparison that are still disputed. Later arrivals do not keep the source open. */
    private Optional<TreeSet<String>> awaited = Optional.empty();

    InputViews(ControlState state, String source) {
        this.state = state;
        this.source = source;
    }

    void put(int worker, Observation.InputSeen view) {
        if (!view.equals(views.put(worker, view))) {
            compared = List.of();
        }
    }

    /** Compares the views if anything has changed. Returns false, and does nothing, while a worker's view is missing. */
    boolean compare(long nowNanos) {
        var workers = state.workers();
        if (workers.isEmpty() || !views.keySet().containsAll(workers)) {
            return false;
        }
        if (!workers.equals(compared)) {
            compared = workers;
            views.keySet().retainAll(workers);
            var disputed = new TreeSet<String>();
            views.values().forEach(view -> disputed.addAll(view.present()));
            seenByAll = new TreeSet<>(disputed);
            views.values().forEach(view -> seenByAll.retainAll(new TreeSet<>(view.present())));
            disputed.removeAll(seenByAll);
            disputedSinceNanos.keySet().retainAll(disputed);
            disputed.forEach(file -> disputedSinceNanos.putIfAbsent(file, nowNanos));
            awaited = Optional.of(awaited.orElse(disputed));
            awaited.get().retainAll(disputed);
        }
        return true;
    }

    /** Returns the listing on which the workers agree. Partitions are never forgotten. */
    Report.PartitionsListed listing() {
        var partitions = new TreeSet<>(state.knownPartitions(source));
        partitions.addAll(seenByAll);
        boolean isBounded = views.values().stream().allMatch(Observation.InputSeen::closed);
        boolean closed =
                isBounded && (state.isClosed(source) || awaited.orElseThrow().isEmpty());
        return new Report.PartitionsListed(state.generation(), source, List.copyOf(partitions), closed);
    }

    /** Returns the partitions that their workers have skipped and that no worker sees, with those workers. */
    SortedMap<PartitionId, Integer> deleted() {
        var deleted = new TreeMap<PartitionId, Integer>();
        views.forEach((worker, view) -> view.skipped().forEach(file -> {
            var id = new PartitionId(source, file);
            if (state.isPolledBy(id, worker) && !seenByAll.contains(file) && !disputedSinceNanos.containsKey(file)) {
                deleted.put(id, worker);
            }
        }));
        return deleted;
    }

    /** Describes the first dispute that has outlasted the listings of the workers by {@code duration}, if any. */
    Optional<String> dispute(Duration duration, long nowNanos) {
        if (disputedSinceNanos.isEmpty() || state.finishedSources().contains(source)) {
            return Optional.empty(); // a source that has ended is not listed again
        }
        long intervalNanos = views.values().stream()
                .mapToLong(Observation.InputSeen::intervalNanos)
                .max()
                .orElseThrow();
        for (var file : disputedSinceNanos.entrySet()) {
            if (nowNanos - file.getValue() >= LISTINGS_TO_AGREE * intervalNanos + duration.toNanos()) {
                return Optional.of("source \"" + source + "\" finds " + file.getKey() + " in "
                        + place(file.getKey(), true) + ", but not in " + place(file.getKey(), false)
                        + ". All nodes must see the same input files, for example on a shared file system");
            }
        }
        return Optional.empty();
    }

    private String place(String file, boolean isPresent) {
        return views.values().stream()
                .filter(view -> view.present().contains(file) == isPresent)
                .findFirst()
                .orElseThrow()
                .place();
    }
}
