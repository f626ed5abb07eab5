package dev.gyre.testsupport.search;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The command line of a search.
 *
 * @param length the time during which seeds are started; zero only lists the sweeps
 * @param names patterns for {@link SweepMethod#matches}
 */
record SearchOptions(Duration length, List<String> names, Duration seedLimit, int workers) {
    /** The slowest seeds take some seconds in a new JVM. A hang occupies a worker for this long. */
    private static final Duration SEED_LIMIT = Duration.ofMinutes(1);

    /**
     * Parses a command line.
     *
     * @throws IllegalArgumentException with a message for the user
     */
    static SearchOptions parse(List<String> arguments) {
        var seedLimit = SEED_LIMIT;
        int workers = Runtime.getRuntime().availableProcessors();
        boolean isListing = false;
        var operands = new ArrayDeque<String>();
        var rest = new ArrayDeque<>(arguments);
        while (!rest.isEmpty()) {
            var argument = rest.remove();
            switch (argument) {
                case "--list" -> isListing = true;
                case "--seed-limit" -> seedLimit = Duration.ofSeconds(positive(argument, rest.poll()));
                case "--workers" -> workers = positive(argument, rest.poll());
                default -> {
                    if (argument.startsWith("--")) {
                        throw new IllegalArgumentException("there is no option " + argument + "; see --help");
                    }
                    operands.add(argument);
                }
            }
        }
        var length = isListing ? Duration.ZERO : Duration.ofMinutes(positive("MINUTES", operands.poll()));
        var names = new ArrayList<String>();
        operands.forEach(operand -> names.addAll(List.of(operand.split(",", -1))));
        return new SearchOptions(length, names.isEmpty() ? List.of("*") : List.copyOf(names), seedLimit, workers);
    }

    /**
     * Returns the sweeps that have one of the names.
     *
     * @throws IllegalArgumentException if a name matches no sweep
     */
    List<SweepMethod> select(List<SweepMethod> sweeps) {
        for (var name : names) {
            if (sweeps.stream().noneMatch(sweep -> sweep.matches(name))) {
                throw new IllegalArgumentException("no sweep matches \"" + name + "\"; --list shows their names");
            }
        }
        return sweeps.stream()
                .filter(sweep -> names.stream().anyMatch(sweep::matches))
                .toList();
    }

    private static int positive(String name, @Nullable String value) {
        if (value == null || !value.matches("[1-9]\\d{0,5}")) {
            throw new IllegalArgumentException(name + " must be a whole number from 1 to 999999, but is "
                    + (value == null ? "missing" : "\"" + value + "\""));
        }
        return Integer.parseInt(value);
    }
}
