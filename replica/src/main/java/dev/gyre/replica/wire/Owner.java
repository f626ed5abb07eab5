package dev.gyre.replica.wire;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Principal;
import dev.gyre.core.RpcError;
import dev.gyre.raft.RaftProblem;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/**
 * The numbers that stand for principals as owners of sessions. A digest of the name keeps entries and sessions small,
 * however long the subject of a certificate is.
 */
public final class Owner {
    /** A sender that the node trusts without credentials, and that may therefore use any session. */
    public static final long NONE = 0;

    /** The applications in which the members run. */
    public static final long NODE = 1;

    /** The clients without credentials that a custom authorizer admits. */
    private static final long STRANGER = 2;

    private Owner() {}

    public static long of(Principal principal) {
        return switch (principal) {
            case Principal.Peer peer -> NODE;
            case Principal.Anonymous(boolean isTrusted) -> isTrusted ? NONE : STRANGER;
            case Principal.Client client -> digest(client.name()) | Long.MIN_VALUE;
        };
    }

    private static long digest(String name) {
        try {
            return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(name.getBytes(StandardCharsets.UTF_8)))
                    .getLong();
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has SHA-256", e);
        }
    }

    /** Returns the error for a request in the session of another principal. */
    public static RpcError denial(long session) {
        return new RpcError(
                ErrorCode.PERMISSION_DENIED,
                RaftProblem.SESSION_NOT_OWNED.problem(
                        "session " + session + " belongs to another principal: open a session of your own"));
    }
}
