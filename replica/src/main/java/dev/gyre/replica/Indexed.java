package dev.gyre.replica;

import org.jspecify.annotations.Nullable;

/**
 * The result of a read, with the point in the machine's history at which it was made. A
 * {@linkplain ReplicaClient#watch watch} after that index receives exactly the events of the later commands.
 *
 * @param index the {@linkplain Context#index index} of the last command that the result includes
 * @param value the result
 * @param <T> the type of the result
 * @since 0.3.0
 */
public record Indexed<T extends @Nullable Object>(long index, T value) {}
