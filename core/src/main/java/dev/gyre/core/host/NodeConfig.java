package dev.gyre.core.host;

import dev.gyre.core.config.Configuration;
import dev.gyre.core.config.Given;
import dev.gyre.core.config.Help;
import dev.gyre.core.config.OwnFlags;
import dev.gyre.core.config.Setting;
import dev.gyre.core.config.Variables;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a node that runs as a process. Each comes from a flag, else from a {@code GYRE_*} variable,
 * else from the file that {@code --config} names. {@link Node#run} reads them itself; a program reads them first in
 * order to add defaults of its own:
 *
 * <pre>{@code
 * var arguments = new ArrayList<>(List.of(args));
 * if (!NodeConfig.orExit(args).isSet("--data-dir")) {
 *     arguments.add("--data-dir=counter-data");
 * }
 * Node.run(Msg.class, Counter::new, arguments.toArray(String[]::new));
 * }</pre>
 *
 * <p>A program declares its own flags with {@link Flags}, or takes them after {@code --}. {@code Node.run} refuses any other
 * argument.
 */
public final class NodeConfig {
    private final Configuration configuration;

    private NodeConfig(List<String> words, Variables variables) {
        configuration = new Configuration(Configuration.Kind.NODE, words, variables, OwnFlags.declared());
    }

    /**
     * Reads the settings from {@code arguments}, this process's environment and the configuration file.
     *
     * @throws IllegalArgumentException if a flag lacks its value or is repeated, or the file is unreadable or wrong
     */
    public static NodeConfig read(String... arguments) {
        return new NodeConfig(List.of(arguments), Variables.ofProcess());
    }

    /** Reads the settings as {@link #read(String...)} does, with the given environment. */
    public static NodeConfig read(List<String> arguments, Map<String, String> environment) {
        return new NodeConfig(arguments, new Variables(environment));
    }

    /** Reads the settings. If they are wrong, prints the reason to standard error and exits with code 2. */
    public static NodeConfig orExit(String... arguments) {
        try {
            return read(arguments);
        } catch (IllegalArgumentException e) {
            throw Help.exit(e);
        }
    }

    /** Returns the help text that lists the host's flags. */
    public static String help() {
        return Help.ofNode(NodeConfig::applies);
    }

    static boolean applies(Setting setting) {
        return setting.reader() != Setting.Reader.LOCAL_JOB;
    }

    /** Returns whether {@code --listen} is set, so that the node runs on the network. */
    public boolean isNetwork() {
        return configuration.isNetwork();
    }

    /** Returns whether the arguments ask for help. No settings are read in that case. */
    public boolean isHelp() {
        return configuration.isHelp();
    }

    /**
     * Returns whether a setting is given by a flag, a variable or the file.
     *
     * @param flag the name of a host flag, such as {@code --data-dir}
     * @throws IllegalArgumentException if the host has no such flag
     */
    public boolean isSet(String flag) {
        return value(flag).isPresent();
    }

    /** Returns the value of a {@linkplain #isSet setting}. A switch has the value {@code true} or {@code false}. */
    public Optional<String> value(String flag) {
        return setting(flag).map(Given::value);
    }

    /** Returns where a {@linkplain #isSet setting} comes from, for messages: its flag, variable, or file and line. */
    public String origin(String flag) {
        return setting(flag).map(Given::origin).orElse(flag);
    }

    /** Returns the arguments that the service finds in {@link dev.gyre.core.NodeContext#arguments}. */
    public List<String> serviceArguments() {
        return configuration.serviceArguments();
    }

    private Optional<Given> setting(String flag) {
        return configuration.get(
                Setting.ofFlag(flag).orElseThrow(() -> new IllegalArgumentException("the host has no flag " + flag)));
    }

    Configuration configuration() {
        return configuration;
    }
}
