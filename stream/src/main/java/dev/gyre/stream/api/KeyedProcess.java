package dev.gyre.stream.api;

import java.util.List;

/**
 * The methods that {@link ProcessFunction} and {@link CoProcessFunction} have in common: the declaration of state, and
 * the callbacks for timers and for the end of the input.
 *
 * <p>One instance serves all keys and all workers of a process, possibly on several threads at a time, so it must keep
 * its state in the {@link ProcessContext} only. The calls for one key never overlap.
 *
 * @param <K> the type of the keys
 * @param <O> the type of the output records
 */
public interface KeyedProcess<K, O> {
    /** Returns all states that the function uses. This method is called once, when the job is built. */
    List<StateSpec<?>> states();

    /**
     * Handles a timer of the current key, which is then no longer set. A timer fires when the watermark reaches its
     * time, before that watermark is forwarded. The timers of a key fire in order of time. If the input is in time
     * order, a timer fires after the key's records of the same time, and before all later ones.
     *
     * <p>A timer that is set for a time which has passed fires with the next watermark or, if the input is in time order,
     * before any later record.
     *
     * <p>When the input ends, all timers fire, including those that they set in turn. A periodic timer must therefore
     * check {@link ProcessContext#hasInputEnded}; one that never stops fails the job. See also {@link #firesTimersAtEnd}.
     *
     * @param time the time for which the timer was set
     */
    default void onTimer(long time, ProcessContext<K, O> context) {}

    /**
     * Handles the end of the input. This method is called once for each key that has state, after all records and
     * timers, and cannot set timers. What it leaves in the state stays in the final snapshot. A durable job that later reads
     * more input continues with that state. At its next end, it calls this method for the keys that have had a record or a
     * timer since.
     */
    default void onEnd(ProcessContext<K, O> context) {}

    /**
     * Returns whether timers that event time has not reached fire when the input ends, or while all input is idle. The
     * default, true, suits timers that emit results. Return false for timers that only remove state: they then stay in
     * the final snapshot, and fire at their proper time if the job later resumes with more input.
     */
    default boolean firesTimersAtEnd() {
        return true;
    }
}
