package dev.gyre.raft.core;

import dev.gyre.core.Internal;

/**
 * Internal: the memberships that a node knows from its log.
 *
 * @param latest the membership in force, which may not be committed yet
 * @param index the index of the entry or snapshot that established {@code latest}; 0 for the founding membership
 * @param committed the last membership that is known to be committed
 * @param isSettled whether {@code latest} is known to be committed
 * @hidden
 */
@Internal
public record MembershipState(Membership latest, long index, Membership committed, boolean isSettled) {}
