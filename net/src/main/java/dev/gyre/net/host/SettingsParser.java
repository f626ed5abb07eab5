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
import java.util.function.BiFunction;

/** Converts the settings of a process into {@link NetSettings} and {@link NetOptions}. */
public final class SettingsParser {
    private static final List<String> TLS = List.of("--tls-cert", "--tls-key", "--tls-ca");

    private final NodeConfig config;

    public SettingsParser(NodeConfig config) {
        this.config = config;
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
        var settings = apply(NetSettings.of("unnamed"), "--node", (unnamed, id) -> NetSettings.of(id));
        settings = apply(settings, "--listen", NetSettings::listeningAt);
        settings = apply(settings, "--peers", NetSettings::withPeers);
        settings = apply(settings, "--cluster", NetSettings::inCluster);
        settings = apply(settings, "--data-dir", (it, folder) -> it.dataIn(Path.of(folder)));
        settings = apply(settings, "--http", NetSettings::httpAt);
        settings = apply(settings, "--insecure", (it, value) -> parseSwitch(value) ? it.insecure() : it);
        settings = apply(settings, "--stop-timeout", (it, time) -> it.stoppingWithin(parseSeconds(time)));
        return withTls(settings).withArguments(config.serviceArguments());
    }

    /**
     * Returns the optional addresses, the client authentication and the limits.
     *
     * @throws IllegalArgumentException if a value is wrong; the message says where it came from
     */
    public NetOptions options() {
        var options = apply(NetOptions.DEFAULT, "--advertise", NetOptions::withAdvertise);
        options = apply(
                options, "--stall-timeout", (it, time) -> it.withStallTimeout(Flags.parseDuration("the value", time)));
        options = apply(options, "--probes", NetOptions::withProbes);
        options = apply(options, "--auth-tokens", (it, file) -> it.withAuthTokens(Path.of(file)));
        options = apply(options, "--auth-clients", (it, file) -> it.withAuthClients(Path.of(file)));
        options = apply(options, "--tls-client-ca", (it, file) -> it.withTlsClientCa(Path.of(file)));
        options = apply(
                options, "--max-connections", (it, count) -> it.withMaxConnections(parseInt(count, "connections")));
        return apply(options, "--idle-timeout", (it, time) -> it.withIdleTimeout(parseSeconds(time)));
    }

    private <T> T apply(T before, String flag, BiFunction<T, String, T> step) {
        try {
            return config.value(flag).map(value -> step.apply(before, value)).orElse(before);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(config.origin(flag) + ": " + e.getMessage(), e);
        }
    }

    private NetSettings withTls(NetSettings settings) {
        var missing = TLS.stream().filter(flag -> !config.isSet(flag)).toList();
        if (missing.equals(TLS)) {
            return settings;
        }
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(
                    "--tls-cert, --tls-key and --tls-ca must be given together: add " + String.join(" and ", missing));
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
