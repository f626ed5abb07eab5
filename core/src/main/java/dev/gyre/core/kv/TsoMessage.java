package dev.gyre.core.kv;

import dev.gyre.core.Requires;
import dev.gyre.core.Role;

/** The protocol of the timestamp service (Maelstrom, "Services"). */
public sealed interface TsoMessage {
    /** Asks for a timestamp. */
    @Requires(Role.WRITE)
    record Ts() implements TsoMessage {}

    /** A timestamp, above all that were given before. */
    record TsOk(long ts) implements TsoMessage {}
}
