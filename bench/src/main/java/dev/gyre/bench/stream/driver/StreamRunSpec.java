package dev.gyre.bench.stream.driver;

import dev.gyre.bench.stream.Workload;
import java.io.Serializable;
import java.time.Duration;

/**
 * What a JVM is started for.
 *
 * @param contender its name
 * @param workload what it is to do
 * @param warmUp load before anything is measured
 * @param window how long each window is
 * @param windows how many there are
 */
record StreamRunSpec(String contender, Workload workload, Duration warmUp, Duration window, int windows)
        implements Serializable {
    /** How long all windows and the warm-up take. */
    Duration length() {
        return warmUp.plus(window.multipliedBy(windows));
    }
}
