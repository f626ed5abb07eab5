package dev.gyre.replica.state;

import dev.gyre.replica.wire.Call;
import java.util.Optional;

/**
 * A call of the machine that has thrown, or whose command could not be decoded.
 *
 * @param description says what has failed and why, as a clause
 */
public record Failure(Call call, String description, Optional<Throwable> cause) {}
