package dev.gyre.raft.storage;

import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.Storage;
import java.util.List;
import java.util.function.Supplier;

/** Combines the promises of several fsyncs. */
final class Syncs {
    private Syncs() {}

    /** Starts {@code next} when {@code first} has succeeded, and otherwise passes on the failure. */
    static Promise<Storage.Synced> then(Promise<Storage.Synced> first, Supplier<Promise<Storage.Synced>> next) {
        return first.then(outcome -> outcome instanceof Outcome.Ok ? next.get() : Promise.of(outcome));
    }

    /** Returns a promise that completes when all fsyncs have, with the first failure if there is one. */
    static Promise<Storage.Synced> all(List<Promise<Storage.Synced>> syncs) {
        return Promise.all(syncs).then(outcomes -> {
            Outcome<Storage.Synced> worst = new Outcome.Ok<>(new Storage.Synced());
            for (var outcome : outcomes.orThrow()) {
                worst = worst instanceof Outcome.Ok ? outcome : worst;
            }
            return Promise.of(worst);
        });
    }
}
