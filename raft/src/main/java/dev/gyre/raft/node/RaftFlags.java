package dev.gyre.raft.node;

import dev.gyre.core.host.Flags;
import dev.gyre.core.loop.InvalidSetting;
import dev.gyre.core.loop.ServiceArguments;
import dev.gyre.raft.RaftOptions;
import dev.gyre.raft.core.RaftSettings;
import dev.gyre.raft.core.Timing;
import dev.gyre.raft.shared.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/** The flags with which an operator overrides the options of all groups of a node. */
final class RaftFlags {
    private static final String CLUSTER_STATE = "--cluster-state";
    private static final String ELECTION_TIMEOUT = "--raft-election-timeout";
    private static final String HEARTBEAT = "--raft-heartbeat";
    private static final String REQUEST_TIMEOUT = "--raft-request-timeout";
    private static final String CATCH_UP_TIMEOUT = "--raft-catch-up-timeout";

    private static final Pattern DURATION = Pattern.compile("[1-9]\\d{0,5}(ms|s|m)");

    private static final int HEARTBEATS_PER_ELECTION_TIMEOUT = 4;

    /** A request outlasts a few elections. */
    private static final int ELECTION_TIMEOUTS_PER_REQUEST = 8;

    private final List<String> arguments;
    private final ClusterState clusterState;
    private final Optional<Duration> electionTimeout;
    private final Optional<Duration> heartbeat;
    private final Optional<Duration> requestTimeout;
    private final Optional<Duration> catchUpTimeout;

    private RaftFlags(List<String> arguments) {
        this.arguments = arguments;
        this.clusterState = value(CLUSTER_STATE).map(this::parseState).orElse(ClusterState.UNSTATED);
        this.electionTimeout = duration(ELECTION_TIMEOUT);
        this.heartbeat = duration(HEARTBEAT);
        this.requestTimeout = duration(REQUEST_TIMEOUT);
        this.catchUpTimeout = duration(CATCH_UP_TIMEOUT);
    }

    /**
     * Finds the flags among the arguments of a node, and ignores all others.
     *
     * @throws InvalidSetting if a value is malformed
     */
    static RaftFlags in(List<String> arguments) {
        return new RaftFlags(arguments);
    }

    private Optional<String> value(String flag) {
        ServiceArguments.markRead(arguments, flag);
        for (int i = 0; i < arguments.size(); i++) {
            var word = arguments.get(i);
            if (word.equals(flag)) {
                return Optional.of(i + 1 < arguments.size() ? arguments.get(i + 1) : "");
            } else if (word.startsWith(flag + "=")) {
                return Optional.of(word.substring(flag.length() + 1));
            }
        }
        return Optional.empty();
    }

    private ClusterState parseState(String text) {
        if (text.equals("new") && (arguments.contains("--join") || arguments.contains("--join=true"))) {
            throw new InvalidSetting(CLUSTER_STATE + " new contradicts --join: remove one of them");
        }
        return switch (text) {
            case "new" -> ClusterState.NEW;
            case "existing" -> ClusterState.EXISTING;
            default -> throw new InvalidSetting(CLUSTER_STATE + " must be new or existing, not \"" + text + "\"");
        };
    }

    private Optional<Duration> duration(String flag) {
        return value(flag).map(text -> {
            if (!DURATION.matcher(text).matches()) {
                throw new InvalidSetting(flag
                        + " must be a positive duration with a unit, such as 500ms, 2s or 10m, not \"" + text + "\"");
            }
            return Flags.parseDuration(flag, text);
        });
    }

    ClusterState clusterState() {
        return clusterState;
    }

    /**
     * Returns the options with the timeouts of the flags. Those that depend on the election timeout follow it, unless
     * they are given too.
     *
     * @throws InvalidSetting if the timeouts do not fit together
     */
    <E> RaftOptions<E> applyTo(RaftOptions<E> options) {
        var settings = options.settings();
        var proposals = options.proposals();
        var timeout = requestTimeout.orElseGet(() -> electionTimeout
                .map(election -> election.multipliedBy(ELECTION_TIMEOUTS_PER_REQUEST))
                .filter(derived -> derived.compareTo(proposals.timeout()) > 0)
                .orElse(proposals.timeout()));
        var timing = applyTo(settings.timing());
        return timing.equals(settings.timing()) && timeout.equals(proposals.timeout())
                ? options
                : options.settings(new RaftSettings(
                                timing, settings.limits(), settings.compaction(), settings.leaseDrift()))
                        .proposals(new RaftOptions.Proposing(timeout, proposals.waitingMax(), proposals.isForwarded()));
    }

    private Timing applyTo(Timing timing) {
        long min = electionTimeout.map(Duration::toNanos).orElse(timing.electionTimeoutMinNanos());
        long interval = heartbeat
                .map(Duration::toNanos)
                .orElse(
                        electionTimeout.isPresent()
                                ? min / HEARTBEATS_PER_ELECTION_TIMEOUT
                                : timing.heartbeatIntervalNanos());
        if (interval > min / 3) {
            throw new InvalidSetting(HEARTBEAT + " must be at most a third of the election timeout of "
                    + TimeUnit.NANOSECONDS.toMillis(min) + " ms: lower it, or raise " + ELECTION_TIMEOUT);
        }
        return new Timing(
                min,
                electionTimeout.isPresent() ? 2 * min : timing.electionTimeoutMaxNanos(),
                interval,
                catchUpTimeout.map(Duration::toNanos).orElse(timing.catchUpTimeoutNanos()),
                timing.priority());
    }
}
