package dev.gyre.replica;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

/**
 * An event that a machine has {@linkplain Context#publish published}.
 *
 * @param index the {@linkplain Context#index index} of the command that published the event. Several events can have the same index.
 * @param topic the topic under which it was published
 * @param event the event
 * @param <R> the type of the event
 */
public record Published<R>(
        long index,
        String topic,
        @JsonSetter(nulls = Nulls.SET) R event) {}
