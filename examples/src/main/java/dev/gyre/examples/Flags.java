package dev.gyre.examples;

import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;

/**
 * A compatibility wrapper for {@link dev.gyre.core.host.Flags}.
 *
 * @deprecated Use {@link dev.gyre.core.host.Flags dev.gyre.core.host.Flags}.
 */
@Deprecated(since = "0.3.0")
public final class Flags {
    private final dev.gyre.core.host.Flags flags;

    private Flags(dev.gyre.core.host.Flags flags) {
        this.flags = flags;
    }

    /** Delegates to {@link dev.gyre.core.host.Flags#orExit}. */
    public static <T> T orExit(String[] args, Function<Flags, T> reader) {
        return dev.gyre.core.host.Flags.orExit(args, flags -> reader.apply(new Flags(flags)));
    }

    /** Delegates to {@link dev.gyre.core.host.Flags#none}. */
    public static String[] none(String... args) {
        return dev.gyre.core.host.Flags.none(args);
    }

    /** Delegates to {@link dev.gyre.core.host.Flags#read}. */
    public static <T> T read(Function<Flags, T> reader, String... args) {
        return dev.gyre.core.host.Flags.read(flags -> reader.apply(new Flags(flags)), args);
    }

    /** Delegates to {@link dev.gyre.core.host.Flags#isGiven}. */
    public boolean isGiven(String name) {
        return flags.isGiven(name);
    }

    /** Delegates to {@link dev.gyre.core.host.Flags#integer}. */
    public int integer(String name, int absent, int min, int max) {
        return flags.integer(name, absent, min, max);
    }

    /** Delegates to {@link dev.gyre.core.host.Flags#oneOf}. */
    public <T> T oneOf(String name, String absent, Map<String, T> choices) {
        return flags.oneOf(name, absent, choices);
    }

    /** Delegates to {@link dev.gyre.core.host.Flags#path}. */
    public Path path(String name) {
        return flags.path(name);
    }
}
