package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.history.Operation;
import dev.gyre.workloads.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A workload, which generates operations, translates them to requests, and checks the history. An instance serves one
 * run.
 *
 * @param <I> the type of the operations' inputs
 * @param <O> the type of their results
 */
public interface WorkloadSpec<I, O> {
    /** The default time that clients wait for a reply. */
    long CLIENT_TIMEOUT_NANOS = 5_000_000_000L;

    /** A request that prepares a node, and the shape of its reply. The request is copied before it is sent. */
    record Greeting(ObjectNode request, ReplySchema reply) {}

    /** Returns the generator for the main part of the run. */
    Generator<I> generator(RandomGenerator random);

    /** Returns the generator for a run in which few operations succeed, so that each should reveal as much as it can. */
    default Generator<I> revealingGenerator(RandomGenerator random) {
        return generator(random);
    }

    /**
     * Returns the generator of the final operations, which run after the faults are healed and the cluster has
     * recovered, if the workload has any.
     */
    default Optional<Generator<I>> finalGenerator() {
        return Optional.empty();
    }

    /**
     * Returns the generator of the operations that show at the very end whether a node serves. They are not checked, but
     * each must need an answer of the node, and they must not depend on the operations that were generated before.
     */
    default Generator<I> probeGenerator(RandomGenerator random) {
        return generator(random);
    }

    /** Returns the request that each worker sends to its node before the first operation, if there is one. */
    default Optional<Greeting> greeting() {
        return Optional.empty();
    }

    /** Returns the session of a new client. */
    Session<I, O> session();

    /** Returns how long a client waits for each reply. */
    default long clientTimeoutNanos() {
        return CLIENT_TIMEOUT_NANOS;
    }

    /** Returns how long a client waits for each reply within this operation. */
    default long clientTimeoutNanos(I input) {
        return clientTimeoutNanos();
    }

    /** Returns whether the worker's client crashes before this operation, so that a new process and client run it. */
    default boolean breaksClient(I input) {
        return false;
    }

    /** Returns whether an outcome shows that the node serves. In some workloads, an error that describes the state does. */
    default boolean isServed(Outcome<O> outcome) {
        return outcome instanceof Outcome.Ok;
    }

    /** Called with the outcome of an operation, before its worker gets the next one. */
    default void ended(int worker, I input, Outcome<O> outcome) {}

    /** Returns an operation's function, its name in results and histories, such as {@code read}. */
    String function(I input);

    /**
     * Returns whether an operation changes nothing. Without a definite reply, it then counts as failed rather than
     * unknown.
     */
    default boolean readOnly(I input) {
        return false;
    }

    /** Returns the value of an invocation in the history, or JSON {@code null} if it has no arguments. */
    JsonNode inputValue(I input);

    /** Returns the value of a successful completion in the history. */
    JsonNode outputValue(I input, O output);

    /** Returns the further fields of an invocation that {@link #readInput} needs. Most workloads have none. */
    default ObjectNode inputDetails(I input) {
        return Json.object();
    }

    /** Returns the further fields of a completion that {@link #readOutput} needs. Most workloads have none. */
    default ObjectNode outputDetails(O output) {
        return Json.object();
    }

    /**
     * Parses an input that was written by {@link #function}, {@link #inputValue} and {@link #inputDetails}.
     *
     * @throws MalformedReply if the event is not a valid invocation
     */
    I readInput(StoredHistoryEvent invocation) throws MalformedReply;

    /**
     * Parses a result that was written by {@link #outputValue} and {@link #outputDetails}.
     *
     * @throws MalformedReply if the event is not a valid completion
     */
    O readOutput(I input, StoredHistoryEvent answer) throws MalformedReply;

    /** Checks a history. */
    CheckResult check(List<Operation<I, O>> history);
}
