package dev.gyre.replica;

/**
 * An event that a machine has {@linkplain Context#publish published}.
 *
 * @param index the index of the log entry that caused the event. Several events can have the same index.
 * @param topic the topic under which it was published
 * @param event the event
 * @param <R> the type of the event
 */
public record Published<R>(long index, String topic, R event) {}
