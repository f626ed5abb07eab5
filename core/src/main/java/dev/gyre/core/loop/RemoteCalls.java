package dev.gyre.core.loop;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.RpcError;
import dev.gyre.core.codec.ErrorBody;
import java.util.Optional;

/**
 * The rules of a network for calls between roles, which all hosts share.
 *
 * <p>On a network, the caller is a client, and its id is that of a connection: it changes when either side restarts, and is good only
 * for replies.
 */
public final class RemoteCalls {
    /** The distance between the first message ids of consecutive incarnations of a node. */
    public static final long IDS_PER_INCARNATION = 1L << 32;

    /** The prefix of a client, and a character that the name of a role cannot have. */
    private static final String PREFIX = "c/";

    private RemoteCalls() {}

    /** Returns the id under which an incarnation of a node sees the sender of a request. */
    public static String connection(String caller, long msgId, long ownIncarnation) {
        return PREFIX + caller + "/" + msgId / IDS_PER_INCARNATION + "/" + ownIncarnation;
    }

    /** Returns the node behind an id, which is the id itself unless that is a connection. */
    public static String nodeOf(String id) {
        return id.startsWith(PREFIX) ? id.substring(PREFIX.length(), id.indexOf('/', PREFIX.length())) : id;
    }

    /**
     * Returns the node that receives a message, or nothing if the message is for a connection that has ended with an earlier
     * incarnation of its sender.
     *
     * @throws IllegalArgumentException if it is for a connection, and is not a reply
     */
    public static Optional<String> receiver(String sender, long incarnation, String dest, boolean isReply) {
        if (!dest.startsWith(PREFIX)) {
            return Optional.of(dest);
        }
        if (!isReply) {
            throw new IllegalArgumentException(
                    dest + " is the connection of the remote node " + nodeOf(dest) + ", over which " + sender
                            + " can only reply. To call that node, let it name its id in the payload");
        }
        return Optional.of(nodeOf(dest)).filter(node -> dest.endsWith("/" + incarnation));
    }

    /**
     * Refuses a message to a node of another role, unless it is a call that the application declares.
     *
     * @param isDeclared whether the sender's role calls that of the receiver
     */
    public static void requireCall(String sender, String dest, boolean isCall, boolean isDeclared) {
        if (!isCall) {
            throw new IllegalArgumentException(
                    dest + " is a remote node, which " + sender + " can only call: use rpc instead of send");
        }
        if (!isDeclared) {
            throw new IllegalArgumentException(sender + " has no address of " + dest
                    + ", because its role does not call that role: add it with ServiceRole.calling");
        }
    }

    /** Returns the definite failure of a call for which there is no connection. */
    public static ErrorBody unreachable(String dest, String reason) {
        var problem = NodeProblem.NODE_UNREACHABLE.problem(dest + " cannot be reached: " + reason);
        return ErrorBody.of(new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, problem));
    }
}
