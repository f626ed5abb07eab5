package dev.gyre.replica.node;

import dev.gyre.raft.core.RaftSettings;
import java.time.Duration;

/**
 * The settings of one member.
 *
 * @param version the program version that the member announces
 */
public record MemberSettings(RaftSettings raft, int version, Duration sessionTimeout, Duration hashInterval) {}
