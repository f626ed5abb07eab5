package dev.gyre.stream.node;

import dev.gyre.core.host.Flags;
import dev.gyre.core.loop.ServiceArguments;
import dev.gyre.raft.core.Membership;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The settings that a node of a cluster takes from its launch, so that they need no change of the program.
 *
 * @param isJoining whether the node never founds a cluster, but waits to be added to one
 * @param founders the nodes that found the cluster, in order; empty for all peers
 * @param workers the number of workers, in place of that in the program's settings
 * @param version a label that is part of the program's description
 * @param drainTimeout how long a node that shuts down waits for its work to move
 */
public record JobFlags(
        boolean isJoining,
        List<String> founders,
        Optional<Integer> workers,
        Optional<String> version,
        Duration drainTimeout) {
    private static final String JOIN = "--join";
    private static final String FOUNDERS = "--founders";
    private static final String WORKERS = "--job-workers";
    private static final String VERSION = "--job-version";
    private static final String DRAIN_TIMEOUT = "--drain-timeout";

    /** Half of the time that a node has by default for its whole shutdown. */
    private static final int DRAIN_SECONDS = 4;

    private static final int MAX_DRAIN_SECONDS = 86_400;

    /** The flags of a node that was started without any. */
    public static final JobFlags NONE = in(List.of(), Map.of());

    /**
     * Reads and checks the flags, which makes them known to {@code flags}.
     *
     * @throws IllegalArgumentException if a value is malformed
     */
    public static JobFlags read(Flags flags) {
        var founders = flags.text(FOUNDERS).stream()
                .flatMap(ids -> Stream.of(ids.split(",")))
                .map(String::strip)
                .filter(id -> !id.isEmpty())
                .distinct()
                .sorted()
                .toList();
        int workers = flags.integer(WORKERS, 1, 1, Integer.MAX_VALUE);
        return new JobFlags(
                flags.isOn(JOIN),
                founders,
                flags.isGiven(WORKERS) ? Optional.of(workers) : Optional.empty(),
                flags.text(VERSION),
                Duration.ofSeconds(flags.integer(DRAIN_TIMEOUT, DRAIN_SECONDS, 0, MAX_DRAIN_SECONDS)));
    }

    /**
     * Finds the flags among the arguments of a node, and ignores all others. A flag that is absent is taken from its
     * variable in {@code environment}.
     *
     * @throws IllegalArgumentException if a value is malformed
     */
    public static JobFlags in(List<String> arguments, Map<String, String> environment) {
        var own = new ArrayList<String>();
        for (var flag : List.of(JOIN, FOUNDERS, WORKERS, VERSION, DRAIN_TIMEOUT)) {
            value(flag, arguments)
                    .or(() ->
                            Optional.ofNullable(environment.get(variable(flag))).filter(value -> !value.isBlank()))
                    .ifPresent(value -> own.add(flag + "=" + value));
        }
        return Flags.read(JobFlags::read, own.toArray(String[]::new));
    }

    private static String variable(String flag) {
        return flag.equals(WORKERS)
                ? "GYRE_WORKERS"
                : "GYRE_" + flag.substring(2).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    private static Optional<String> value(String flag, List<String> arguments) {
        ServiceArguments.markRead(arguments, flag);
        int index = arguments.indexOf(flag);
        if (index >= 0) {
            return Optional.of(
                    flag.equals(JOIN) ? "true" : index + 1 < arguments.size() ? arguments.get(index + 1) : "");
        }
        return arguments.stream()
                .filter(word -> word.startsWith(flag + "="))
                .map(word -> word.substring(flag.length() + 1))
                .findFirst();
    }

    /** Returns the members with which {@code node} founds the job's groups, or none if it has to be added to them. */
    Membership initialMembers(String node, List<String> peers, int controllers) {
        var nodes = founders.isEmpty() ? peers : founders;
        if (isJoining || !nodes.contains(node)) {
            return Membership.NONE;
        }
        int voters = Math.min(controllers, nodes.size());
        return new Membership(nodes.subList(0, voters), List.of(), nodes.subList(voters, nodes.size()));
    }
}
