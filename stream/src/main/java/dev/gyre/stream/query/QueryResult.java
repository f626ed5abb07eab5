package dev.gyre.stream.query;

import java.util.Optional;

/**
 * The answer to a {@link Query}.
 *
 * @param snapshot the id of the committed snapshot from which the answer was read. Answers with the same id describe the
 *     job at the same point of its input
 * @param value the state, which belongs to the caller; empty if the key has none, or has an empty map or list
 * @param <T> the type of the state
 */
public record QueryResult<T>(long snapshot, Optional<T> value) {}
