package dev.gyre.maelstrom.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Outcome;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.history.Operation;
import dev.gyre.maelstrom.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * A workload: it generates operations, translates them to requests, and judges the history. An instance is for one run.
 *
 * @param <I> inputs of operations
 * @param <O> their outputs
 */
public interface Workload<I, O> {
    /** How long clients wait for a reply, unless a workload says otherwise. */
    long CLIENT_TIMEOUT_NANOS = 5_000_000_000L;

    /** A request that prepares a node, and the shape of its reply. The request is copied before it is sent. */
    record Greeting(ObjectNode request, ReplySchema reply) {}

    /** The operations of the main part of the run. */
    Generator<I> generator(RandomGenerator random);

    /** The operations at the end, when faults are repaired and time was given to recover; nothing when there are none. */
    default Optional<Generator<I>> finalGenerator() {
        return Optional.empty();
    }

    /** A request that each worker sends to its node before the first operation; nothing when there is none. */
    default Optional<Greeting> greeting() {
        return Optional.empty();
    }

    /** The conversation of a new client with its node. */
    Session<I, O> session();

    /** How long a client waits for each reply. */
    default long clientTimeoutNanos() {
        return CLIENT_TIMEOUT_NANOS;
    }

    /** Whether the worker's client is to break down before this operation, which another process begins with a new client. */
    default boolean breaksClient(I input) {
        return false;
    }

    /** Called with the outcome of an operation, before its worker gets the next one. */
    default void ended(int worker, I input, Outcome<O> outcome) {}

    /** The name of an operation's kind in results and histories, such as {@code read}. */
    String function(I input);

    /** Whether an operation changes nothing: then, without a clear answer, it has failed, and is not unknown. */
    default boolean readOnly(I input) {
        return false;
    }

    /** The value of an invocation in the history; JSON {@code null} if its function is all there is. */
    JsonNode inputValue(I input);

    /** The value of a successful operation in the history. */
    JsonNode outputValue(I input, O output);

    /** Further fields of an invocation in the history, which {@link #readInput} needs; none for most workloads. */
    default ObjectNode inputDetails(I input) {
        return Json.object();
    }

    /** Further fields of a completion in the history, which {@link #readOutput} needs; none for most workloads. */
    default ObjectNode outputDetails(O output) {
        return Json.object();
    }

    /**
     * Reads back what was asked, from what {@link #function}, {@link #inputValue} and {@link #inputDetails} have said.
     *
     * @throws MalformedReply when they can have said no such thing
     */
    I readInput(StoredHistoryEvent invocation) throws MalformedReply;

    /**
     * Reads back what was answered, from what {@link #outputValue} and {@link #outputDetails} have said.
     *
     * @throws MalformedReply when they can have said no such thing
     */
    O readOutput(I input, StoredHistoryEvent answer) throws MalformedReply;

    /** Judges a history. */
    CheckResult check(List<Operation<I, O>> history);
}
