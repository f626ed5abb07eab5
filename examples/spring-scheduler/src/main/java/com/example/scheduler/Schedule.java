package com.example.scheduler;

import dev.gyre.replica.Context;
import dev.gyre.replica.Machine;
import java.time.Duration;
import java.time.Instant;

/**
 * The replicated record of the last run. A leader claims each run here before it starts it, so that a new leader whose
 * clock is behind does not repeat a run, and a deposed leader starts none after its successor's first.
 */
final class Schedule implements Machine<Schedule.Claim, Boolean> {
    /** Asks for the run that is due at a time. The reply says whether the sender may start it. */
    record Claim(Instant due, long fencingToken) {}

    private Claim last = new Claim(Instant.EPOCH, 0);

    /** Returns the first multiple of the period after {@code now}, so that all instances agree on the times of runs. */
    static Instant nextDue(Instant now, Duration period) {
        return Instant.ofEpochMilli((now.toEpochMilli() / period.toMillis() + 1) * period.toMillis());
    }

    @Override
    public Boolean apply(Claim claim, Context<Claim, Boolean> context) {
        if (!claim.due().isAfter(last.due()) || claim.fencingToken() < last.fencingToken()) {
            return false;
        }
        last = claim;
        return true;
    }
}
