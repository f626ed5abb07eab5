package dev.gyre.bench.raft.driver;

import java.io.Serializable;
import java.time.Duration;
import java.util.List;

/**
 * The specification of one measurement of one contender.
 *
 * @param contender the contender's name
 * @param cells the loads, run in order; they differ only in the number of operations in flight
 * @param warmUp the warm-up time before the first load; each later load gets a fraction of it
 * @param window the length of each measurement window
 * @param times the number of windows
 * @param dir a directory used only by this job
 */
record RaftRunSpec(
        String contender, List<LoadParameters> cells, Duration warmUp, Duration window, int times, String dir)
        implements Serializable {
    private static final Duration GRACE = Duration.ofMinutes(3);
    private static final int LATER_WARM_UP_SHARE = 5;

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
        return warmUp.plus(window.multipliedBy(times))
                .multipliedBy(cells.size())
                .plus(GRACE);
    }
}
