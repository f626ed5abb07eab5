package dev.gyre.replica.client;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.NodeProblem;
import dev.gyre.core.Outcome;
import dev.gyre.core.Problem;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.replica.wire.Wire;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One request of a client other than a command, which is sent again and again until it gets a reply or a final error, or
 * is given up. Such requests are idempotent, apart from one that opens a session, where a duplicate merely expires unused.
 */
final class Exchange {
    /** Longer than a member takes to report that its proposal has timed out. */
    static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(3);

    private static final Logger log = LoggerFactory.getLogger(Exchange.class);

    /** The time after which a request that is still failing is logged. Only a watch usually lasts that long. */
    private static final long WARNING_NANOS = Duration.ofSeconds(40).toNanos();

    private final Transport transport;
    private final Wire.Request request;
    private final Duration attemptTimeout;
    private final Promise<Wire> reply = new Promise<>();
    private final Backoff backoff = new Backoff();
    private final long startNanos;
    private boolean hasWarned;
    private Problem lastError = NodeProblem.NODE_UNREACHABLE.problem("no reply has arrived");

    Exchange(Transport transport, Wire.Request request, Duration attemptTimeout) {
        this.transport = transport;
        this.request = request;
        this.attemptTimeout = attemptTimeout;
        startNanos = transport.nowNanos();
    }

    /** Returns the timeout of an attempt that ends soon enough for its error to explain a failure of the request. */
    static Duration attemptWithin(Duration timeout) {
        return Collections.min(List.of(ATTEMPT_TIMEOUT, timeout.minus(timeout.dividedBy(8))));
    }

    /** Returns the error of an attempt that is worth repeating. */
    static Optional<RpcError> passingError(Outcome<?> outcome) {
        return switch (outcome) {
            case Outcome.Unknown<?>(var error) -> Optional.of(error);
            case Outcome.Failed<?>(var error)
            when error.code().equals(ErrorCode.TEMPORARILY_UNAVAILABLE) -> Optional.of(error);
            default -> Optional.empty();
        };
    }

    /** Sends the first attempt, and returns a promise of the reply, or of the error that a retry cannot cure. */
    Promise<Wire> start() {
        attempt();
        return reply;
    }

    /** Stops the retries, and completes the promise with {@code error}, unless it is complete. */
    void abandon(RpcError error) {
        if (!reply.isDone()) {
            reply.complete(Outcome.of(error));
        }
    }

    Problem lastError() {
        return lastError;
    }

    private void attempt() {
        if (reply.isDone()) {
            return;
        }
        transport.call(request, attemptTimeout).whenDone(outcome -> {
            if (reply.isDone()) {
                return;
            }
            var error = passingError(outcome);
            if (error.isPresent()) {
                lastError = error.get().problem();
                if (!hasWarned && transport.nowNanos() - startNanos > WARNING_NANOS) {
                    hasWarned = true;
                    log.warn("no member has answered {}, which is still being retried: {}", request, lastError);
                }
                transport.after(backoff.next(), this::attempt);
            } else {
                reply.complete(outcome);
            }
        });
    }
}
