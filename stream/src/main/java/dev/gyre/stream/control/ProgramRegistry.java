package dev.gyre.stream.control;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The programs of the workers and of the job. All workers of a generation run the same program, which is then the
 * job's. The job keeps it for as long as a live worker has it, and otherwise takes the one that most live workers have.
 * Whether that program fits the stored state is decided later, when its workers restore the snapshot.
 *
 * <p>A worker of an earlier release has not described its program. All such workers count as having the same one.
 */
final class ProgramRegistry {
    /** The program of a worker's latest incarnation. */
    record Installed(int worker, ProgramDescription program) {}

    /** The serialized form of the registry. */
    record Kept(
            List<Installed> workers, Optional<ProgramDescription> current, Optional<ProgramDescription> ofSnapshot) {}

    private final SortedMap<Integer, ProgramDescription> byWorker = new TreeMap<>();
    private Optional<ProgramDescription> current = Optional.empty();
    private Optional<ProgramDescription> ofSnapshot = Optional.empty();

    Kept kept() {
        var workers = new ArrayList<Installed>();
        byWorker.forEach((worker, program) -> workers.add(new Installed(worker, program)));
        return new Kept(workers, current, ofSnapshot);
    }

    void restore(Optional<Kept> kept) {
        byWorker.clear();
        kept.ifPresent(all -> all.workers.forEach(one -> byWorker.put(one.worker, one.program)));
        current = kept.flatMap(Kept::current);
        ofSnapshot = kept.flatMap(Kept::ofSnapshot);
    }

    void install(int worker, Optional<ProgramDescription> program) {
        program.ifPresentOrElse(described -> byWorker.put(worker, described), () -> byWorker.remove(worker));
    }

    Optional<ProgramDescription> of(int worker) {
        return Optional.ofNullable(byWorker.get(worker));
    }

    Optional<ProgramDescription> running() {
        return current;
    }

    /** Returns the program that took the last committed snapshot. */
    Optional<ProgramDescription> ofSnapshot() {
        return ofSnapshot;
    }

    /** Makes the program of {@code worker} the job's. */
    void adopt(int worker) {
        current = of(worker);
    }

    void snapshotCommitted() {
        ofSnapshot = current;
    }

    /** Returns to the program of the last snapshot, because the current one has failed permanently. */
    void revert() {
        current = ofSnapshot;
    }

    boolean isCurrent(int worker) {
        return fingerprint(of(worker)).equals(fingerprint(current));
    }

    boolean areSame(int worker, int other) {
        return fingerprint(of(worker)).equals(fingerprint(of(other)));
    }

    private static String fingerprint(Optional<ProgramDescription> program) {
        return program.map(ProgramDescription::fingerprint).orElse("");
    }

    /** Returns those of the live workers that the job may be given to. Of equal groups, the first one wins. */
    List<Integer> eligible(List<Integer> alive) {
        List<Integer> largest = List.of();
        for (int worker : alive) {
            var group = alive.stream().filter(other -> areSame(worker, other)).toList();
            if (isCurrent(worker)) {
                return group;
            }
            largest = group.size() > largest.size() ? group : largest;
        }
        return largest;
    }

    /** Returns how the program of {@code worker} differs from that of {@code reference}, which is another one. */
    String difference(int worker, int reference) {
        var actual = byWorker.get(worker);
        var expected = byWorker.get(reference);
        if (actual == null || expected == null) {
            return (actual == null ? "it" : "the job") + " runs on an earlier release of Gyre";
        }
        return actual.differenceFrom(expected);
    }
}
