package dev.gyre.bench.raft;

import java.nio.file.Path;

/**
 * A Raft implementation that can be benchmarked.
 *
 * @param name its name in the results and in {@code --only}: short, lower case and without spaces
 * @param settings its version and relevant settings, in one line
 */
public record RaftContender(String name, String settings, Starter starter) {
    /** Makes groups. */
    @FunctionalInterface
    public interface Starter {
        /**
         * Starts those replicas of a new group that are placed in this JVM. There need not be a leader yet.
         *
         * @param dir an empty folder for whatever it keeps; deleted by the caller
         */
        GroupUnderTest start(DurabilityMode mode, Path dir, ReplicaEndpoints placement) throws Exception;
    }
}
