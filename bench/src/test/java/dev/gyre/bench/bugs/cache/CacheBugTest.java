package dev.gyre.bench.bugs.cache;

import dev.gyre.bench.bugs.support.Schedule;
import org.junit.jupiter.api.Test;

/** A schedule for each bug. The store executes updates from 900 ms on, and gateways renew every 220 ms. */
class CacheBugTest {
    private final Schedule<Msg> schedule =
            new Schedule<>(Msg.class, CacheApplication.APPLICATION).write(1000, "gateway1", 1);

    @Test
    void invalidationOvertakesAFetch() {
        schedule.stallDisk(1200, 1400, "store0")
                .fill(1210, "gateway1", 1)
                .read(1230, "gateway0")
                .write(1260, "gateway1", 2)
                .read(1600, "gateway0")
                .exposes(CacheBug.FILL_AFTER_INVALIDATION);
    }

    @Test
    void valueOutlivesItsSession() {
        schedule.read(1100, "gateway0")
                .hold(1150, 2200, "gateway0>store0")
                .write(2500, "gateway1", 2)
                .read(2700, "gateway0")
                .exposes(CacheBug.KEPT_IN_NEW_SESSION);
    }

    @Test
    void lateReplyRevivesALease() {
        schedule.read(1100, "gateway0")
                .hold(1200, 2400, "store0>gateway0")
                .write(2300, "gateway1", 2)
                .read(2450, "gateway0")
                .exposes(CacheBug.LEASE_FROM_REPLY);
    }
}
