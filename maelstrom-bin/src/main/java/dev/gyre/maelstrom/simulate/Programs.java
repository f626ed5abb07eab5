package dev.gyre.maelstrom.simulate;

import dev.gyre.core.Service;
import dev.gyre.core.search.Program;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** The example nodes that can be simulated: the services listed in the file {@code programs}, by executable name. */
public final class Programs {
    private static final SequencedMap<String, Class<?>> BY_NAME = read();

    private Programs() {}

    private static SequencedMap<String, Class<?>> read() {
        var services = new TreeMap<String, Class<?>>();
        var file = Objects.requireNonNull(Programs.class.getResourceAsStream("/programs"));
        try (var lines = new BufferedReader(new InputStreamReader(file, StandardCharsets.UTF_8))) {
            for (var line : lines.lines().toList()) {
                if (Character.isLetter(line.charAt(0))) {
                    var words = line.split(" ", 2);
                    var type = Class.forName(words[1], false, Programs.class.getClassLoader());
                    if (Service.class.isAssignableFrom(type)) {
                        services.put(words[0], type);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException("the file \"programs\" names a class that cannot be found", e);
        }
        return services;
    }

    /** Returns all names, sorted. */
    public static SequencedSet<String> names() {
        return new TreeSet<>(BY_NAME.keySet());
    }

    /**
     * Returns the program with the given name, if there is one.
     *
     * @param arguments the arguments for each node
     * @throws IllegalArgumentException if the node rejects the arguments
     */
    public static Optional<Program<?, ?>> named(String name, List<String> arguments) {
        return Optional.ofNullable(BY_NAME.get(name)).map(type -> UserService.of(type, arguments));
    }
}
