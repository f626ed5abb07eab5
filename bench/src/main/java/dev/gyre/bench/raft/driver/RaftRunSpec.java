package dev.gyre.bench.raft.driver;

import dev.gyre.bench.raft.TimeoutPreset;
import java.io.Serializable;
import java.time.Duration;
import java.util.List;

/**
 * What a JVM is started for: to measure one contender in one way.
 *
 * @param contender its name
 * @param kind what is measured
 * @param cells the loads, one after the other; they differ only in what is outstanding
 * @param timing the time-outs of the group
 * @param warmUp load before anything is measured; each later load gets a part of that
 * @param window how long each window is
 * @param times how many windows, or how many fail-overs
 * @param dir a folder for this job alone
 */
record RaftRunSpec(
        String contender,
        Kind kind,
        List<LoadParameters> cells,
        TimeoutPreset timing,
        Duration warmUp,
        Duration window,
        int times,
        String dir)
        implements Serializable {
    private static final Duration GRACE = Duration.ofMinutes(3);
    private static final int LATER_WARM_UP_SHARE = 5;

    /** What can be measured. */
    enum Kind {
        /** Throughput and latency under a load. */
        LOAD,
        /** From the leader's stopping silently to the next commit. */
        FAIL_OVER,
        /** From asking the leader to hand over to the next commit by another. */
        TRANSFER
    }

    /** The first load. */
    LoadParameters cell() {
        return cells.getFirst();
    }

    /** How long a load runs before it is measured. After the first, most of the code is compiled. */
    Duration warmUpOf(int load) {
        return load == 0 ? warmUp : warmUp.dividedBy(LATER_WARM_UP_SHARE);
    }

    /** How long it may take. */
    Duration patience() {
        var trials = kind == Kind.LOAD ? Duration.ZERO : GRACE.multipliedBy(times);
        return warmUp.plus(window.multipliedBy(times))
                .multipliedBy(cells.size())
                .plus(trials)
                .plus(GRACE);
    }
}
