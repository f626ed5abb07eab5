package dev.gyre.stream.stage;

import dev.gyre.core.Problem;
import dev.gyre.stream.api.Lag;
import java.util.List;

/**
 * The condition of the partitions of one source that a worker reads.
 *
 * @param partitions the number of open partitions
 * @param unreachable how many of them cannot be read
 * @param lag their lag together
 * @param findings their warnings, and those that the engine derives from their status
 */
public record SourceSample(int partitions, int unreachable, Lag lag, List<Problem> findings) {}
