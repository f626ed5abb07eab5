package dev.gyre.workloads.operator;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.ErrorCode;
import dev.gyre.core.nemesis.Nemesis;
import dev.gyre.core.simulation.Timeline;
import dev.gyre.core.simulation.Timeline.Handle;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.text.Phrases;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Requests rescales of the nodes' dataflow job while operations and faults run. It is not a {@code FaultType}: a rescale is over when its reply
 * arrives. The first request is sent at once, and each further one after a random time from 0 to twice the interval. A request without a
 * reply within the interval has an unknown outcome.
 */
public final class Rescaler {
    /** The name used on the command line and in histories. */
    public static final String NAME = "rescale";

    private static final int SHOWN_MAX = 200;

    private final Timeline timeline;
    private final Target target;
    private final long intervalNanos;
    private final RandomGenerator random;
    private final Consumer<Nemesis.Step> observer;
    private Handle next;
    private Optional<String> active = Optional.empty();
    private int lastWorkers;
    private boolean isStopped;
    private Runnable whenAtRest = () -> {};

    /** The outcome of a rescale. */
    public enum Ending {
        /** It is committed. */
        COMMITTED,
        /** It did not happen and never will. */
        REFUSED,
        /** Unknown. */
        UNKNOWN;

        /** Returns the name used in histories, such as {@code committed}. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** The nodes that can be asked. */
    public interface Target {
        /** Returns the ids of all nodes; there is at least one. */
        List<String> nodes();

        /** Returns the ids of the nodes that are up, including paused ones, in the same order. */
        List<String> live();

        /**
         * Sends a request to a node from a new client.
         *
         * @param over receives the reply, or empty after a timeout; never called before this method returns
         */
        void ask(String node, ObjectNode request, long timeoutNanos, Consumer<Optional<ObjectNode>> over);

        /** Aborts the run because of a node. */
        void breakOff(String node, String sentence);
    }

    /**
     * Creates a rescaler without starting it.
     *
     * @param intervalNanos the mean time between two rescales, and the request timeout; greater than 0
     * @param random determines the requests and their times
     * @param observer called when a rescale is requested and when it ends
     */
    public Rescaler(
            Timeline timeline,
            Target target,
            long intervalNanos,
            RandomGenerator random,
            Consumer<Nemesis.Step> observer) {
        this.timeline = timeline;
        this.target = target;
        this.intervalNanos = intervalNanos;
        this.random = random;
        this.observer = observer;
        next = timeline.at(0, () -> {});
    }

    /** Starts to send requests. */
    public void start() {
        ask();
    }

    /**
     * Stops sending requests.
     *
     * @param atRest called when no request is pending: at once, after its reply, or after its time-out
     */
    public void stop(Runnable atRest) {
        isStopped = true;
        next.cancel();
        if (active.isEmpty()) {
            atRest.run();
        } else {
            whenAtRest = atRest;
        }
    }

    /** Returns a description of the pending request, if there is one. */
    public Optional<String> active() {
        return active;
    }

    private void ask() {
        var nodes = target.live().isEmpty() ? target.nodes() : target.live(); // if all are down, the request times out
        var node = nodes.get(random.nextInt(nodes.size()));
        lastWorkers = otherThanLast(target.nodes().size());
        var description = "by " + node + " to " + Phrases.count(lastWorkers, "worker");
        active = Optional.of(description);
        observer.accept(new Nemesis.Step(NAME, true, description));
        var request = Json.body(NAME).put("workers", lastWorkers);
        target.ask(node, request, intervalNanos, reply -> answered(node, reply));
    }

    /** Draws a worker count from 1 to {@code max} that differs from the previous one, unless {@code max} is 1. */
    private int otherThanLast(int max) {
        if (lastWorkers == 0 || max == 1) {
            return 1 + random.nextInt(max);
        }
        int drawn = 1 + random.nextInt(max - 1);
        return drawn < lastWorkers ? drawn : drawn + 1;
    }

    private void answered(String node, Optional<ObjectNode> reply) {
        if (reply.isEmpty()) {
            end(Ending.UNKNOWN, "no reply from " + node + " in time");
            return;
        }
        var body = reply.get();
        var type = body.path("type").asText();
        var code = errorCode(body);
        if (type.equals(NAME + "_ok")) {
            end(Ending.COMMITTED, "");
        } else if (code.isEmpty()) {
            var shown = Json.write(body);
            end(
                    Ending.UNKNOWN,
                    node + " answered with " + shown.substring(0, Math.min(SHOWN_MAX, shown.length()))
                            + ", neither rescale_ok nor an error with a code");
        } else {
            refused(node, code.get(), body.path("text").asText());
        }
    }

    /** Returns the code of a reply that is an error. */
    static Optional<ErrorCode> errorCode(ObjectNode reply) {
        var code = reply.path("code");
        return reply.path("type").asText().equals("error") && code.isInt() && code.intValue() >= 0
                ? Optional.of(new ErrorCode(code.intValue()))
                : Optional.empty();
    }

    private void refused(String node, ErrorCode code, String text) {
        var said = text.isEmpty() ? code.toString() : code + ": " + text;
        end(code.definite() ? Ending.REFUSED : Ending.UNKNOWN, said);
        if (code.equals(ErrorCode.NOT_SUPPORTED)) {
            target.breakOff(
                    node,
                    "Node " + node + " cannot be rescaled: it answered rescale with error " + said
                            + "; remove rescale from --nemesis, or run a node that serves"
                            + " {\"type\":\"rescale\",\"workers\":3}");
        }
    }

    private void end(Ending ending, String error) {
        active = Optional.empty();
        observer.accept(
                new Nemesis.Step(NAME, false, ending.label(), error.isEmpty() ? Optional.empty() : Optional.of(error)));
        if (isStopped) {
            whenAtRest.run();
        } else {
            next = timeline.after(random.nextLong(2 * intervalNanos + 1), this::ask);
        }
    }
}
