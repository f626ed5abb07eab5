package dev.gyre.core.config;

import dev.gyre.core.config.Setting.Reader;
import dev.gyre.core.config.Setting.Scope;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Finds flags and variables that seem to be meant for the host but have no effect on it.
 *
 * <p>The host cannot know the flags of a service that parses its own arguments, and {@code --nodes} or {@code --mode}
 * may well be among them. A flag is therefore refused only on strong evidence: the host flag that it resembles is not
 * set, and it differs from it either in case and punctuation alone, or by one letter while its value has the right
 * form. Weaker evidence gives a warning. The command line of an embedded node belongs to its application, so there only
 * the misspellings of {@linkplain Setting#isCritical critical} flags are refused.
 */
final class IgnoredSettings {
    /** The flags whose misspellings matter although the node does not listen. */
    private static final Set<Setting> WITHOUT_NETWORK =
            Set.of(Setting.LISTEN, Setting.PEERS, Setting.DATA_DIR, Setting.JOIN, Setting.STATE_QUOTA);

    private static final String PREFIX = "GYRE_";

    /** The names that other programs use for {@code --auth-tokens}. */
    private static final Pattern AUTHENTICATION = Pattern.compile("--(auth|tokens|(auth|tokens?)-file)");

    private final Set<Setting> given;
    private final Set<String> own;
    private final boolean isNetwork;
    private final boolean isEmbedded;
    private final List<String> warnings = new ArrayList<>();

    /**
     * @param given the settings that have a value
     * @param own the flags that are known to be the service's
     */
    IgnoredSettings(Set<Setting> given, Set<String> own, boolean isNetwork, boolean isEmbedded) {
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
        boolean hasPeers = environment.containsKey(Setting.PEERS.variable());
        for (int i = 0; i < arguments.size(); i++) {
            var argument = Argument.at(arguments, i);
            if (own.contains(argument.name())) {
                continue;
            }
            if (!argument.isDashed()) {
                checkMissingDashes(argument);
                continue;
            }
            var flag = Setting.ofFlag(argument.name()).orElse(null);
            if (flag == null) {
                checkSpelling(argument, arguments);
            } else if (isNetwork
                    && flag.scope() == Scope.SHARED
                    && flag.reader() == Reader.HOST
                    && !argument.fits(flag)) {
                warnings.add("the host ignores " + flag.flag() + ", because its value is not "
                        + flag.form().description() + ", and passes it to the service" + advice(argument.name()));
            } else if (flag == Setting.PEERS) {
                hasPeers |= argument.fits(flag);
            }
        }
        if (!isNetwork) {
            checkNotListening(hasPeers);
        }
        return warnings;
    }

    /** Refuses the misspelt flags of a local job, which would otherwise start afresh on the wrong folders. */
    void checkLocalJob(List<String> arguments) {
        for (var argument : Argument.all(arguments)) {
            boolean isUnknown = argument.isDashed()
                    && !own.contains(argument.name())
                    && Setting.ofFlag(argument.name()).isEmpty();
            flagAtStartOf(argument)
                    .filter(flag -> isUnknown && flag.isForLocalJob() && !own.contains(flag.flag()))
                    .ifPresent(flag -> reportJoinedValue(flag, true));
            for (var setting : Setting.all()) {
                if (isUnknown
                        && setting.isForLocalJob()
                        && !given.contains(setting)
                        && Spelling.isSlip(argument.name(), setting.flag())) {
                    throw misspelt(argument, setting);
                }
            }
        }
    }

    private static IllegalArgumentException misspelt(Argument argument, Setting meant) {
        return new IllegalArgumentException("unknown flag " + argument.name() + "; did you mean " + meant.flag()
                + "? If it is the service's own flag, add --service-flags=" + argument.name());
    }

    private void checkMissingDashes(Argument argument) {
        Setting.ofFlag("--" + argument.name())
                .filter(flag ->
                        isUnsetAndCritical(flag) && argument.attached().isPresent() && !own.contains(flag.flag()))
                .ifPresent(flag -> warnOfResemblance(argument, flag));
    }

    private boolean isUnsetAndCritical(Setting flag) {
        return isNetwork && flag.isCritical() && !given.contains(flag);
    }

    /** Reports a flag that shares its word with its value, as when both are one element of a list in YAML. */
    private void reportJoinedValue(Setting flag, boolean isRefused) {
        var problem = flag.flag() + " and its value are one argument. Separate them, or write " + flag.flag() + "=VALUE"
                + advice(flag.flag());
        if (isRefused) {
            throw new IllegalArgumentException(problem);
        }
        warnings.add(problem);
    }

    private static Optional<Setting> flagAtStartOf(Argument argument) {
        return Setting.ofFlag(argument.name().split("[\\s:]", 2)[0]);
    }

    private void checkSpelling(Argument argument, List<String> arguments) {
        var joined = flagAtStartOf(argument);
        if (joined.isPresent()) {
            joined.filter(flag -> !own.contains(flag.flag()))
                    .ifPresent(flag -> reportJoinedValue(flag, isUnsetAndCritical(flag)));
            return;
        }
        if (isNetwork
                && AUTHENTICATION.matcher(argument.name()).matches()
                && !given.contains(Setting.AUTH_TOKENS)
                && !given.contains(Setting.AUTH_CLIENTS)) {
            warnOfResemblance(argument, Setting.AUTH_TOKENS);
        }
        for (var flag : Setting.values()) {
            if (flag.isForJob()) {
                continue; // UnreadSettings checks these, when it is known whether there is a job
            }
            int distance = Spelling.distance(argument.name(), flag.flag());
            boolean mayRefuse = isEmbedded
                    ? flag.isCritical()
                    : (isNetwork && flag != Setting.PRINT_SETTINGS) || WITHOUT_NETWORK.contains(flag);
            boolean isLikely = Spelling.isSlip(argument.name(), flag.flag()) || flag == Setting.JOIN;
            if (distance > 1 && isUnsetAndCritical(flag) && Spelling.includes(argument.name(), flag.key())) {
                warnOfResemblance(argument, flag);
            }
            if (distance > 1 || !(mayRefuse || isLikely)) {
                continue;
            }
            boolean isSet = given.contains(flag) || arguments.contains(flag.flag());
            boolean fits = argument.fits(flag)
                    && (flag.form() != Form.SWITCH || argument.next().isEmpty());
            if (mayRefuse && !isSet && (distance == 0 || fits)) {
                throw misspelt(argument, flag);
            }
            if (!isSet || distance == 0) {
                warnOfResemblance(argument, flag);
            }
        }
    }

    private void warnOfResemblance(Argument argument, Setting flag) {
        warnings.add(argument.name() + " resembles " + flag.flag() + ", but is passed to the service"
                + advice(argument.name()));
    }

    static String advice(String name) {
        return "; if it is the service's own flag, add --service-flags=" + name;
    }

    /**
     * Returns warnings about misspelt variables.
     *
     * @throws IllegalArgumentException for one that stands for a critical setting without a value
     */
    List<String> checkVariables(Map<String, String> variables) {
        var misspelt = new ArrayList<String>();
        new TreeMap<>(variables).forEach((name, value) -> {
            var meant = meantBy(name, value).orElse(null);
            if (meant == null || meant.variables().contains(name)) {
                return;
            }
            if (!given.contains(meant)
                    && (meant == Setting.CLUSTER_STATE || (isNetwork && asksForSecurity(name, value, meant)))) {
                throw new IllegalArgumentException("unknown variable " + name + "; did you mean " + meant.variable()
                        + "? If it is not meant for Gyre, rename it");
            }
            misspelt.add("the variable " + name + " is ignored; did you mean " + meant.variable() + "?");
        });
        return misspelt;
    }

    /** Returns the setting that a variable names or resembles, or that any file among the variables for security stands for. */
    static Optional<Setting> meantBy(String variable, String value) {
        if (!variable.regionMatches(true, 0, PREFIX, 0, PREFIX.length())) {
            return Optional.empty();
        }
        var known = new LinkedHashMap<String, Setting>();
        Setting.all()
                .forEach(setting ->
                        setting.variables().forEach(name -> known.put(name.substring(PREFIX.length()), setting)));
        Setting.all().stream()
                .filter(setting -> setting.reader() == Reader.RAFT)
                .forEach(setting -> known.put(setting.shortKey(), setting));
        var flag = "--"
                + variable.substring(PREFIX.length()).toLowerCase(Locale.ROOT).replace('_', '-');
        return Spelling.nearest(flag, known.keySet())
                .map(known::get)
                .or(() -> Setting.all().stream()
                        .filter(setting -> setting.isForSecurity() && Spelling.includes(flag, setting.key()))
                        .findFirst())
                .or(() -> settingOfFamily(flag).filter(setting -> fits(setting, value)));
    }

    private static Optional<Setting> settingOfFamily(String flag) {
        if (flag.matches("--(tls|ssl)-.*")) {
            return Optional.of(Setting.TLS_CERT);
        }
        return flag.matches("--(auth.*|tokens(-.*)?)") ? Optional.of(Setting.AUTH_TOKENS) : Optional.empty();
    }

    private static boolean fits(Setting setting, String value) {
        return setting.form().fits(Values.expandHome(ConfigFile.unquote(value)));
    }

    /**
     * Returns whether a variable is strong evidence that its operator wants the setting for security that it resembles. The
     * resemblance alone is not: Kubernetes sets {@code GYRE_TLS_PORT} for a service named gyre-tls.
     */
    static boolean asksForSecurity(String variable, String value, Setting meant) {
        return meant.isForSecurity()
                && !value.isBlank()
                && (Spelling.isSlip(variable.substring(PREFIX.length()), meant.key()) || fits(meant, value));
    }

    /** One network flag may be the service's own. A list of peers, or a node id with another flag, is not. */
    private void checkNotListening(boolean hasPeers) {
        var unused = EnumSet.noneOf(Setting.class);
        given.stream()
                .filter(flag -> flag.reader() == Reader.HOST && flag.scope() != Scope.EVERY_HOST)
                .forEach(unused::add);
        if (unused.isEmpty()) {
            return;
        }
        var names = String.join(", ", unused.stream().map(Setting::flag).toList());
        boolean isAccompanied = unused.size() > 1 || given.contains(Setting.CLUSTER_STATE);
        if (hasPeers || (isAccompanied && (unused.contains(Setting.NODE) || unused.contains(Setting.PEERS)))) {
            throw new IllegalArgumentException(
                    "--listen is missing: " + names + " would have no effect without it;" + " set --listen HOST:PORT, "
                            + Setting.LISTEN.variable() + " or listen= in the configuration file");
        }
        warnings.add("--listen is not set, so the node runs on standard input and output, and the host ignores " + names
                + "; list flags of the service's own in --service-flags");
    }
}
