/**
 * A state machine that is replicated with Raft and speaks its own protocol, as a node under Maelstrom must. For a state
 * machine in an ordinary application, use {@code Replica} of the artifact {@code gyre-replica}.
 *
 * <p>You write the state as a record that implements
 * {@link dev.gyre.raft.replicated.StateMachine}. {@link dev.gyre.raft.replicated.ReplicatedNode} adds the log,
 * linearizable reads, snapshots, membership changes, backups and a memory quota. This is a replicated counter:
 *
 * <pre>{@code
 * sealed interface Msg {
 *     record Add(long amount) implements Msg {}
 *
 *     record Read() implements Msg {}
 *
 *     record Value(long value) implements Msg {}
 * }
 *
 * record Counter(AtomicLong sum) implements StateMachine<Msg> {
 *     @Override
 *     public boolean isRead(Msg request) {
 *         return request instanceof Msg.Read;
 *     }
 *
 *     @Override
 *     public Msg serve(Msg request) {
 *         return new Msg.Value(request instanceof Msg.Add(var amount) ? sum.addAndGet(amount) : sum.get());
 *     }
 * }
 *
 * static ReplicatedNode<Msg, Counter> replica(NodeContext<Msg, RaftEvent<Command<Msg>>> node) {
 *     return new ReplicatedNode<>(node, Msg.class, Counter.class, new Counter(new AtomicLong()));
 * }
 * }</pre>
 *
 * <p>The method {@code replica} is a {@link dev.gyre.core.ServiceFactory}. Pass it to {@code Node.run} or
 * {@code NetNode.start} to run a node, or to {@code Simulation.of} or a {@code LocalHost} to test it.
 *
 * <p>Operators manage a running group through the {@link dev.gyre.raft.replicated.Admin} protocol, usually with the
 * command {@code raft-admin}; see {@code docs/reference/operations.md}. A service that needs several groups, client
 * sessions or its own snapshot format embeds a {@link dev.gyre.raft.RaftService} instead, and keeps the administration
 * with {@link dev.gyre.raft.replicated.GroupAdmin}.
 */
package dev.gyre.raft.replicated;
