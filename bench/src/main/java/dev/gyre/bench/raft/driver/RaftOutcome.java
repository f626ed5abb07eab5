package dev.gyre.bench.raft.driver;

import dev.gyre.bench.MeasuredInterval;
import dev.gyre.bench.raft.driver.RaftProcess.Ended;
import dev.gyre.bench.raft.driver.RaftProcess.FailedTrial;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** What a {@link RaftProcess} has found; or several of them, in which case a fault of one is a fault of all. */
final class RaftOutcome {
    private final List<RaftIntervalStats> windows = new ArrayList<>();
    private final List<Double> millis = new ArrayList<>();
    private final List<String> failedTrials = new ArrayList<>();
    private String error = "";
    private Ended ended = new Ended(0, false, 0, "");
    private String forces = "";

    /** Takes in a result. */
    synchronized void add(Object result) {
        switch (result) {
            case RaftIntervalStats window -> windows.add(window);
            case Double time -> millis.add(time);
            case FailedTrial(var message) -> failedTrials.add(message);
            case Ended how ->
                ended = new Ended(
                        ended.submitted() + how.submitted(),
                        how.agrees(),
                        Math.max(ended.behind(), how.behind()),
                        how.found());
            default -> fail(String.valueOf(result));
        }
    }

    /** Takes in all that another run of the same job has found. */
    void add(RaftOutcome run) {
        var fault = run.fault();
        if (!fault.isEmpty()) {
            fail(fault);
        }
        windows.addAll(run.windows);
        add(run.ended);
        forces = forces.isEmpty() ? run.forces : forces + ", " + run.forces;
    }

    /** The outcome of one of the loads of a run. A fault of the run is a fault of each. */
    RaftOutcome ofLoad(int number, int windowsEach) {
        var part = new RaftOutcome();
        part.add(this);
        part.windows.clear();
        windows.stream().skip((long) number * windowsEach).limit(windowsEach).forEach(part.windows::add);
        return part;
    }

    void fail(String message) {
        error = error.isEmpty() ? message : error;
    }

    void countForces(String counted) {
        forces = counted;
    }

    /** What makes the row worthless, or nothing. */
    String fault() {
        if (!error.isEmpty()) {
            return error;
        }
        if (windows.isEmpty()) {
            return "nothing was measured";
        }
        return ended.agrees()
                ? ""
                : "not counted, the replicas disagree: " + ended.submitted() + " submitted, applied " + ended.found();
    }

    /** The median window. There must be one. */
    RaftIntervalStats window() {
        var sorted = sorted();
        return sorted.get(sorted.size() / 2);
    }

    /** The windows that count, from the least rate to the most. */
    List<RaftIntervalStats> sorted() {
        return MeasuredInterval.counted(windows, Comparator.comparingDouble(RaftIntervalStats::rate));
    }

    /** The rate of each window, in the order of time. */
    List<Double> series() {
        return windows.stream().map(RaftIntervalStats::rate).toList();
    }

    List<Double> millis() {
        return millis.stream().sorted().toList();
    }

    List<String> failedTrials() {
        return List.copyOf(failedTrials);
    }

    String error() {
        return error;
    }

    long behind() {
        return ended.behind();
    }

    long submitted() {
        return ended.submitted();
    }

    String forces() {
        return forces;
    }
}
