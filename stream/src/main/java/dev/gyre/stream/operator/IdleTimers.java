package dev.gyre.stream.operator;

/** An operator whose timers can fire by the clock while all input is idle, without the watermark advancing. */
public interface IdleTimers {
    /**
     * Fires the timers that would be due if event time had continued during the silence.
     *
     * @param silenceNanos how long all input has been idle
     * @return the length of silence at which the next timer may be due, or {@link Long#MAX_VALUE} if there is none
     */
    long fireAfter(long silenceNanos);
}
