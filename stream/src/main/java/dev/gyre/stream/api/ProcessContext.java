package dev.gyre.stream.api;

/**
 * The current key of a {@link ProcessFunction} or {@link CoProcessFunction}, with its state, its timers and the output.
 * This object is valid only on the worker's thread, and only during the call to which it was passed. All times are
 * {@linkplain EventTime event times} in nanoseconds.
 *
 * <p>Output keeps the current key. {@link #emit(Object)} gives it the current {@link #time} or, for a timer that was set
 * in the past, the earliest time at which it is not late.
 *
 * @param <K> the type of the keys
 * @param <O> the type of the output records
 */
public interface ProcessContext<K, O> extends Output<O> {
    /** Returns the current key. */
    K key();

    /**
     * Returns the timestamp of the current record, or the time for which the current timer was set. In
     * {@link KeyedProcess#onEnd} it is a time at or after those of all earlier calls for the key. The result is
     * {@link Long#MIN_VALUE} if the stream has no timestamps.
     */
    long time();

    /**
     * Returns the time up to which the input is complete, or {@link Long#MIN_VALUE} before the first watermark and
     * if the stream has no timestamps. A record
     * at or before it is late. At the end of the input it does not become {@link Long#MAX_VALUE}. For a function that
     * receives its input in time order, it is just before the time of a record, and at the time of a timer.
     */
    long watermark();

    /**
     * Returns whether the input has ended and all records of the current key have been processed. A periodic timer must
     * not be set again once this is true.
     */
    boolean hasInputEnded();

    /**
     * Returns a state of the current key.
     *
     * @throws IllegalArgumentException if {@link KeyedProcess#states} does not list {@code spec}
     */
    <S> S state(StateSpec<S> spec);

    /**
     * Sets a timer for the current key, unless it has one for that time already. A key may have any number of timers.
     * {@link KeyedProcess#onTimer} describes when they fire.
     *
     * @throws IllegalStateException if the stream has no timestamps, or in {@link KeyedProcess#onEnd}
     * @throws IllegalArgumentException if a timer is firing, and {@code time} is not later than it
     */
    void setTimer(long time);

    /** Cancels the current key's timer for {@code time}, if there is one. */
    void cancelTimer(long time);
}
