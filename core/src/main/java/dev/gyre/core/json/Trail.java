package dev.gyre.core.json;

import dev.gyre.core.codec.DeepStack;
import dev.gyre.core.log.LogText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The path from the root of a state to the value that a walk is visiting. It also bounds the depth of the walk. */
final class Trail {
    private static final int SHOWN_CHARS = 60;
    private static final int SHOWN_STEPS = 24;

    /** A step into a field. Any other step is an index or a key. */
    private record Field(String name) {}

    /** Thrown when a walk passes its limit. */
    static final class TooDeep extends IllegalArgumentException {
        private static final long serialVersionUID = 1L;

        TooDeep(String message) {
            super(message);
        }
    }

    private final List<@Nullable Object> steps = new ArrayList<>();
    private final int maxDepth;

    private Trail(int maxDepth) {
        this.maxDepth = maxDepth;
    }

    /**
     * Runs a recursive walk, and starts it again on a larger stack if it goes deep.
     *
     * @throws TooDeep if the value is nested more deeply than JSON may be
     */
    static <T> T walk(Function<Trail, T> walk) {
        try {
            return walk.apply(new Trail(DeepStack.SHALLOW_LEVELS));
        } catch (TooDeep e) {
            try {
                return DeepStack.call(() -> walk.apply(new Trail(DeepStack.MAX_LEVELS)));
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
    }

    void enterField(String name) {
        enter(new Field(name));
    }

    void enter(@Nullable Object indexOrKey) {
        if (steps.size() >= maxDepth) {
            throw new TooDeep(this + " is nested more than " + maxDepth + " levels deep");
        }
        steps.add(indexOrKey);
    }

    void leave() {
        steps.removeLast();
    }

    /** Returns a short form of a user's text that is safe to log. */
    static String abridge(String text) {
        return LogText.abridge(text, SHOWN_CHARS);
    }

    /** Returns the path as in Java, such as {@code state.queues["mail"][3].priority}. */
    @Override
    public String toString() {
        var path = new StringBuilder("state");
        for (var step : steps.subList(0, Math.min(steps.size(), SHOWN_STEPS))) {
            path.append(
                    switch (step) {
                        case Field(var name) -> "." + name;
                        case String key -> "[\"" + abridge(key) + "\"]";
                        case null, default -> "[" + abridge(String.valueOf(step)) + "]";
                    });
        }
        return steps.size() > SHOWN_STEPS ? path + "..." : path.toString();
    }
}
