package dev.gyre.bench.bugs.support;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Network;
import dev.gyre.core.Request;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An operation of the workload {@code lin-kv}.
 *
 * @param from the value that a compare-and-set expects, and otherwise null
 * @param to the new value, or null for a read
 */
public record KvCommand(
        long key, @Nullable Long from, @Nullable Long to) {
    /** Returns the value of the key after this operation. Null means that the key does not exist. */
    public @Nullable Long applyTo(@Nullable Long value) {
        return to != null && (from == null || from.equals(value)) ? to : value;
    }

    /** Answers the client, given the value of the key before this operation and the service's replies. */
    public <M> void answer(Network<M> network, Request client, @Nullable Long value, Replies<M> replies) {
        if (from == null && to != null) {
            network.reply(client, replies.writeOk());
        } else if (value == null) {
            network.reply(client, ErrorCode.KEY_DOES_NOT_EXIST, "the key does not exist");
        } else if (to == null) {
            network.reply(client, replies.readOk().apply(value));
        } else if (value.equals(from)) {
            network.reply(client, replies.casOk());
        } else {
            network.reply(client, ErrorCode.PRECONDITION_FAILED, "the value is " + value);
        }
    }

    /** The messages with which a service reports success. */
    public record Replies<M>(Function<Long, M> readOk, M writeOk, M casOk) {}
}
