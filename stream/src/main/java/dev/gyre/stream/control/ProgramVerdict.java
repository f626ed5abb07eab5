package dev.gyre.stream.control;

import dev.gyre.core.Internal;
import java.util.Optional;

/**
 * Internal. Whether a program may resume from the job's snapshots.
 *
 * @param program the fingerprint of the program
 * @param refusal why it may not, or empty if it may
 * @hidden
 */
@Internal
public record ProgramVerdict(String program, Optional<String> refusal) {}
