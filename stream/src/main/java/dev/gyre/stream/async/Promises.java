package dev.gyre.stream.async;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Static methods that chain promises, and pass on the first failure. */
public final class Promises {
    private Promises() {}

    /** Returns a promise of all values. It is completed when all promises are, even if one has failed. */
    public static <T> Promise<List<T>> all(List<Promise<T>> promises) {
        return Promise.all(promises)
                .then(all -> Promise.of(Outcome.attempt(
                        () -> all.orThrow().stream().map(Outcome::orThrow).toList())));
    }

    /** Returns a promise that has succeeded. */
    public static <T> Promise<T> ok(T value) {
        return Promise.of(new Outcome.Ok<>(value));
    }

    /** Runs one step after the other while a condition holds. Steps that complete at once do not deepen the stack. */
    public static Promise<Boolean> repeat(BooleanSupplier condition, Supplier<Promise<?>> step) {
        var result = new Promise<Boolean>();
        repeat(condition, step, result);
        return result;
    }

    private static void repeat(BooleanSupplier condition, Supplier<Promise<?>> step, Promise<Boolean> result) {
        while (condition.getAsBoolean()) {
            var current = step.get();
            if (!(current.isDone() && current.outcome() instanceof Outcome.Ok)) {
                current.map(value -> {
                            repeat(condition, step, result);
                            return true;
                        })
                        .whenDone(outcome -> {
                            if (!(outcome instanceof Outcome.Ok) && !result.isDone()) {
                                result.complete(outcome);
                            }
                        });
                return;
            }
        }
        result.complete(new Outcome.Ok<>(true));
    }
}
