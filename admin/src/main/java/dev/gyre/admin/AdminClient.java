package dev.gyre.admin;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.net.NetClient;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.replicated.Admin;
import dev.gyre.raft.replicated.Maintenance;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * A blocking client that administers a group of {@link dev.gyre.raft.replicated.ReplicatedNode}s, or of services
 * with a {@link dev.gyre.raft.replicated.GroupAdmin}, through any of its members.
 * This adds a node that was started with {@code --join}, and then takes a backup:
 *
 * <pre>{@code
 * var cluster = Cluster.at(addresses).withTimeout(Duration.ofSeconds(30));
 * try (var admin = AdminClient.of(cluster)) {
 *     admin.addMember("n1", Optional.of(newAddress));
 *     admin.backup(folder.resolve("state.json"), AdminClient.Progress.NONE);
 * }
 * }</pre>
 *
 * <p>{@link #status} and {@link #liveness} require the read role, and all other requests
 * the admin role; pass credentials with
 * {@link Cluster#withCredentials}. Each request waits for up to {@link Cluster#timeout}. Steps that copy or verify the
 * whole state wait a minute longer.
 *
 * <p>A method throws {@link RpcError} if its request does not succeed. If the error is
 * {@linkplain RpcError#isDefinite definite}, the change has not been made. Otherwise the outcome is unknown, and
 * {@link #status} shows the current members and leader.
 *
 * <p>Instances are thread-safe, and must be closed.
 */
public final class AdminClient implements AutoCloseable {
    /** The number of times that a step of a backup or restore is tried, so that it survives the loss of a node or two. */
    private static final int ATTEMPTS = 3;

    /** The additional time for steps that copy or verify the whole state: a new member's default time to catch up. */
    private static final Duration WHOLE_STATE_TIME =
            Duration.ofNanos(Timing.defaults().catchUpTimeoutNanos());

    private static final String WITHOUT_ADMINISTRATION = "its service is not a ReplicatedNode and has no GroupAdmin";

    /** Receives the progress of a backup or restore. */
    @FunctionalInterface
    public interface Progress {
        /** The listener that ignores all progress. */
        Progress NONE = (bytes, totalBytes) -> {};

        /**
         * Reports that {@code bytes} of {@code totalBytes} have been transferred. It is called after each part, on the
         * thread that called {@link #backup} or {@link #restore}.
         */
        void transferred(long bytes, long totalBytes);
    }

    /** An alternative way to serve requests, for nodes that run a release without the {@link Admin} protocol. */
    @FunctionalInterface
    public interface Fallback {
        /** The fallback that supports no request. */
        Fallback NONE = (cluster, request) -> Optional.empty();

        /**
         * Sends the equivalent of {@code request} in the service's own protocol, and waits for the reply.
         *
         * @return the outcome, or empty if the service has no equivalent
         */
        Optional<Outcome<Admin>> call(Cluster cluster, Admin request);
    }

    private final Cluster cluster;
    private final Fallback fallback;
    private final NetClient<Admin> client;
    private final NetClient<Maintenance> maintenance;

    private AdminClient(Cluster cluster, Fallback fallback) {
        this.cluster = cluster;
        this.fallback = fallback;
        this.client = cluster.connect(Admin.class);
        this.maintenance = cluster.connect(Maintenance.class);
    }

    /** Returns a client, which connects at its first request. */
    public static AdminClient of(Cluster cluster) {
        return of(cluster, Fallback.NONE);
    }

    /** Returns a client that uses {@code fallback} when a node does not know a request. */
    public static AdminClient of(Cluster cluster, Fallback fallback) {
        return new AdminClient(cluster, fallback);
    }

    /**
     * Returns the status of the first node that answers. This is that node's own view of the group, which is out of
     * date if the node is cut off.
     *
     * @throws RpcError if no node reports its status in time, or the credentials are refused
     */
    public Admin.StatusOk status() {
        var request = new Admin.Status();
        try {
            return (Admin.StatusOk)
                    orFallback(client.ask(request, cluster.timeout()).join(), request, cluster.timeout());
        } catch (RpcError e) {
            throw withoutEffect(e);
        }
    }

    /**
     * Returns which members are alive according to the first node that answers, and whether that node is draining.
     *
     * @throws RpcError if no node answers in time or the credentials are refused, or with
     *     {@link ErrorCode#NOT_SUPPORTED} if the node runs an earlier release
     */
    public Maintenance.LivenessOk liveness() {
        var request = new Maintenance.Liveness();
        try {
            return (Maintenance.LivenessOk)
                    replyOf(maintenance.ask(request, cluster.timeout()).join());
        } catch (RpcError e) {
            throw withoutEffect(e);
        }
    }

    /**
     * Drains a member, and waits until it leads nothing. It keeps voting and serving clients, but avoids becoming the
     * leader until it is {@linkplain #undrain undrained} or restarted. If the outcome is unknown, the call can safely be
     * repeated.
     *
     * @throws RpcError if the node is not a member or does not answer, or if no other voter can take over from it
     */
    public void drain(String node) {
        var unused = replyOf(
                maintenance.call(new Maintenance.Drain(node), cluster.timeout()).join());
    }

    /**
     * Lets a {@linkplain #drain drained} member lead again. It has no effect on a member that is not draining.
     *
     * @throws RpcError if the node is not a member or does not answer
     */
    public void undrain(String node) {
        var unused = replyOf(maintenance
                .call(new Maintenance.Undrain(node), cluster.timeout())
                .join());
    }

    private static Maintenance replyOf(Outcome<Maintenance> outcome) {
        if (isUnsupported(outcome)) {
            throw unsupported(WITHOUT_ADMINISTRATION);
        }
        return outcome.orThrow();
    }

    /**
     * Adds a node that was started with {@code --join}, and waits until it has caught up and votes.
     *
     * @param node the id of the new member
     * @param address where the node listens, as {@code host:port}. It may be empty if the node has already contacted
     *     the leader
     * @return the ids of the voters after the change
     * @throws RpcError if the node is already a voter or does not catch up in time, or the group is unavailable
     */
    public List<String> addMember(String node, Optional<String> address) {
        return change(
                () -> ((Admin.MembersOk) callPatiently(new Admin.AddMember(node, address))).voters(),
                status -> Optional.of(status.voters()).filter(voters -> voters.contains(node)));
    }

    /**
     * Removes a member, and waits until the change is committed. The member may be the leader, and need not be running.
     * Its process is not stopped.
     *
     * @return the ids of the voters after the change
     * @throws RpcError if the node is not a member or is the last voter, or a majority of the remaining voters does not
     *     answer
     */
    public List<String> removeMember(String node) {
        return change(
                () -> ((Admin.MembersOk) call(new Admin.RemoveMember(node), cluster.timeout())).voters(),
                status -> Optional.of(status.voters()).filter(voters -> !voters.contains(node)));
    }

    /**
     * Makes another voter the leader, and waits until it leads.
     *
     * @return the id of the new leader
     * @throws RpcError if the node is not a voter, is already the leader, or does not take over within an election
     *     timeout
     */
    public String transferLeadership(String node) {
        return change(
                () -> ((Admin.TransferOk) call(new Admin.Transfer(node), cluster.timeout())).leader(),
                status -> status.leader().filter(node::equals));
    }

    /**
     * Requests a change, and again if its outcome is unknown, as it is after a leader change. If the first request did
     * succeed, the leader refuses the second as redundant, and the status shows the result.
     */
    private <T> T change(Supplier<T> request, Function<Admin.StatusOk, Optional<T>> resultIn) {
        RpcError unknown;
        try {
            return request.get();
        } catch (RpcError e) {
            if (e.isDefinite()) {
                throw e;
            }
            unknown = e;
        }
        try {
            return request.get();
        } catch (RpcError e) {
            if (e.code().equals(ErrorCode.PRECONDITION_FAILED)
                    && Outcome.attempt(this::status) instanceof Outcome.Ok<Admin.StatusOk>(var status)) {
                return resultIn.apply(status).orElseThrow(() -> unknown);
            }
            throw new RpcError(unknown.code(), unknown.text() + "; a second attempt failed: " + e.text());
        }
    }

    /**
     * Writes a {@linkplain BackupFile backup} that includes every write acknowledged before this call. If the node that
     * sends it fails, the backup starts again at another.
     *
     * @throws IOException if the file cannot be written, in which case an existing file is unchanged
     */
    public void backup(Path file, Progress progress) throws IOException {
        var unused = BackupFile.folderOf(file);
        for (int attempt = 1; ; attempt++) {
            try {
                BackupFile.write(file, download(progress));
                return;
            } catch (RpcError e) {
                boolean isNodeLost = !e.isDefinite() || e.code().equals(ErrorCode.PRECONDITION_FAILED);
                if (!isNodeLost || attempt == ATTEMPTS) {
                    throw withoutEffect(e);
                }
            }
        }
    }

    private byte[] download(Progress progress) {
        var part = (Admin.BackupOk) callPatiently(new Admin.Backup(0, 0));
        var state = new byte[part.size()];
        int offset = 0;
        while (true) {
            System.arraycopy(part.bytes(), 0, state, offset, part.bytes().length);
            offset += part.bytes().length;
            progress.transferred(offset, state.length);
            if (offset == state.length) {
                return state;
            }
            part = (Admin.BackupOk) call(new Admin.Backup(part.backup(), offset), cluster.timeout());
        }
    }

    /**
     * Replaces the state on all replicas with a backup, in one step. The membership does not change. Every member must be
     * running when the restore begins.
     *
     * @return the index of the log entry at which the state was replaced
     * @throws IOException if the file cannot be read, is damaged, or is not a backup
     */
    public long restore(Path file, Progress progress) throws IOException {
        long id = upload(BackupFile.read(file), progress);
        var commit = new Admin.RestoreCommit(id);
        return ((Admin.RestoreOk) repeat(commit, cluster.timeout().plus(WHOLE_STATE_TIME))).index();
    }

    private long upload(byte[] state, Progress progress) {
        try {
            var upload = (Admin.RestoreProgress)
                    repeat(new Admin.RestoreBegin(state.length, BackupFile.sha256(state)), cluster.timeout());
            while (upload.received() < state.length) {
                int from = upload.received();
                var bytes =
                        Arrays.copyOfRange(state, from, from + Math.min(state.length - from, upload.maxPartBytes()));
                upload = (Admin.RestoreProgress)
                        repeat(new Admin.RestorePart(upload.restore(), from, bytes), cluster.timeout());
                progress.transferred(upload.received(), state.length);
            }
            return upload.restore();
        } catch (RpcError e) {
            // Whatever became of the last part, only a commit changes the state.
            throw withoutEffect(e);
        }
    }

    /** Returns a definite error for a request that changes nothing, even if it was served. */
    private static RpcError withoutEffect(RpcError error) {
        return error.isDefinite() ? error : new RpcError(ErrorCode.TEMPORARILY_UNAVAILABLE, error.text());
    }

    /** Sends a request that takes effect at most once, again while its outcome is unknown. */
    private Admin repeat(Admin request, Duration timeout) {
        for (int attempt = 1; ; attempt++) {
            try {
                return call(request, timeout);
            } catch (RpcError e) {
                if (e.isDefinite() && attempt > 1) {
                    throw new RpcError(ErrorCode.TIMEOUT, "an attempt got no reply, and the next failed: " + e.text());
                }
                if (e.isDefinite() || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Sends a request that may take long, but does not wait that long for a cluster that cannot be reached. */
    private Admin callPatiently(Admin request) {
        var unused = status();
        return call(request, cluster.timeout().plus(WHOLE_STATE_TIME));
    }

    private Admin call(Admin request, Duration timeout) {
        return orFallback(client.call(request, timeout).join(), request, timeout);
    }

    private Admin orFallback(Outcome<Admin> outcome, Admin request, Duration timeout) {
        if (isUnsupported(outcome)) {
            boolean needsState = request instanceof Admin.Backup || request instanceof Admin.RestoreBegin;
            return fallback.call(cluster.withTimeout(timeout), request)
                    .orElseThrow(() -> unsupported(
                            needsState
                                    ? "its service is not a ReplicatedNode, and manages its own state"
                                    : WITHOUT_ADMINISTRATION))
                    .orThrow();
        }
        return outcome.orThrow();
    }

    private static boolean isUnsupported(Outcome<?> outcome) {
        return outcome instanceof Outcome.Failed<?>(var error) && error.code().equals(ErrorCode.NOT_SUPPORTED);
    }

    private static RpcError unsupported(String otherCause) {
        return new RpcError(
                ErrorCode.NOT_SUPPORTED,
                "the node does not support this request: it runs an earlier release, or " + otherCause);
    }

    /** Closes the connections of this client. */
    @Override
    public void close() {
        client.close();
        maintenance.close();
    }
}
