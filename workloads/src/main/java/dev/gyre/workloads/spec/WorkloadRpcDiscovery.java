package dev.gyre.workloads.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Outcome;
import dev.gyre.workloads.json.Json;
import dev.gyre.workloads.spec.Session.Step;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Discovers a workload's requests and reply schemas by running its client, so that {@code maelstrom doc} always matches
 * what runs use.
 */
public final class WorkloadRpcDiscovery {
    /** The number of operations to generate, enough to include every kind of request. */
    private static final int DRAWN = 1_000;

    private final SequencedMap<String, Rpc> rpcs = new TreeMap<>();

    /**
     * A request and its reply.
     *
     * @param request an example of the request's body
     * @param reply a description of the reply's schema
     */
    public record Rpc(ObjectNode request, String reply) {}

    private WorkloadRpcDiscovery() {}

    /** Returns the requests of a workload, by type. */
    public static SequencedMap<String, Rpc> of(String workload) {
        var settings = new Workloads.Settings(List.of("n1", "n2", "n3"), Topology.LINE);
        var protocol = new WorkloadRpcDiscovery();
        protocol.explore(Workloads.create(workload, settings).orElseThrow());
        return protocol.rpcs;
    }

    private <I, O> void explore(WorkloadSpec<I, O> workload) {
        workload.greeting().ifPresent(greeting -> add(greeting.request(), greeting.reply()));
        var generator = workload.generator(new SplittableRandom(1));
        var session = workload.session();
        for (int i = 0; i < DRAWN; i++) {
            generator.next(0).ifPresent(input -> converse(workload, input, session.begin(input)));
        }
    }

    private <I, O> void converse(WorkloadSpec<I, O> workload, I input, Step<O> step) {
        switch (step) {
            case Step.Done<O>(var output) -> workload.ended(0, input, new Outcome.Ok<>(output));
            case Step.Ask<O> ask -> {
                add(ask.body(), ask.schema());
                reply(ask.body()).ifPresent(reply -> converse(workload, input, next(ask, reply)));
            }
        }
    }

    private static <O> Step<O> next(Step.Ask<O> ask, ObjectNode reply) {
        try {
            return ask.next(reply);
        } catch (MalformedReply e) {
            throw new IllegalStateException("a valid reply was rejected: " + reply, e);
        }
    }

    /** Returns a reply for the kafka requests that lead to further requests. Other workloads need no replies. */
    private static Optional<ObjectNode> reply(ObjectNode request) {
        var reply = Json.body(request.path("type").asText() + "_ok");
        switch (request.path("type").asText()) {
            case "list_committed_offsets" -> reply.putObject("offsets");
            case "poll" -> {
                var logs = reply.putObject("msgs");
                request.path("offsets")
                        .fieldNames()
                        .forEachRemaining(
                                key -> logs.putArray(key).addArray().add(0).add(1));
            }
            case "commit_offsets" -> {}
            default -> {
                return Optional.empty();
            }
        }
        return Optional.of(reply);
    }

    private void add(ObjectNode request, ReplySchema reply) {
        rpcs.putIfAbsent(
                request.path("type").asText(), new Rpc(request.deepCopy().put("msg_id", 1), reply.toString()));
    }
}
