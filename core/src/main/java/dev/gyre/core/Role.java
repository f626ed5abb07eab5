package dev.gyre.core;

/**
 * A level of access that a message {@linkplain Requires requires} of its sender. Clients are granted {@link #READ},
 * {@link #WRITE} or {@link #ADMIN}, each of which includes the ones before it. No client has {@link #MEMBER} or
 * {@link #PEER}.
 */
public enum Role {
    /** May read the service's data and status. */
    READ,
    /** May also change the service's data. */
    WRITE,
    /** May also change membership, transfer leadership, take and restore backups, and control jobs. */
    ADMIN,
    /** A node that is currently a {@linkplain PeerDirectory#isMember member} of the cluster. */
    MEMBER,
    /** Any node, member or not. Only for protocols that admit new members and check membership themselves. */
    PEER
}
