package dev.gyre.core.host;

import dev.gyre.core.host.HostFlag.Scope;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Finds flags and variables that seem to be meant for the host but have no effect on it.
 *
 * <p>The host cannot know the flags of a service that parses its own arguments, and {@code --nodes} or {@code --mode}
 * may well be among them. A flag is therefore refused only on strong evidence: the host flag that it resembles is not
 * set, and it differs from it either in case and punctuation alone, or by one letter while its value has the right
 * form. Weaker evidence gives a warning. The command line of an embedded node belongs to its application, so there only
 * the misspellings of {@linkplain HostFlag#isCritical critical} flags are refused.
 */
final class IgnoredSettings {
    /** The flags whose misspellings matter although the node does not listen. */
    private static final Set<HostFlag> WITHOUT_NETWORK =
            Set.of(HostFlag.LISTEN, HostFlag.PEERS, HostFlag.DATA_DIR, HostFlag.JOIN, HostFlag.STATE_QUOTA);

    private final Set<HostFlag> given;
    private final Set<String> own;
    private final boolean isNetwork;
    private final boolean isEmbedded;
    private final List<String> warnings = new ArrayList<>();

    /**
     * @param given the settings that have a value
     * @param own the flags that are known to be the service's
     */
    IgnoredSettings(Set<HostFlag> given, Set<String> own, boolean isNetwork, boolean isEmbedded) {
        this.given = given;
        this.own = own;
        this.isNetwork = isNetwork;
        this.isEmbedded = isEmbedded;
    }

    /**
     * Returns the warnings.
     *
     * @param arguments the words that go to the service
     * @throws IllegalArgumentException for a setting that is almost certainly a mistake
     */
    List<String> check(List<String> arguments, Map<String, String> environment) {
        boolean hasPeers = environment.containsKey(HostFlag.PEERS.variable());
        for (int i = 0; i < arguments.size(); i++) {
            var argument = Argument.at(arguments, i);
            if (own.contains(argument.name())) {
                continue;
            }
            if (!argument.isDashed()) {
                checkMissingDashes(argument);
                continue;
            }
            var flag = HostFlag.of(argument.name()).orElse(null);
            if (flag == null) {
                checkSpelling(argument, arguments);
            } else if (isNetwork && flag.scope() == Scope.SHARED && !argument.fits(flag)) {
                warnings.add("the host ignores " + flag.flag() + ", because its value is not "
                        + flag.value().label() + ", and passes it to the service" + advice(argument.name()));
            } else if (flag == HostFlag.PEERS) {
                hasPeers |= argument.fits(flag);
            }
        }
        checkVariables(environment.keySet());
        if (!isNetwork) {
            checkNotListening(hasPeers);
        }
        return warnings;
    }

    private void checkMissingDashes(Argument argument) {
        HostFlag.of("--" + argument.name())
                .filter(flag ->
                        isUnsetAndCritical(flag) && argument.attached().isPresent() && !own.contains(flag.flag()))
                .ifPresent(flag -> warnOfResemblance(argument, flag));
    }

    private boolean isUnsetAndCritical(HostFlag flag) {
        return isNetwork && flag.isCritical() && !given.contains(flag);
    }

    /** Reports a flag that shares its word with its value, as when both are one element of a list in YAML. */
    private void reportJoinedValue(HostFlag flag) {
        var problem = flag.flag() + " and its value are one argument. Separate them, or write " + flag.flag() + "=VALUE"
                + advice(flag.flag());
        if (isUnsetAndCritical(flag)) {
            throw new IllegalArgumentException(problem);
        }
        warnings.add(problem);
    }

    private void checkSpelling(Argument argument, List<String> arguments) {
        var joined = HostFlag.of(argument.name().split("[\\s:]", 2)[0]);
        if (joined.isPresent()) {
            joined.filter(flag -> !own.contains(flag.flag())).ifPresent(this::reportJoinedValue);
            return;
        }
        for (var flag : HostFlag.values()) {
            int distance = Spelling.distance(argument.name(), flag.flag());
            boolean mayRefuse = isEmbedded ? flag.isCritical() : isNetwork || WITHOUT_NETWORK.contains(flag);
            boolean isLikely = Spelling.isSlip(argument.name(), flag.flag()) || flag == HostFlag.JOIN;
            if (distance > 1 && isUnsetAndCritical(flag) && Spelling.includes(argument.name(), flag.key())) {
                warnOfResemblance(argument, flag);
            }
            if (distance > 1 || !(mayRefuse || isLikely)) {
                continue;
            }
            boolean isSet = given.contains(flag) || arguments.contains(flag.flag());
            boolean fits = argument.fits(flag)
                    && (flag.value() != HostFlag.Value.NONE || argument.next().isEmpty());
            if (mayRefuse && !isSet && (distance == 0 || fits)) {
                throw new IllegalArgumentException("unknown flag " + argument.name() + "; did you mean " + flag.flag()
                        + "? If it is the service's own flag, add --service-flags=" + argument.name());
            }
            if (!isSet || distance == 0) {
                warnOfResemblance(argument, flag);
            }
        }
    }

    private void warnOfResemblance(Argument argument, HostFlag flag) {
        warnings.add(argument.name() + " resembles " + flag.flag() + ", but is passed to the service"
                + advice(argument.name()));
    }

    static String advice(String name) {
        return "; if it is the service's own flag, add --service-flags=" + name;
    }

    /** Only warns, since other software sets such variables too: Kubernetes does for a service named gyre. */
    private void checkVariables(Set<String> names) {
        var known = HostFlag.settings().stream().map(HostFlag::name).toList();
        // Whoever sets these, as the operator for Kubernetes does, is starting ClusterJob.run.
        boolean isJob = names.contains("GYRE_FOUNDERS") || names.contains("GYRE_JOB_VERSION");
        for (var name : new TreeSet<>(names)) {
            if (name.regionMatches(true, 0, "GYRE_", 0, 5)
                    && !(name.startsWith("GYRE_") && known.contains(name.substring(5)))) {
                var nearest = Spelling.nearest(name.substring(5), known);
                // Ignoring this one could let the node found a second group.
                if (nearest.equals(Optional.of(HostFlag.CLUSTER_STATE.name()))
                        && !given.contains(HostFlag.CLUSTER_STATE)) {
                    throw new IllegalArgumentException(
                            "unknown variable " + name + "; did you mean " + HostFlag.CLUSTER_STATE.variable() + "?");
                }
                nearest.ifPresent(meant ->
                        warnings.add("the variable " + name + " is ignored; did you mean GYRE_" + meant + "?"));
                HostFlag.of("--" + name.substring(5).toLowerCase(Locale.ROOT).replace('_', '-'))
                        .filter(flag -> flag.scope() == Scope.SERVICE && !(flag == HostFlag.JOIN && isJob))
                        .ifPresent(flag -> warnings.add("the variable " + name
                                + (flag == HostFlag.JOIN
                                        ? " is read only by ClusterJob.run; otherwise"
                                        : " is ignored;")
                                + " use the flag " + flag.flag()));
            }
        }
    }

    /** One network flag may be the service's own. A list of peers, or a node id with another flag, is not. */
    private void checkNotListening(boolean hasPeers) {
        var unused = EnumSet.noneOf(HostFlag.class);
        given.stream().filter(flag -> flag.scope() != Scope.EVERY_HOST).forEach(unused::add);
        if (unused.isEmpty()) {
            return;
        }
        var names = String.join(", ", unused.stream().map(HostFlag::flag).toList());
        if (hasPeers || (unused.size() > 1 && (unused.contains(HostFlag.NODE) || unused.contains(HostFlag.PEERS)))) {
            throw new IllegalArgumentException(
                    "--listen is missing: " + names + " would have no effect without it;" + " set --listen HOST:PORT, "
                            + NetworkHost.LISTEN_VARIABLE + " or listen= in the configuration file");
        }
        warnings.add("--listen is not set, so the node runs on standard input and output, and the host ignores " + names
                + "; list flags of the service's own in --service-flags");
    }
}
