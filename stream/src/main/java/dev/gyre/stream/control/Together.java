package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.Optional;

/**
 * Internal. Describes a job whose nodes all start and stop together, as the threads of a {@code LocalJob} do. When such
 * a job starts, every incarnation that its log mentions has ended.
 *
 * @param nodes the number of nodes, at least 1; workers with this or a higher number no longer exist
 * @param workers the number of workers to resume on, or empty to keep the previous number, up to {@code nodes}
 * @hidden
 */
@Internal
public record Together(int nodes, Optional<Integer> workers) {}
