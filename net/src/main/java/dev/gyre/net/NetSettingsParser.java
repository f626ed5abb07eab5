package dev.gyre.net;

import dev.gyre.core.host.NetworkHost;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.SequencedMap;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The settings of a node that is started as a process: flags, then variables of the environment, then a file of properties, each with all that those before it
 * leave open. {@code --data-dir} is {@code GYRE_DATA_DIR} there, and {@code data-dir} in the file.
 */
final class NetSettingsParser {
    /**
     * A flag.
     *
     * @param value what it takes, for people
     * @param purpose what it is for
     * @param step what it changes
     */
    private record Flag(String value, String purpose, BiFunction<NetSettings, String, NetSettings> step) {}

    private static final List<String> TLS = List.of("tls-cert", "tls-key", "tls-ca");

    /** In the order of the help. */
    private static final SequencedMap<String, Flag> FLAGS = new LinkedHashMap<>();

    private static final Map<String, BiFunction<NetOptions, String, NetOptions>> OPTIONS = new LinkedHashMap<>();

    static {
        add("node", "ID", "the node's own id, for ever (needed)", (settings, id) -> settings);
        add("listen", "HOST:PORT", "where peers and clients come in (needed)", NetSettings::listeningAt);
        add("peers", "ID=HOST:PORT,…", "the other nodes; names are looked up at each connect", NetSettings::withPeers);
        add("cluster", "NAME", "nodes of different clusters refuse each other", NetSettings::inCluster);
        add(
                "data-dir",
                "FOLDER",
                "the node's files; without it they end with the process",
                (settings, path) -> settings.dataIn(Path.of(path)));
        add("http", "HOST:PORT", "requests, health, status and metrics over HTTP", NetSettings::httpAt);
        add("tls-cert", "FILE", "this node's certificate, which names its id; PEM", (settings, file) -> settings);
        add("tls-key", "FILE", "its private key; PEM", (settings, file) -> settings);
        add("tls-ca", "FILE", "the authorities whose certificates are accepted; PEM", (settings, file) -> settings);
        add("insecure", "", "listen beyond this machine without encryption", NetSettingsParser::insecure);
        add(
                "stop-timeout",
                "SECONDS",
                "how long the node may take to end in good order",
                (settings, time) -> settings.stoppingWithin(seconds(time)));
        option("advertise", "HOST:PORT", "where other nodes reach this one", NetOptions::withAdvertise);
        option("probes", "HOST:PORT", "a port for health probes and metrics only", NetOptions::withProbes);
        option("auth-tokens", "FILE", "bearer tokens with their names and roles", (o, file) -> o.withAuthTokens(Path.of(file)));
        option("auth-clients", "FILE", "the roles of client certificates", (o, file) -> o.withAuthClients(Path.of(file)));
        option("tls-client-ca", "FILE", "the authorities of client certificates", (o, file) -> o.withTlsClientCa(Path.of(file)));
        option("max-connections", "N", "the limit on client connections", (o, count) -> o.withMaxConnections(Integer.parseInt(count)));
        option("idle-timeout", "SECONDS", "closes idle client connections", (o, time) -> o.withIdleTimeout(seconds(time)));
        add("config", "FILE", "properties with the same names, without --", (settings, file) -> settings);
    }

    private static void add(
            String name, String value, String purpose, BiFunction<NetSettings, String, NetSettings> step) {
        FLAGS.put(name, new Flag(value, purpose, step));
    }

    private static void option(
            String name, String value, String purpose, BiFunction<NetOptions, String, NetOptions> step) {
        add(name, value, purpose, (settings, text) -> settings);
        OPTIONS.put(name, step);
    }

    /** The settings, whose arguments are those of the service alone. */
    static NetSettings read(List<String> arguments, Function<String, Optional<String>> environment) {
        return settings(given(arguments, environment))
                .withArguments(List.of(NetworkHost.withoutFlags(arguments.toArray(String[]::new))));
    }

    /** Returns the optional settings. */
    static NetOptions options(List<String> arguments, Function<String, Optional<String>> environment) {
        var options = NetOptions.DEFAULT;
        for (var given : given(arguments, environment).entrySet()) {
            var step = OPTIONS.get(given.getKey());
            if (step != null) {
                var before = options;
                options = named(given.getKey(), () -> step.apply(before, given.getValue()));
            }
        }
        return options;
    }

    private static Map<String, String> given(List<String> arguments, Function<String, Optional<String>> environment) {
        Map<String, String> given = new LinkedHashMap<>();
        for (int i = 0; i < arguments.size(); i++) {
            var name = arguments.get(i).startsWith("--") ? arguments.get(i).substring(2) : "";
            if (!FLAGS.containsKey(name)) {
                continue; // the service's
            }
            if (name.equals("insecure")) {
                given.put(name, "true");
            } else if (++i == arguments.size()) {
                throw new IllegalArgumentException("--" + name + " needs a value after it");
            } else if (given.put(name, arguments.get(i)) != null) {
                throw new IllegalArgumentException("--" + name + " is there twice; leave one out");
            }
        }
        FLAGS.keySet()
                .forEach(name -> environment.apply(variable(name)).ifPresent(value -> given.putIfAbsent(name, value)));
        if (given.containsKey("config")) {
            properties(Path.of(given.get("config"))).forEach((name, value) -> given.putIfAbsent(name, value));
        }
        return given;
    }

    /** The variable of the environment that stands for a flag. */
    static String variable(String flag) {
        return "GYRE_" + flag.replace('-', '_').toUpperCase(Locale.ROOT);
    }

    private static Map<String, String> properties(Path file) {
        var properties = new Properties();
        try (var in = Files.newBufferedReader(file)) {
            properties.load(in);
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException("--config " + file + " cannot be read: " + e, e);
        }
        Map<String, String> all = new LinkedHashMap<>();
        for (var name : properties.stringPropertyNames()) {
            if (!FLAGS.containsKey(name)) {
                throw new IllegalArgumentException(
                        file + " has \"" + name + "\", which is none of " + String.join(", ", FLAGS.keySet()));
            }
            all.put(name, properties.getProperty(name));
        }
        return all;
    }

    private static NetSettings settings(Map<String, String> given) {
        for (var needed : List.of("node", "listen")) {
            if (!given.containsKey(needed)) {
                throw new IllegalArgumentException("--" + needed + " is missing: set it, or " + variable(needed));
            }
        }
        var settings = named("node", () -> NetSettings.of(given.getOrDefault("node", "")));
        for (var flag : FLAGS.entrySet()) {
            var value = given.get(flag.getKey());
            if (value != null) {
                var before = settings;
                settings = named(flag.getKey(), () -> flag.getValue().step().apply(before, value));
            }
        }
        return secured(settings, given);
    }

    private static NetSettings secured(NetSettings settings, Map<String, String> given) {
        var files = TLS.stream()
                .map(given::get)
                .filter(Objects::nonNull)
                .map(Path::of)
                .toList();
        if (files.isEmpty()) {
            return settings;
        }
        if (files.size() < TLS.size()) {
            throw new IllegalArgumentException("--tls-cert, --tls-key and --tls-ca belong together: one is missing");
        }
        return settings.securedBy(new Tls(files.get(0), files.get(1), files.get(2)));
    }

    private static NetSettings insecure(NetSettings settings, String value) {
        return switch (value) {
            case "false" -> settings;
            case "true" -> settings.insecure();
            default -> throw new IllegalArgumentException("it is true or false, not \"" + value + "\"");
        };
    }

    private static Duration seconds(String text) {
        try {
            return Duration.ofSeconds(Long.parseLong(text));
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("it is a whole number of seconds, not \"" + text + "\"", e);
        }
    }

    /** What is made of a value; an error says whose value is wrong. */
    private static <T> T named(String name, Supplier<T> next) {
        try {
            return next.get();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--" + name + ": " + e.getMessage(), e);
        }
    }

    /** All flags, as they are written. */
    static List<String> names() {
        return FLAGS.keySet().stream().map(name -> "--" + name).toList();
    }

    /** A line for each flag. */
    static String help() {
        var help = new StringBuilder("A node on the network takes these flags, or variables such as "
                + variable("data-dir") + ", or properties in a file:\n");
        FLAGS.forEach((name, flag) ->
                help.append("  %-30s %s%n".formatted("--" + name + " " + flag.value(), flag.purpose())));
        return help.toString();
    }

    private NetSettingsParser() {}
}
