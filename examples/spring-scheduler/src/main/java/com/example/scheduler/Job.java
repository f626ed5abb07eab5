package com.example.scheduler;

import java.time.Instant;

/** The work that the leader does once per period. */
@FunctionalInterface
public interface Job {
    /**
     * Does the work. The thread is interrupted when this instance learns that it no longer leads. If this method throws
     * an exception, it is logged, and the run is not repeated.
     *
     * @param due the time for which this run was scheduled, which no other run shares
     * @param fencingToken a number that is higher for each new leader. Send it with every write, and have the receiver
     *     refuse a token below the highest that it has seen: a paused leader may wake up after its successor has begun.
     */
    void run(Instant due, long fencingToken) throws Exception;
}
