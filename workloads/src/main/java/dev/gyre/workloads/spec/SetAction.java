package dev.gyre.workloads.spec;

import dev.gyre.core.checker.SetInput;

/**
 * An action of a {@code broadcast} or {@code g-set} client.
 *
 * @param request an add or a read
 * @param isFinal whether it is one of the reads at the end of the run
 */
public record SetAction(SetInput request, boolean isFinal) {}
