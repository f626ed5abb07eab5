package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.List;

/**
 * Internal. The coordinator's request that workers send a heartbeat and repeat all {@linkplain Report reports} that
 * still hold.
 *
 * @param generation the current generation, whose reports are wanted
 * @param workers the workers to send it to
 * @hidden
 */
@Internal
public record Solicitation(long generation, List<Integer> workers) {}
