package dev.gyre.net.host;

import dev.gyre.core.host.Flags;
import dev.gyre.core.host.NodeConfig;
import dev.gyre.net.NetOptions;
import dev.gyre.net.NetSettings;
import dev.gyre.net.Tls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Converts flags into {@link NetSettings} and {@link NetOptions}.
 *
 * <p>The program of an embedded node has settings of its own, and perhaps flags with the same names as the host's. There
 * a flag sets only what the program has left at its default, so that it never moves the node away from its data.
 */
public final class SettingsParser {
    private static final List<String> TLS = List.of("--tls-cert", "--tls-key", "--tls-ca");

    private static final NetSettings DEFAULTS = NetSettings.of("unnamed");

    /** How a flag of an embedded node relates to the program's settings. */
    private enum Kind {
        /** It never applies: it could cut the node off from its data or its peers, or take a port of the application. */
        IDENTITY,
        /** It replaces a default, and otherwise gives a warning. */
        OPTION,
        /** It replaces a default, and is otherwise refused. */
        SECURITY
    }

    private final NodeConfig config;
    private final boolean isEmbedded;
    private final Consumer<String> warnings;

    /** Creates the parser of a process whose settings all come from {@code config}. */
    public SettingsParser(NodeConfig config) {
        this(config, false, warning -> {});
    }

    private SettingsParser(NodeConfig config, boolean isEmbedded, Consumer<String> warnings) {
        this.config = config;
        this.isEmbedded = isEmbedded;
        this.warnings = warnings;
    }

    /** Returns the parser of an embedded node, which reports the flags that it cannot apply to {@code warnings}. */
    public static SettingsParser ofEmbedded(NodeConfig config, Consumer<String> warnings) {
        return new SettingsParser(config, true, warnings);
    }

    /**
     * Returns the node's identity, addresses, folder and certificates.
     *
     * @throws IllegalArgumentException if a value is missing or wrong; the message says where it came from
     */
    public NetSettings settings() {
        for (var required : List.of("node", "listen")) {
            if (!config.isSet("--" + required)) {
                throw new IllegalArgumentException(
                        "--" + required + " is missing: set it, or GYRE_" + required.toUpperCase(Locale.ROOT));
            }
        }
        return applyTo(DEFAULTS);
    }

    /**
     * Returns the optional addresses, the client authentication and the limits.
     *
     * @throws IllegalArgumentException if a value is wrong; the message says where it came from
     */
    public NetOptions options() {
        return applyTo(NetOptions.DEFAULT);
    }

    /**
     * Returns the settings with the values of the flags.
     *
     * @throws IllegalArgumentException if a flag is refused
     */
    public NetSettings applyTo(NetSettings base) {
        var settings = new Overlay<>(base, DEFAULTS);
        settings.apply("--node", Kind.IDENTITY, NetSettings::nodeId, (unnamed, id) -> NetSettings.of(id));
        settings.apply("--listen", Kind.IDENTITY, NetSettings::listen, NetSettings::listeningAt);
        settings.apply("--peers", Kind.IDENTITY, NetSettings::peers, NetSettings::withPeers);
        settings.apply("--cluster", Kind.IDENTITY, NetSettings::cluster, NetSettings::inCluster);
        settings.apply(
                "--data-dir", Kind.OPTION, it -> absolute(it.folder()), (it, folder) -> it.dataIn(Path.of(folder)));
        settings.apply("--http", Kind.IDENTITY, NetSettings::http, NetSettings::httpAt);
        settings.apply("--insecure", Kind.SECURITY, NetSettings::isInsecure, SettingsParser::withInsecure);
        settings.apply(
                "--stop-timeout",
                Kind.OPTION,
                NetSettings::stopTimeout,
                (it, time) -> it.stoppingWithin(parseSeconds(time)));
        return withTls(settings.result).withArguments(config.serviceArguments());
    }

    /**
     * Returns the options with the values of the flags.
     *
     * @throws IllegalArgumentException if a flag is refused
     */
    public NetOptions applyTo(NetOptions base) {
        var options = new Overlay<>(base, NetOptions.DEFAULT);
        options.apply("--advertise", Kind.IDENTITY, NetOptions::advertise, NetOptions::withAdvertise);
        options.apply(
                "--stall-timeout",
                Kind.OPTION,
                NetOptions::stallTimeout,
                (it, time) -> it.withStallTimeout(Flags.parseDuration("the value", time)));
        options.apply("--probes", Kind.IDENTITY, NetOptions::probes, NetOptions::withProbes);
        options.apply(
                "--auth-tokens",
                Kind.SECURITY,
                it -> absolute(it.authTokens()),
                (it, file) -> it.withAuthTokens(Path.of(file)));
        options.apply(
                "--auth-clients",
                Kind.SECURITY,
                it -> absolute(it.authClients()),
                (it, file) -> it.withAuthClients(Path.of(file)));
        options.apply(
                "--tls-client-ca",
                Kind.SECURITY,
                it -> absolute(it.tlsClientCa()),
                (it, file) -> it.withTlsClientCa(Path.of(file)));
        options.apply(
                "--max-connections",
                Kind.OPTION,
                NetOptions::maxConnections,
                (it, count) -> it.withMaxConnections(parseInt(count, "connections")));
        options.apply(
                "--idle-timeout",
                Kind.OPTION,
                NetOptions::idleTimeout,
                (it, time) -> it.withIdleTimeout(parseSeconds(time)));
        return options.result;
    }

    /** Settings or options to which flags are applied one by one. */
    private final class Overlay<T> {
        private final T defaults;
        private T result;

        Overlay(T base, T defaults) {
            this.result = base;
            this.defaults = defaults;
        }

        void apply(String flag, Kind kind, Function<T, Object> getter, BiFunction<T, String, T> setter) {
            var value = config.value(flag);
            if (value.isEmpty()) {
                return;
            }
            T changed;
            try {
                changed = setter.apply(result, value.get());
            } catch (IllegalArgumentException e) {
                reject(flag, kind, String.valueOf(e.getMessage()));
                return;
            }
            var own = getter.apply(result);
            if (!isEmbedded || (kind != Kind.IDENTITY && own.equals(getter.apply(defaults)))) {
                result = changed;
            } else if (!own.equals(getter.apply(changed))) {
                reject(flag, kind, conflict(value.get(), own));
            }
        }
    }

    private static String conflict(String value, Object own) {
        var text = switch (own) {
            case Optional<?> optional -> optional.map(Object::toString).orElse("none");
            case OptionalInt count -> Integer.toString(count.orElseThrow());
            default -> own.toString();
        };
        return "its value is " + value + ", but the program has chosen " + text
                + ". Remove the flag, or change the program's NetSettings or NetOptions";
    }

    private void reject(String flag, Kind kind, String reason) {
        var message = config.origin(flag) + ": " + reason + advice(flag);
        if (!isEmbedded || kind == Kind.SECURITY) {
            throw new IllegalArgumentException(message);
        }
        warnings.accept("the host ignores " + message);
    }

    private String advice(String flags) {
        return isEmbedded ? "; if it is the service's own flag, add --service-flags=" + flags : "";
    }

    private static Optional<Path> absolute(Optional<Path> path) {
        return path.map(it -> it.toAbsolutePath().normalize());
    }

    private static NetSettings withInsecure(NetSettings settings, String value) {
        boolean isInsecure = parseSwitch(value);
        if (settings.isInsecure() && !isInsecure) {
            throw new IllegalArgumentException(conflict(value, true));
        }
        return isInsecure ? settings.insecure() : settings;
    }

    private void requireSameFile(String flag, Path own) {
        var given = config.value(flag);
        if (given.isPresent() && !absolute(given.map(Path::of)).equals(absolute(Optional.of(own)))) {
            reject(flag, Kind.SECURITY, conflict(given.get(), own));
        }
    }

    private NetSettings withTls(NetSettings settings) {
        if (settings.tls().isPresent()) {
            var own = settings.tls().get();
            requireSameFile("--tls-cert", own.certificate());
            requireSameFile("--tls-key", own.key());
            requireSameFile("--tls-ca", own.authorities());
            return settings;
        }
        var missing = TLS.stream().filter(flag -> !config.isSet(flag)).toList();
        if (missing.equals(TLS)) {
            return settings;
        }
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException("--tls-cert, --tls-key and --tls-ca must be given together: add "
                    + String.join(" and ", missing) + advice(String.join(",", TLS)));
        }
        var files = TLS.stream()
                .map(flag -> Path.of(config.value(flag).orElseThrow()))
                .toList();
        return settings.securedBy(new Tls(files.get(0), files.get(1), files.get(2)));
    }

    private static boolean parseSwitch(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "false" -> false;
            case "true" -> true;
            default -> throw new IllegalArgumentException("the value must be true or false, but was \"" + value + "\"");
        };
    }

    private static Duration parseSeconds(String text) {
        return Duration.ofSeconds(parseInt(text, "seconds"));
    }

    private static int parseInt(String text, String unit) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "the value must be a whole number of " + unit + ", but was \"" + text + "\"", e);
        }
    }
}
