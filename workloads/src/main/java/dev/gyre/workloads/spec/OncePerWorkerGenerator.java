package dev.gyre.workloads.spec;

import java.util.BitSet;
import java.util.Optional;

/** Generates the same operation once for each worker. */
final class OncePerWorkerGenerator<I> implements Generator<I> {
    private final I input;
    private final BitSet done = new BitSet();

    OncePerWorkerGenerator(I input) {
        this.input = input;
    }

    @Override
    public Optional<I> next(int worker) {
        if (done.get(worker)) {
            return Optional.empty();
        }
        done.set(worker);
        return Optional.of(input);
    }
}
