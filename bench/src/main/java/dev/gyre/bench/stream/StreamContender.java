package dev.gyre.bench.stream;

import java.util.Optional;
import java.util.function.Function;

/**
 * An engine that can be measured.
 *
 * @param name what the table calls it: short, lower case, no blanks. What is before a hyphen names all variants of an engine
 * @param settings its version and the settings that matter, in one line
 * @param gap why it is not measured on a workload; absent if it is
 */
public record StreamContender(String name, String settings, Function<Workload, Optional<String>> gap, Runner runner) {
    /** One that is measured on all workloads. */
    public StreamContender(String name, String settings, Runner runner) {
        this(name, settings, workload -> Optional.empty(), runner);
    }

    /** Runs workloads. */
    @FunctionalInterface
    public interface Runner {
        /**
         * Runs a workload on two threads: all that {@link Feed} gives, until it ends, with results to {@link OutputTally}. Returns when all that was emitted has come
         * out.
         */
        void run(Workload workload) throws Exception;
    }
}
