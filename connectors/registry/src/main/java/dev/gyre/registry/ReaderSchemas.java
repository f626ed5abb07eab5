package dev.gyre.registry;

import dev.gyre.formats.mapping.SchemaMismatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The schemas against which a program may have been written, for the components that a writer's schema does not have under their
 * names. That is the one that the program gives. Without one, these are the versions of the subject, which are fetched on demand.
 *
 * @param <S> the form of a schema
 */
final class ReaderSchemas<S> {
    private final Optional<S> given;
    private final Supplier<List<S>> versions;
    private @Nullable List<S> fetched;

    ReaderSchemas(Optional<S> given, Supplier<List<S>> versions) {
        this.given = given;
        this.versions = versions;
    }

    static <S> ReaderSchemas<S> none() {
        return new ReaderSchemas<>(Optional.empty(), List::of);
    }

    Optional<S> given() {
        return given;
    }

    /** Returns the given schema, or else the versions. It may throw as a {@link RegistryClient} does. */
    List<S> all() {
        if (fetched == null) {
            fetched = given.map(List::of).orElseGet(versions);
        }
        return fetched;
    }

    /** Returns the parsed schemas. A version that is not valid is left out, since no program has been written against it. */
    <T> ReaderSchemas<T> parsed(Function<S, T> parser) {
        return new ReaderSchemas<>(given.map(parser), () -> {
            var valid = new ArrayList<T>();
            for (var version : all()) {
                try {
                    valid.add(parser.apply(version));
                } catch (SchemaMismatch invalid) {
                    // a record that was written with it reports that
                }
            }
            return valid;
        });
    }
}
