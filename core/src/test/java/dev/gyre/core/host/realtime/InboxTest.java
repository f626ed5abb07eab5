package dev.gyre.core.host.realtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gyre.testsupport.Slow;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class InboxTest {
    private static final int ROUNDS = 200_000;
    private static final String MESSAGE = "payload";

    /** Forwards messages one at a time, spinning a little longer before each sleep to vary the race. */
    private static void relay(Inbox<String> from, Inbox<String> to, boolean asUrgent, CountDownLatch done) {
        for (int taken = 0; taken < ROUNDS; taken++) {
            int patience = taken % 128; // so that some message comes at every moment of falling asleep
            while (from.poll() == null && from.pollAction() == null) {
                if (patience-- <= 0) {
                    sleep(from);
                }
            }
            pass(to, asUrgent);
        }
        done.countDown();
    }

    private static void sleep(Inbox<String> inbox) {
        try {
            inbox.park(Long.MAX_VALUE, () -> false);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void pass(Inbox<String> to, boolean asUrgent) {
        if (asUrgent) {
            to.perform(() -> {});
        } else {
            to.offer(MESSAGE);
            to.wake();
        }
    }

    private static void passBackAndForth(boolean asUrgent) throws InterruptedException {
        var left = new Inbox<String>(16);
        var right = new Inbox<String>(16);
        var done = new CountDownLatch(2);
        var threads = List.of(
                new Thread(() -> relay(left, right, asUrgent, done)),
                new Thread(() -> relay(right, left, asUrgent, done)));
        for (var thread : threads) {
            thread.setDaemon(true);
            thread.start();
        }
        pass(left, asUrgent);
        assertThat(done.await(20, TimeUnit.SECONDS))
                .as("no wake-up was lost in %d rounds", ROUNDS)
                .isTrue();
    }

    @Test
    @Slow
    void noWakeUpIsLostWhenMessagesComeAsTheirReceiverFallsAsleep() throws InterruptedException {
        passBackAndForth(false);
    }

    @Test
    @Slow
    void noWakeUpIsLostForWhatIsUrgent() throws InterruptedException {
        passBackAndForth(true);
    }

    @Test
    void messagesOfManySendersAreEachTakenOnceAndAFullInboxRefuses() throws InterruptedException {
        var inbox = new Inbox<String>(64);
        int senders = 3;
        var refused = new AtomicInteger();
        var threads = new ArrayList<Thread>();
        for (int s = 0; s < senders; s++) {
            threads.add(Thread.ofPlatform().daemon().start(() -> {
                for (int i = 0; i < ROUNDS; i++) {
                    if (!inbox.offer(MESSAGE)) {
                        refused.incrementAndGet();
                    }
                    inbox.wake();
                }
                inbox.perform(() -> {});
            }));
        }
        int taken = 0;
        for (int ended = 0; ended < senders || !inbox.isEmpty(); ) {
            if (inbox.poll() != null) {
                taken++;
            } else if (inbox.pollAction() != null) {
                ended++;
            } else if (ended < senders) {
                inbox.park(Long.MAX_VALUE, () -> false);
            }
        }
        for (var thread : threads) {
            thread.join();
        }
        while (inbox.poll() != null) {
            taken++;
        }
        assertThat(taken + refused.get()).isEqualTo(senders * ROUNDS);
        assertThat(taken).isGreaterThanOrEqualTo(64);
    }
}
