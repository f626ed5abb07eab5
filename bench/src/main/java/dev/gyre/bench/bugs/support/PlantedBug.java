package dev.gyre.bench.bugs.support;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The bug that a node's argument has switched on, if any.
 *
 * @param <B> the bugs of the service
 */
public final class PlantedBug<B extends Enum<B>> {
    /**
     * A bug in a second enum of a service, which belongs to another set than the first.
     *
     * @param <B> the first enum
     */
    public interface Extra<B extends Enum<B>> {}

    private final @Nullable Enum<?> planted;

    private PlantedBug(@Nullable Enum<?> planted) {
        this.planted = planted;
    }

    /**
     * Parses the arguments of a node: none for the correct service, or the {@linkplain #nameOf name} of one bug.
     *
     * @throws IllegalArgumentException if there are any other arguments
     */
    public static <B extends Enum<B>> PlantedBug<B> parse(Class<B> bugs, List<String> arguments) {
        if (arguments.isEmpty()) {
            return new PlantedBug<>(null);
        }
        for (var bug : bugs.getEnumConstants()) {
            if (arguments.equals(List.of(nameOf(bug)))) {
                return new PlantedBug<>(bug);
            }
        }
        throw new IllegalArgumentException(
                "the arguments " + arguments + " do not name a bug; pass none, or one of " + namesOf(bugs));
    }

    /** Parses the arguments of a node, which may also name one of the service's extra bugs. */
    public static <B extends Enum<B>, E extends Enum<E> & Extra<B>> PlantedBug<B> parse(
            Class<B> bugs, Class<E> extraBugs, List<String> arguments) {
        for (var bug : extraBugs.getEnumConstants()) {
            if (arguments.equals(List.of(nameOf(bug)))) {
                return new PlantedBug<>(bug);
            }
        }
        return parse(bugs, arguments);
    }

    /** Returns the names of all bugs of a service, in the order of their declaration. */
    public static List<String> namesOf(Class<? extends Enum<?>> bugs) {
        return Arrays.stream(bugs.getEnumConstants()).map(PlantedBug::nameOf).toList();
    }

    /** Returns the common prefix of the names of a service's bugs, such as {@code raft} for {@code RaftBug}. */
    public static String prefixOf(Class<?> bugs) {
        return bugs.getSimpleName().replaceFirst("(Extra)?Bug$", "").toLowerCase(Locale.ROOT);
    }

    /** Returns the name of a bug, such as {@code raft-local-read} for {@code RaftBug.LOCAL_READ}. */
    public static String nameOf(Enum<?> bug) {
        return prefixOf(bug.getDeclaringClass()) + "-"
                + bug.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns whether the node has this bug. */
    public boolean is(B bug) {
        return bug.equals(planted);
    }

    /** Returns whether the node has this extra bug. */
    public boolean is(Extra<B> bug) {
        return bug.equals(planted);
    }
}
