package dev.gyre.raft.replicated;

import dev.gyre.core.Internal;
import dev.gyre.core.host.Flags;
import dev.gyre.core.loop.ServiceArguments;
import java.util.List;
import java.util.OptionalLong;

/**
 * The flags that every {@code Replica} and {@link ReplicatedNode} reads from the arguments of its node.
 *
 * <ul>
 *   <li>{@code --join} starts a node that is not a member yet and waits to be added. It has no effect once the node has
 *       a log.
 *   <li>{@code --state-quota SIZE}, such as {@code 512MiB}, is the size of the state above which requests that add to it
 *       are refused. 0 means no quota. The default of a {@code ReplicatedNode} is an eighth of the heap.
 * </ul>
 *
 * <p>A program that refuses unknown flags declares these with {@code Flags.orExit(args, ReplicaFlags::read)}.
 */
public final class ReplicaFlags {
    /** The flag of a node that waits to be added to an existing group. */
    public static final String JOIN = "--join";

    /** The flag that sets the state quota. */
    public static final String STATE_QUOTA = "--state-quota";

    /**
     * Beside the state, the heap holds the log, and during a snapshot or a restore the encoded state and a second copy
     * that verifies it.
     */
    private static final int DEFAULT_HEAP_SHARE = 8;

    private final boolean isJoining;
    private final OptionalLong quotaBytes;

    private ReplicaFlags(boolean isJoining, OptionalLong quotaBytes) {
        this.isJoining = isJoining;
        this.quotaBytes = quotaBytes;
    }

    /**
     * Reads and checks the flags, which makes them known to {@code flags}.
     *
     * @throws IllegalArgumentException if a value is malformed
     */
    public static ReplicaFlags read(Flags flags) {
        long quota = flags.size(STATE_QUOTA, -1);
        return new ReplicaFlags(flags.isOn(JOIN), quota < 0 ? OptionalLong.empty() : OptionalLong.of(quota));
    }

    /**
     * Finds the flags among the arguments of a node, and ignores all others, which belong to the service.
     *
     * @hidden
     */
    @Internal
    public static ReplicaFlags in(List<String> arguments) {
        ServiceArguments.markRead(arguments, STATE_QUOTA);
        var quota = OptionalLong.empty();
        for (int i = 0; i < arguments.size(); i++) {
            var word = arguments.get(i);
            if (word.equals(STATE_QUOTA)) {
                var value = i + 1 < arguments.size() ? arguments.get(i + 1) : "";
                quota = OptionalLong.of(Flags.parseSize(STATE_QUOTA, value));
            } else if (word.startsWith(STATE_QUOTA + "=")) {
                quota = OptionalLong.of(Flags.parseSize(STATE_QUOTA, word.substring(STATE_QUOTA.length() + 1)));
            }
        }
        return new ReplicaFlags(isJoining(arguments), quota);
    }

    /**
     * Returns whether the {@linkplain dev.gyre.core.NodeContext#arguments arguments} of a node contain {@code --join}.
     * Such a node starts its group with {@link dev.gyre.raft.core.Membership#NONE}, and waits to be added.
     */
    public static boolean isJoining(List<String> arguments) {
        ServiceArguments.markRead(arguments, JOIN);
        return arguments.contains(JOIN) || arguments.contains(JOIN + "=true");
    }

    boolean isJoining() {
        return isJoining;
    }

    /** Returns the quota of a {@link ReplicatedNode} with this much memory. */
    long quotaBytes(long memoryBytes) {
        return quotaOr(memoryBytes / DEFAULT_HEAP_SHARE);
    }

    /**
     * Returns the quota of the flag, or else the given one. The result is {@link Long#MAX_VALUE} if that is 0.
     *
     * @hidden
     */
    @Internal
    public long quotaOr(long defaultBytes) {
        long bytes = quotaBytes.orElse(defaultBytes);
        return bytes == 0 ? Long.MAX_VALUE : bytes;
    }
}
