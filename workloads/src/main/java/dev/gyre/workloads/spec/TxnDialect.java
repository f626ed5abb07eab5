package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.history.Operation;
import java.util.List;
import java.util.function.Predicate;

/**
 * The differences between the two workloads with transactions: their operations and checkers.
 *
 * @param <M> an operation of a transaction
 */
interface TxnDialect<M> {
    /** Returns the name of the micro-operation that writes. */
    String writeFunction();

    M read(String key);

    M write(String key, long value);

    boolean isRead(M part);

    /**
     * Returns a read with the value that a node returned.
     *
     * @throws MalformedReply if the value has the wrong type
     */
    M answered(String key, JsonNode value) throws MalformedReply;

    String key(M part);

    /** Returns the value written or read, or JSON {@code null} if there is none. */
    JsonNode value(M part);

    CheckResult check(List<Operation<List<M>, List<M>>> history, Predicate<Operation<?, ?>> isFinal);
}
