package dev.gyre.raft.admin;

import com.fasterxml.jackson.annotation.JsonTypeName;
import dev.gyre.core.Problem;
import dev.gyre.core.Requires;
import dev.gyre.core.Role;
import dev.gyre.core.loop.Envelope;
import dev.gyre.raft.replicated.Admin;
import java.util.List;
import java.util.Optional;

/**
 * The protocol with which clients and members administer a group. Every request names its group, and the empty name stands for
 * the node's main group.
 *
 * <p>{@link Admin} is the public form of these requests, which names no group and is limited to states of less than 2 GiB. It is what
 * programs in other languages send, and what an authorizer is shown. The same {@link AdministeredGroup} serves both.
 */
@Requires(Role.MEMBER)
public sealed interface GroupRequest extends Envelope {
    /** Carries a request to a group, and requires the role of that request. The reply is a {@link ForGroupOk}. */
    @Requires(Role.READ)
    @JsonTypeName("raft_group")
    record ForGroup(String group, Admin request) implements GroupRequest {}

    /** Carries the reply of a group. */
    @JsonTypeName("raft_group_ok")
    record ForGroupOk(Admin reply) implements GroupRequest {}

    /** Asks a node for its view of a group. The reply is a {@link ReportOk}. */
    @Requires(Role.READ)
    @JsonTypeName("raft_report")
    record Report(String group) implements GroupRequest {}

    /** A status, and its problems with their codes. */
    @JsonTypeName("raft_report_ok")
    record ReportOk(Admin.StatusOk status, List<Problem> findings) implements GroupRequest {}

    /** Asks for a part of a backup, which is first taken if {@code backup} is 0. The reply is a {@link BackupPart}. */
    @Requires(Role.ADMIN)
    @JsonTypeName("raft_read_backup")
    record ReadBackup(String group, long backup, long offset) implements GroupRequest {}

    /** A part of a backup, with the id and the size of the whole. */
    @JsonTypeName("raft_backup_part")
    @SuppressWarnings("ArrayRecordComponent") // The array belongs to this message, and messages are not compared.
    record BackupPart(long backup, long size, byte[] bytes) implements GroupRequest {}

    /** Begins or resumes the upload of a backup. The reply is an {@link UploadProgress}. */
    @Requires(Role.ADMIN)
    @JsonTypeName("raft_begin_upload")
    record BeginUpload(String group, long size, String sha256) implements GroupRequest {}

    /** Appends to an upload, unless the offset is not its end. The reply is an {@link UploadProgress}. */
    @Requires(Role.ADMIN)
    @JsonTypeName("raft_write_upload")
    @SuppressWarnings("ArrayRecordComponent") // The array belongs to this message, and messages are not compared.
    record WriteUpload(String group, long restore, long offset, byte[] bytes) implements GroupRequest {}

    /** The committed length of an upload, and the largest part that may follow. */
    @JsonTypeName("raft_upload_progress")
    record UploadProgress(long restore, long received, int maxPartBytes) implements GroupRequest {}

    /** Asks a member whether it could restore an upload. The reply is a {@link ForGroupOk}. */
    @JsonTypeName("raft_check_upload")
    record CheckUpload(String group, long restore, long size) implements GroupRequest {}

    /**
     * Refuses the command on which the state machine has halted. The reply is a {@link RefuseOk}.
     *
     * @param index the log entry that holds the command, so that a late copy of this request refuses no other
     */
    @Requires(Role.ADMIN)
    @JsonTypeName("raft_refuse")
    record Refuse(String group, long index) implements GroupRequest {}

    /** Confirms that the decision to refuse a command is committed. */
    @JsonTypeName("raft_refuse_ok")
    record RefuseOk() implements GroupRequest {}

    /** Asks for the open sessions of a group's clients. The reply is a {@link SessionList}. */
    @Requires(Role.ADMIN)
    @JsonTypeName("raft_list_sessions")
    record ListSessions(String group) implements GroupRequest {}

    /** The open sessions of a group. */
    @JsonTypeName("raft_session_list")
    record SessionList(List<SessionUse> sessions) implements GroupRequest {}

    /**
     * The use of one session.
     *
     * @param client the name of its principal or a digest of it, or the empty string if it has none
     * @param commands the highest number of its commands
     * @param thrown the number of those that the leader has seen refused because they have thrown
     * @param replyBytes the size of the replies that the group retains for it
     * @param evictable whether a new session may take its place
     */
    record SessionUse(
            long session,
            String client,
            long commands,
            long thrown,
            long replyBytes,
            long idleMillis,
            boolean evictable) {}

    /** Ends a session, whoever owns it. The reply is an {@link EndSessionOk}. */
    @Requires(Role.ADMIN)
    @JsonTypeName("raft_end_session")
    record EndSession(String group, long session) implements GroupRequest {}

    /** Confirms that a session has ended. */
    @JsonTypeName("raft_end_session_ok")
    record EndSessionOk(long session) implements GroupRequest {}

    /**
     * Acknowledges a problem with results. The reply is an {@link AcknowledgeOk}.
     *
     * @param group the name of a group; that of the main group stands for all groups of the node
     * @param everywhere whether the node passes the request on to the other members
     */
    @Requires(Role.ADMIN)
    @JsonTypeName("raft_acknowledge")
    record Acknowledge(String group, String code, boolean everywhere) implements GroupRequest {}

    /** Says whether any member had the problem, and lists the members that have not confirmed the request. */
    @JsonTypeName("raft_acknowledge_ok")
    record AcknowledgeOk(boolean found, List<String> unreached) implements GroupRequest {}

    /** Asks a member whether it is capturing its state, and what it has to say about a claim. The reply is an {@link AskStateOk}. */
    @JsonTypeName("raft_ask_state")
    record AskState(String group, Optional<Claim> claim) implements GroupRequest {}

    /**
     * The sender's checksums of replies and states, for which it wants those of the receiver.
     *
     * @param isInDoubt whether the sender does not serve until a majority has decided
     * @param isTrial whether the checksums are those of new code that has not served, so that a difference concerns only the sender
     */
    @SuppressWarnings("ArrayRecordComponent") // The array belongs to this message, and messages are not compared.
    record Claim(byte[] checksums, boolean isInDoubt, boolean isTrial) {}

    /**
     * The answer to a {@link Claim}.
     *
     * @param logIndex the last entry that the member has applied completely, and whose replies need no confirmation
     * @param checksums those that the claim has asked for, as far as the member has them
     * @param hasDiverged whether it does not serve because it differs from others
     */
    @SuppressWarnings("ArrayRecordComponent") // The array belongs to this message, and messages are not compared.
    record Testimony(long logIndex, byte[] checksums, boolean isServing, boolean hasDiverged, Past past) {}

    /**
     * What a member knows of the time before its start.
     *
     * @param hasNewCode whether it has last served with other code
     * @param remembersReplies whether the lack of a checksum proves that it has given no reply
     * @param lastTerm the term in which its log ended
     * @param settledTerm a term up to which nothing was committed that it had not applied, or 0
     */
    record Past(boolean hasNewCode, boolean remembersReplies, long lastTerm, long settledTerm) {}

    /**
     * The reply to {@link AskState}.
     *
     * @param canLead whether the member has caught up, and has no snapshot to take
     * @param snapshotIndex the index of its last snapshot
     * @param testimony the answer to the claim, if there is one. Release 0.5.0 omits it
     */
    @JsonTypeName("raft_ask_state_ok")
    record AskStateOk(boolean isBusy, boolean canLead, long snapshotIndex, Optional<Testimony> testimony)
            implements GroupRequest {
        public AskStateOk(boolean isBusy, boolean canLead, long snapshotIndex) {
            this(isBusy, canLead, snapshotIndex, Optional.empty());
        }
    }

    /** Asks for a part of a member's state, or with the id 0 for the beginning of a new copy. The reply is a {@link BackupPart}. */
    @JsonTypeName("raft_read_snapshot")
    record ReadSnapshot(String group, long copy, long offset) implements GroupRequest {}

    /** Discards the upload of a restore that has not been committed. The reply is an {@link AbortRestoreOk}. */
    @Requires(Role.ADMIN)
    @JsonTypeName("raft_abort_restore")
    record AbortRestore(String group) implements GroupRequest {}

    /** Says whether there was an upload to discard. */
    @JsonTypeName("raft_abort_restore_ok")
    record AbortRestoreOk(boolean discarded) implements GroupRequest {}
}
