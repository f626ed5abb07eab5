package dev.gyre.replica.thread;

import dev.gyre.replica.Lead;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The thread that runs one task of an application, once in each term in which the node leads. */
public final class LeaderThread {
    private static final Logger log = LoggerFactory.getLogger(LeaderThread.class);

    private static final Duration RESTART_DELAY = Duration.ofSeconds(1);

    private final Lead.Task task;
    private final Thread thread;

    /** The fencing token with which the node leads, or 0. */
    private long term;

    private boolean isStopped;
    private String endReason = "";

    public LeaderThread(String nodeId, Lead.Task task) {
        this.task = task;
        thread = Thread.ofPlatform().daemon().name("gyre-lead-" + nodeId).unstarted(this::run);
    }

    public void start() {
        thread.start();
    }

    /**
     * Reports the fencing token with which the node now leads, if any.
     *
     * @param reason why the previous leadership has ended, if there was one
     */
    public synchronized void changed(OptionalLong token, String reason) {
        if (!isStopped && term != token.orElse(0)) {
            endReason = term == 0 ? endReason : reason;
            term = token.orElse(0);
            thread.interrupt();
        }
    }

    /** Ends the current task, and starts no other. */
    public synchronized void stop(String reason) {
        endReason = term == 0 ? endReason : reason;
        isStopped = true;
        term = 0;
        thread.interrupt();
    }

    /** Waits for the task to return after {@link #stop}, and returns whether it has. */
    public boolean awaitEnd(Duration timeout) throws InterruptedException {
        return thread.equals(Thread.currentThread()) || thread.join(timeout);
    }

    private synchronized Optional<String> endReasonOf(long candidate) {
        return term == candidate ? Optional.empty() : Optional.of(endReason);
    }

    private void run() {
        for (long served = awaitTermAfter(0); served != 0; served = awaitTermAfter(served)) {
            serve(new Term(served));
        }
    }

    /** Returns the next term to serve, or 0 when the thread has been stopped. */
    private synchronized long awaitTermAfter(long served) {
        while (!isStopped && (term == 0 || term == served)) {
            try {
                wait();
            } catch (InterruptedException changed) {
                // An interrupt is how this thread learns of a change.
            }
        }
        // Clears the interrupt that announced this term, which would otherwise end the task.
        var unused = Thread.interrupted();
        return term;
    }

    private void serve(Lead lead) {
        for (boolean isRetry = false; lead.isActive(); isRetry = true) {
            try {
                if (isRetry) {
                    Thread.sleep(RESTART_DELAY);
                }
                task.run(lead);
                return;
            } catch (Exception | Error failure) {
                if (lead.isActive()) {
                    log.error("the leader's task has failed, and restarts in a second", failure);
                } else if (!(failure instanceof InterruptedException)) {
                    log.warn("the leader's task has failed after the end of its leadership", failure);
                }
            }
        }
    }

    private final class Term implements Lead {
        private final long number;

        Term(long number) {
            this.number = number;
        }

        @Override
        public long fencingToken() {
            return number;
        }

        @Override
        public boolean isActive() {
            return endReasonOf(number).isEmpty();
        }

        @Override
        public Optional<String> endReason() {
            return endReasonOf(number);
        }
    }
}
