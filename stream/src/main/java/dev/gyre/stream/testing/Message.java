package dev.gyre.stream.testing;

import dev.gyre.core.Internal;
import dev.gyre.stream.exchange.Item;

/**
 * An element of a stream, as the test kits send and receive it: a record, or a control item such as a watermark.
 * Messages are compared by value, so tests can build the expected ones with the factory methods.
 */
public sealed interface Message {
    /**
     * A record with its key and event time.
     *
     * @param key the key; a placeholder in a stream without keys
     * @param value the record itself
     * @param time the event time in nanoseconds, or {@link Long#MIN_VALUE} if the record has none
     */
    record Data(Object key, Object value, long time) implements Message {}

    /**
     * A control item, such as a watermark, a barrier or the end of the input.
     *
     * @param item the item as it travels between workers
     * @hidden
     */
    @Internal
    record Control(Item.Control item) implements Message {}

    /** Returns a record that has no event time. */
    static Message data(Object key, Object value) {
        return new Data(key, value, Long.MIN_VALUE);
    }

    /** Returns a record with an event time, given in nanoseconds. */
    static Message data(Object key, Object value, long time) {
        return new Data(key, value, time);
    }

    /**
     * Returns a watermark, which this method's name calls an epoch. Any later record with a time at or before
     * {@code time}, in nanoseconds, is late.
     */
    static Message epoch(long time) {
        return new Control(new Item.Epoch(time));
    }

    /**
     * Returns the barrier of a snapshot. Records that precede it belong to the snapshot, and those that follow it do
     * not.
     */
    static Message barrier(long snapshot) {
        return new Control(new Item.Barrier(1, snapshot));
    }

    /** Returns the item with which a sender stops when the job is suspended. */
    static Message suspend() {
        return new Control(new Item.Suspend(1));
    }

    /**
     * Returns the item that marks a sender as idle. Its watermark is not waited for until it sends a record or a
     * watermark again.
     */
    static Message idle() {
        return new Control(new Item.Idle());
    }

    /** Returns the item that ends a sender's input. */
    static Message end() {
        return new Control(new Item.End());
    }
}
