package dev.gyre.stream.connector;

import dev.gyre.stream.api.Refresh;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@link Refresh}es that a background thread serves. {@code refreshStatus} returns the result of {@link #add}. An answer
 * counts only for the requests that preceded its question, so the thread notes those first:
 *
 * <pre>{@code
 * long served = refreshes.latest();
 * fetchStatus = journal.read(shard, fetched, room).map(this::add).orElse(ReadStatus.GONE);
 * refreshes.complete(served);
 * }</pre>
 *
 * <p>This class is thread-safe.
 *
 * @since 0.5.0
 */
public final class RefreshRequests {
    private final AtomicLong requested = new AtomicLong();
    private final AtomicLong completed = new AtomicLong();

    /** Creates an instance without requests. */
    public RefreshRequests() {}

    /** Adds a request, and returns the refresh that is done when it has been completed. */
    public Refresh add() {
        long number = requested.incrementAndGet();
        return () -> completed.get() >= number;
    }

    /** Returns whether a request has yet to be completed. */
    public boolean isPending() {
        return completed.get() < requested.get();
    }

    /** Returns the number of the latest request. Call this before asking the external system. */
    public long latest() {
        return requested.get();
    }

    /** Completes the requests up to a result of {@link #latest}. Call this after the answer has been stored. */
    public void complete(long through) {
        completed.accumulateAndGet(through, Math::max);
    }
}
