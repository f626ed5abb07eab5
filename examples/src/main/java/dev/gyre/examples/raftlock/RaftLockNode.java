package dev.gyre.examples.raftlock;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeContext;
import dev.gyre.core.RpcError;
import dev.gyre.core.host.Flags;
import dev.gyre.core.host.Node;
import dev.gyre.examples.lock.LockNode.Msg;
import dev.gyre.raft.RaftEvent;
import dev.gyre.raft.replicated.Command;
import dev.gyre.raft.replicated.ReplicaFlags;
import dev.gyre.raft.replicated.ReplicatedNode;
import dev.gyre.raft.replicated.StateMachine;
import java.util.SortedSet;
import java.util.TreeSet;

/** A replica of a lock. An acquire or release with an unknown outcome may still be applied, but only once. So a client without a reply releases the lock and acquires it again. */
public final class RaftLockNode extends ReplicatedNode<Msg, RaftLockNode.Lock> {
    /** The holder of the lock, if any. The lock is not re-entrant: a second acquire by its holder is refused. */
    public record Lock(SortedSet<Long> holder) implements StateMachine<Msg> {
        @Override
        public boolean isRead(Msg request) {
            return false;
        }

        @Override
        public Msg serve(Msg request) {
            return switch (request) {
                case Msg.Acquire(long who) -> {
                    require(holder.isEmpty(), "the lock is taken");
                    holder.add(who);
                    yield new Msg.AcquireOk();
                }
                case Msg.Release(long who) -> {
                    require(holder.remove(who), who + " does not hold the lock");
                    yield new Msg.ReleaseOk();
                }
                case Msg.AcquireOk ok -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this is a reply");
                case Msg.ReleaseOk ok -> throw new RpcError(ErrorCode.NOT_SUPPORTED, "this is a reply");
            };
        }

        private static void require(boolean condition, String refusal) {
            if (!condition) {
                throw new RpcError(ErrorCode.PRECONDITION_FAILED, refusal);
            }
        }
    }

    /** A replica that starts with a free lock. */
    public RaftLockNode(NodeContext<Msg, RaftEvent<Command<Msg>>> node) {
        super(node, Msg.class, Lock.class, new Lock(new TreeSet<>()));
    }

    /** Runs the node under Maelstrom. */
    public static void main(String[] args) {
        Flags.orExit(args, ReplicaFlags::read);
        Node.run(Msg.class, RaftLockNode::new, args);
    }
}
