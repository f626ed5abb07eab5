package dev.gyre.replica.client;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.replica.ReplicaProtocol;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * One request of a client, which is sent again and again until it gets a reply or a final error, or is given up. The
 * requests of the protocol are idempotent, apart from one that opens a session, where a duplicate merely expires unused.
 */
final class Exchange {
    /** Longer than a member takes to report that its proposal has timed out. */
    static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration MIN_BACKOFF = Duration.ofMillis(5);

    /** About an election timeout, so that a new leader is noticed soon. */
    private static final Duration MAX_BACKOFF = Duration.ofMillis(200);

    private final Transport transport;
    private final Supplier<ReplicaProtocol> request;
    private final Duration attemptTimeout;
    private final Predicate<Runnable> postponement;
    private final Promise<ReplicaProtocol> reply = new Promise<>();
    private Duration backoff = MIN_BACKOFF;
    private int attempts;
    private boolean mayHaveSucceeded;
    private String lastError = "no reply has arrived";

    /** @param request supplies the message for each attempt */
    Exchange(Transport transport, Supplier<ReplicaProtocol> request, Duration attemptTimeout) {
        this(transport, request, attemptTimeout, retry -> false);
    }

    /**
     * @param postponement is offered the next attempt when one has been refused for now, and returns whether it will run that
     *     attempt itself, instead of leaving it to the backoff
     */
    Exchange(
            Transport transport,
            Supplier<ReplicaProtocol> request,
            Duration attemptTimeout,
            Predicate<Runnable> postponement) {
        this.postponement = postponement;
        this.transport = transport;
        this.request = request;
        this.attemptTimeout = attemptTimeout;
    }

    /** Sends the first attempt, and returns a promise of the reply, or of the error that a retry cannot cure. */
    Promise<ReplicaProtocol> start() {
        attempt();
        return reply;
    }

    /** Stops the retries, and completes the promise with {@code error}, unless it is complete. */
    void abandon(RpcError error) {
        if (!reply.isDone()) {
            reply.complete(Outcome.of(error));
        }
    }

    int attempts() {
        return attempts;
    }

    /** Returns whether an attempt has had an unknown outcome. */
    boolean mayHaveSucceeded() {
        return mayHaveSucceeded;
    }

    String lastError() {
        return lastError;
    }

    private void attempt() {
        if (reply.isDone()) {
            return;
        }
        attempts++;
        transport.call(request.get(), attemptTimeout).whenDone(outcome -> {
            if (reply.isDone()) {
                return;
            }
            switch (outcome) {
                case Outcome.Unknown<ReplicaProtocol>(var error) -> {
                    mayHaveSucceeded = true;
                    lastError = error.text();
                    retryAfterBackoff();
                }
                case Outcome.Failed<ReplicaProtocol>(var error)
                when error.code().equals(ErrorCode.TEMPORARILY_UNAVAILABLE) -> refused(error.text());
                case Outcome.Ok<ReplicaProtocol>(ReplicaProtocol.SessionFull()) ->
                    refused("the session has no room for more answers");
                default -> reply.complete(outcome);
            }
        });
    }

    private void refused(String reason) {
        lastError = reason;
        if (!postponement.test(this::attempt)) {
            retryAfterBackoff();
        }
    }

    private void retryAfterBackoff() {
        transport.after(backoff, this::attempt);
        backoff = Collections.min(List.of(backoff.multipliedBy(2), MAX_BACKOFF));
    }
}
