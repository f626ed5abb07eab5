package com.example.inspected;

import dev.gyre.core.NodeContext;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;

/** The ways in which an application continues a chain of promises. Their lambdas all capture the same types. */
public enum Link {
    MAP,
    GUARDED,
    IGNORE,
    RETHROW,
    RETURN,
    RECOVER;

    /** Returns whether the function uses its outcome. */
    public boolean reads() {
        return this == RETHROW || this == RETURN || this == RECOVER;
    }

    /** Appends this link, whose function runs {@code effect}. */
    @SuppressWarnings("unchecked") // the tests never use the values
    public Promise<Integer> append(Promise<?> earlier, NodeContext<?, ?> node, Runnable effect) {
        var chain = (Promise<Integer>) earlier;
        return switch (this) {
            case MAP -> earlier.map(value -> zero(effect));
            case GUARDED -> node.guarded(chain);
            case IGNORE -> chain.then(outcome -> succeed(effect));
            case RETHROW ->
                chain.then(outcome -> {
                    effect.run();
                    return Promise.of(new Outcome.Ok<>(outcome.orThrow()));
                });
            case RETURN -> chain.then(outcome -> pass(effect, outcome));
            case RECOVER ->
                chain.then(outcome -> outcome instanceof Outcome.Ok ? pass(effect, outcome) : succeed(effect));
        };
    }

    private static int zero(Runnable effect) {
        effect.run();
        return 0;
    }

    private static Promise<Integer> succeed(Runnable effect) {
        return pass(effect, new Outcome.Ok<>(0));
    }

    private static Promise<Integer> pass(Runnable effect, Outcome<Integer> outcome) {
        effect.run();
        return Promise.of(outcome);
    }
}
