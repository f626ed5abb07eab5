package dev.gyre.core.config;

import java.util.AbstractList;
import java.util.List;

/**
 * The unmodifiable arguments of settings that come from {@code NetSettings.fromCommandLine}. They carry
 * the rest of the configuration to the start of the node, because that record cannot gain a component.
 */
public final class CommandLine extends AbstractList<String> {
    private final Configuration configuration;
    private final List<String> words;

    public CommandLine(Configuration configuration) {
        this.configuration = configuration;
        this.words = configuration.serviceArguments();
    }

    /** Returns the configuration of a node that an application starts with these arguments. */
    public static Configuration configuration(List<String> arguments) {
        return arguments instanceof CommandLine line
                ? line.configuration
                : Configuration.of(Configuration.Kind.EMBEDDED, arguments);
    }

    @Override
    public String get(int index) {
        return words.get(index);
    }

    @Override
    public int size() {
        return words.size();
    }
}
