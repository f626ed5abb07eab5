package dev.gyre.replica;

import dev.gyre.core.Requires;
import dev.gyre.core.RpcError;

/**
 * A deterministic state machine, of which every {@link Replica} holds one copy. Its fields are the replicated state.
 *
 * <pre>{@code
 * record Add(long amount) {}
 *
 * static final class Counter implements Machine<Add, Long> {
 *     long total;
 *
 *     @Override
 *     public Long apply(Add add, Context<Add, Long> context) {
 *         return total += add.amount();
 *     }
 * }
 * }</pre>
 *
 * <p>By default, commands, replies and the machine itself are stored as JSON; {@code docs/reference/state.md} lists the
 * supported types. {@link ReplicaSpec} selects other codecs. A machine that keeps its state in a database implements
 * {@link DiskMachine}.
 *
 * <p>Calls to a machine never overlap, and each sees the effects of the previous ones, so it needs no synchronization.
 * A machine in memory usually runs on the node's thread, and must not block.
 *
 * @param <C> the type of the commands, usually a sealed interface of records. Clients need the write role to submit
 *     a command and the read role for a query, unless its type is annotated with {@link Requires}.
 * @param <R> the type of the replies and of the {@linkplain Context#publish events}
 */
public interface Machine<C, R> {
    /**
     * Applies a command to this state, and returns the reply.
     *
     * <p>Every replica applies the same commands in the same order, and after a restart applies the latest ones again
     * to an older state. The reply and the new state must therefore depend only on the command, the old state and the
     * context. Take the time and random numbers from the context, and cause no effects outside the state.
     *
     * <p>An exception other than {@link RpcError} stops the replica, because its state may be half changed. It stops
     * the other replicas too, and stops them again when they restart, until the program is corrected. Validate input in
     * the constructors of the commands, which run before a command enters the log.
     *
     * @return the reply, which is encoded before the next command is applied; not null
     * @throws RpcError to refuse the command. The client receives the code and the text as a
     *     {@linkplain RpcError#isDefinite definite} error. There is no rollback, so throw it before changing anything.
     */
    R apply(C command, Context<C, R> context);

    /**
     * Returns whether a command never changes the state, so that clients may send it with {@link ReplicaClient#query}.
     * A query is not written to the log, and only the replica that receives it applies it. The default is false.
     */
    default boolean isQuery(C command) {
        return false;
    }
}
