package dev.gyre.net;

import dev.gyre.core.host.NodeConfig;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;

/** Converts the settings of a process into {@link NetSettings} and {@link NetOptions}. */
final class NetSettingsParser {
    private static final List<String> TLS = List.of("--tls-cert", "--tls-key", "--tls-ca");

    private final NodeConfig config;

    NetSettingsParser(NodeConfig config) {
        this.config = config;
    }

    /** @throws IllegalArgumentException if a value is missing or wrong; the message says where it came from */
    NetSettings settings() {
        for (var needed : List.of("node", "listen")) {
            if (!config.isSet("--" + needed)) {
                throw new IllegalArgumentException(
                        "--" + needed + " is missing: set it, or GYRE_" + needed.toUpperCase(Locale.ROOT));
            }
        }
        var settings = apply(NetSettings.of("unnamed"), "--node", (unnamed, id) -> NetSettings.of(id));
        settings = apply(settings, "--listen", NetSettings::listeningAt);
        settings = apply(settings, "--peers", NetSettings::withPeers);
        settings = apply(settings, "--cluster", NetSettings::inCluster);
        settings = apply(settings, "--data-dir", (it, folder) -> it.dataIn(Path.of(folder)));
        settings = apply(settings, "--http", NetSettings::httpAt);
        settings = apply(settings, "--insecure", (it, value) -> isTrue(value) ? it.insecure() : it);
        settings = apply(settings, "--stop-timeout", (it, time) -> it.stoppingWithin(seconds(time)));
        return secured(settings).withArguments(config.serviceArguments());
    }

    /** @throws IllegalArgumentException if a value is wrong; the message says where it came from */
    NetOptions options() {
        var options = apply(NetOptions.DEFAULT, "--advertise", NetOptions::withAdvertise);
        options = apply(options, "--probes", NetOptions::withProbes);
        options = apply(options, "--auth-tokens", (it, file) -> it.withAuthTokens(Path.of(file)));
        options = apply(options, "--auth-clients", (it, file) -> it.withAuthClients(Path.of(file)));
        options = apply(options, "--tls-client-ca", (it, file) -> it.withTlsClientCa(Path.of(file)));
        options =
                apply(options, "--max-connections", (it, count) -> it.withMaxConnections(whole(count, "connections")));
        return apply(options, "--idle-timeout", (it, time) -> it.withIdleTimeout(seconds(time)));
    }

    private <T> T apply(T before, String flag, BiFunction<T, String, T> step) {
        try {
            return config.value(flag).map(value -> step.apply(before, value)).orElse(before);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(config.origin(flag) + ": " + e.getMessage(), e);
        }
    }

    private NetSettings secured(NetSettings settings) {
        var missing = TLS.stream().filter(flag -> !config.isSet(flag)).toList();
        if (missing.equals(TLS)) {
            return settings;
        }
        if (!missing.isEmpty()) {
            throw new IllegalArgumentException(
                    "--tls-cert, --tls-key and --tls-ca belong together: add " + String.join(" and ", missing));
        }
        var files = TLS.stream()
                .map(flag -> Path.of(config.value(flag).orElseThrow()))
                .toList();
        return settings.securedBy(new Tls(files.get(0), files.get(1), files.get(2)));
    }

    private static boolean isTrue(String value) {
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "false" -> false;
            case "true" -> true;
            default -> throw new IllegalArgumentException("it is true or false, not \"" + value + "\"");
        };
    }

    private static Duration seconds(String text) {
        return Duration.ofSeconds(whole(text, "seconds"));
    }

    private static int whole(String text, String unit) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("it is a whole number of " + unit + ", not \"" + text + "\"", e);
        }
    }
}
