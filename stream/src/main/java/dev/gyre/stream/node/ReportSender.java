package dev.gyre.stream.node;

import dev.gyre.core.Outcome;
import dev.gyre.stream.async.Outcomes;
import dev.gyre.stream.control.Report;
import dev.gyre.stream.control.SnapshotPart;
import dev.gyre.stream.snapshot.SnapshotStore.Stored;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * The reports of a worker to the coordinator. Reports may be lost and a new leader knows none, so those that describe a
 * lasting condition are retained and {@linkplain #repeat repeated} on request.
 */
final class ReportSender {
    /**
     * The longest reason of a failure, in characters. It ends up in the log, and an exception may quote a huge value.
     */
    private static final int MAX_REASON = 1000;

    private final IntSupplier workerId;
    private final Consumer<Report> coordinator;
    /** The reports that are still valid, by topic. */
    private final TreeMap<String, Report> retained = new TreeMap<>();

    private long generation;
    private boolean hasFailed;

    ReportSender(IntSupplier workerId, Consumer<Report> coordinator) {
        this.workerId = workerId;
        this.coordinator = coordinator;
    }

    /** Sends a report without retaining it. */
    void sendOnce(Report report) {
        coordinator.accept(report);
    }

    /** Returns whether this worker has failed in the current generation. */
    boolean hasFailed() {
        return hasFailed;
    }

    /**
     * Reports that this worker has failed. This replaces all retained reports and suppresses later ones of the
     * generation: the leader may not have received them yet, and must not commit anything on their strength.
     *
     * @param isPermanent whether a new generation would fail in the same way
     */
    void failed(String reason, boolean isPermanent) {
        if (!hasFailed) {
            retained.clear();
            add(
                    "failed",
                    new Report.Failed(
                            generation, shortened(reason), isPermanent ? Optional.of(true) : Optional.empty()));
        }
    }

    /** Cuts a reason to the length that a log entry may hold. */
    static String shortened(String reason) {
        return reason.length() <= MAX_REASON ? reason : reason.substring(0, MAX_REASON) + "…";
    }

    /** Sends a report and retains it, in place of any other with the same topic. */
    void add(String topic, Report report) {
        if (!hasFailed) {
            retained.put(topic, report);
            hasFailed = report instanceof Report.Failed; // set first: sending may start the next generation
            coordinator.accept(report);
        }
    }

    void remove(String topic) {
        retained.remove(topic);
    }

    long generation() {
        return generation;
    }

    /** Switches to generation {@code next}, and discards the reports of any other. */
    void enterGeneration(long next) {
        if (next != generation) {
            generation = next;
            hasFailed = false;
            retained.clear();
        }
    }

    /** Sends all retained reports again. */
    void repeat() {
        List.copyOf(retained.values()).forEach(coordinator);
    }

    /** Reports whether this worker's part of a snapshot was stored. */
    void stored(long generation, long snapshot, List<String> older, Outcome<Stored> outcome) {
        var failed =
                Outcomes.error(outcome).<Report>map(why -> new Report.SnapshotFailed(generation, snapshot, why.text()));
        add("taken " + snapshot, failed.orElseGet(() -> {
            var stored = outcome.orThrow();
            return new Report.SnapshotTaken(
                    generation,
                    snapshot,
                    new SnapshotPart(workerId.getAsInt(), stored.name(), stored.size(), 0, older));
        }));
    }
}
