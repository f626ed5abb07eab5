package dev.gyre.raft;

import dev.gyre.core.ProblemCode;

/**
 * The codes of the problems and refusals of Raft groups, replicated state machines and their administration. Those of
 * the node itself are in {@link dev.gyre.core.NodeProblem}. Later releases may add codes.
 *
 * @see RaftService#findings
 * @see dev.gyre.core.RpcError#problem
 * @since 0.4.0
 */
public enum RaftProblem implements ProblemCode {
    /** The node is reading the group's log, or waiting to be admitted. */
    GROUP_STARTING,

    /** The group has been stopped at this node, or has files there but does not run. */
    GROUP_STOPPED,

    /** The node has no group of the requested name. */
    UNKNOWN_GROUP,

    /** The node knows no leader, or cannot reach it. */
    NO_LEADER,

    /** Another node leads, or the leader changed before the request was committed. */
    NOT_LEADER,

    /** The node has not applied all committed entries yet. */
    CATCHING_UP,

    /** Too many requests are waiting, or the leadership is being handed over. */
    GROUP_BUSY,

    /** The node's logs fill their share of its memory. */
    LOG_MEMORY_FULL,

    /** A proposed entry exceeds the size limit. */
    ENTRY_TOO_LARGE,

    /** The node has been removed from the group, or has not been added yet. */
    NOT_A_MEMBER,

    /** The node that is to be added already votes. */
    ALREADY_A_MEMBER,

    /** The node has no log, and finds no running member of the existing group. */
    CLUSTER_NOT_FOUND,

    /** The node has no log of a further group, and cannot tell whether the group is new. */
    FOUNDING_BLOCKED,

    /** The node was restarted as a founder, and would found a second group if it lost its folder. */
    CLUSTER_STATE_STILL_NEW,

    /** A voter was started on an empty folder, and waits until the other voters have accounted for it. */
    EMPTY_FOLDER,

    /** The node was started on an old copy of its folder, and is recovering. */
    OUTDATED_FOLDER,

    /** A peer belongs to another group of the same name. */
    FOREIGN_GROUP,

    /** The files of a state machine were written with the log of another group. */
    FOREIGN_STATE,

    /** A state machine has outlived its log, and does not say which group its files belong to. */
    STATE_ORIGIN_UNKNOWN,

    /** A file of the log is damaged. */
    LOG_DAMAGED,

    /** The node lacks entries that others may rely on it to have, and does not campaign. */
    ENTRIES_MISSING,

    /** The leader has other entries in place of committed ones of this node, so acknowledged writes are lost. */
    COMMITTED_ENTRIES_LOST,

    /** The node cannot decode an entry, and ignores the leader that sent it. */
    ENTRY_UNDECODABLE,

    /** An entry has a value that the program of a member does not know, or would change. A proposal that fails with this code has no effect. */
    ENTRY_FIELD_IGNORED,

    /**
     * A client has read a reply or an event in which a component has been renamed. If a command
     * fails with this code, the command has been applied.
     */
    REPLY_FIELD_IGNORED,

    /** A node that is being added does not answer. */
    NEW_MEMBER_SILENT,

    /** The request needs the answer of a member that has not given one. */
    MEMBER_SILENT,

    /** A member or a client runs a release of Gyre that does not support the request. */
    MEMBER_OUTDATED,

    /** Another membership change or leadership transfer is in progress. */
    GROUP_CHANGE_IN_PROGRESS,

    /** A membership change, transfer or drain would have no effect, or leave no voter to lead. */
    GROUP_CHANGE_INVALID,

    /** A membership change, transfer or drain was cancelled, or did not finish in time. */
    GROUP_CHANGE_ABORTED,

    /** The state, or a backup that is to replace it, exceeds the quota. */
    STATE_QUOTA_EXCEEDED,

    /** The state cannot be measured, so its quota is not enforced. */
    STATE_NOT_MEASURABLE,

    /** No snapshot or backup of the state can be taken, so the log keeps growing. */
    STATE_NOT_ENCODABLE,

    /** The state cannot be hashed, so the replicas are not compared. */
    STATE_NOT_HASHABLE,

    /** The replies or the states of two members differ. */
    STATE_DIVERGED,

    /**
     * The program gives other replies to commands in the log than their clients were given, so the member does not serve.
     *
     * @since 0.6.0
     */
    REPLIES_CHANGED,

    /**
     * The code has changed since the group ended, and no member can show the replies to its last commands, so the member does not serve.
     *
     * @since 0.6.0
     */
    REPLIES_UNCONFIRMED,

    /** The node cannot write the backup, or does not have the requested part of it. */
    BACKUP_INTERRUPTED,

    /** The uploaded backup is incomplete or damaged, or this program cannot read it. */
    BACKUP_UNREADABLE,

    /** A backup is being uploaded, and will replace the state. */
    RESTORE_IN_PROGRESS,

    /** The upload has expired, has been replaced, or has already been applied. */
    RESTORE_NOT_IN_PROGRESS,

    /** The state machine has halted at a call that failed, or is being rolled back. */
    MACHINE_HALTED,

    /**
     * Commands keep throwing, so the group holds back their sessions to bound the time that its rollbacks take.
     *
     * @since 0.6.0
     */
    COMMANDS_THROTTLED,

    /** The leader and a majority have not halted at the command that is to be refused. */
    COMMAND_NOT_REFUSABLE,

    /** Timers or ends of sessions have failed, and have had no effect. Only the stored findings of format 19 have this code. */
    MACHINE_CALLS_DROPPED,

    /** The group has reached its limit of sessions. */
    SESSIONS_FULL,

    /** The client's session ended while the outcome of a command was open. */
    SESSION_ENDED,

    /** The client of a replica has been closed. */
    CLIENT_CLOSED,

    /** A request names a session that another principal has opened. */
    SESSION_NOT_OWNED,

    /** A group of that name exists, with another kind. */
    GROUP_EXISTS,

    /** Some members have yet to delete a group that was dropped. */
    GROUP_BEING_DELETED,
    /** The requested group has been dropped, or replaced by another of its name. */
    GROUP_DROPPED,

    /** The node cannot run a group of the catalogue, because its kind is unknown or its machine does not open. */
    GROUP_NOT_HOSTED,

    /** The node knows no leader of the catalogue of groups. */
    CATALOGUE_UNAVAILABLE,

    /** The state machine cannot be committed, opened or restored at this node. */
    MACHINE_FAILED,

    /** The states, sessions and timers of the node's groups fill their share of its memory. */
    NODE_MEMORY_FULL,

    /**
     * The disk of a member has no room for its reserve, or for a snapshot, a backup or a restore. A request that fails with this
     * code has had no effect.
     *
     * @since 0.6.0
     */
    DISK_FULL
}
