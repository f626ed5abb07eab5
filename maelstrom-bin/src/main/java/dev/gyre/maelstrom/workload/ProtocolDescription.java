package dev.gyre.maelstrom.workload;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gyre.core.Outcome;
import dev.gyre.maelstrom.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** The requests of a workload and the shapes of their replies, found out by asking and answering badly: so they are what runs use. */
public final class ProtocolDescription {
    /** So many operations have all kinds of requests among them. */
    private static final int DRAWN = 1_000;

    private static final String EXPECTED = "; expected ";

    private final SequencedMap<String, Rpc> rpcs = new TreeMap<>();

    /**
     * A request and its reply.
     *
     * @param request the body of one, as an example
     * @param reply the shape of its reply, for people
     */
    public record Rpc(ObjectNode request, String reply) {}

    private ProtocolDescription() {}

    /** The requests of a workload, by their types. */
    public static SequencedMap<String, Rpc> of(String workload) {
        var settings = new Workloads.Settings(List.of("n1", "n2", "n3"), Topology.LINE);
        var protocol = new ProtocolDescription();
        protocol.explore(Workloads.create(workload, settings).orElseThrow());
        return protocol.rpcs;
    }

    private <I, O> void explore(Workload<I, O> workload) {
        workload.greeting().ifPresent(request -> {
            try {
                workload.checkGreeting(Json.object());
            } catch (MalformedReply e) {
                add(request, e);
            }
        });
        var generator = workload.generator(new SplittableRandom(1));
        var session = workload.session();
        for (int i = 0; i < DRAWN; i++) {
            var input = generator.next(0);
            if (input.isPresent() && session.begin(input.get()) instanceof Session.Step.Ask<O>(var request)) {
                converse(workload, session, input.get(), request);
            }
        }
    }

    private <I, O> void converse(Workload<I, O> workload, Session<I, O> session, I input, ObjectNode request) {
        try {
            session.next(Json.object());
        } catch (MalformedReply e) {
            add(request, e);
        }
        var reply = reply(request);
        if (reply.isEmpty()) {
            return;
        }
        try {
            switch (session.next(reply.get())) {
                case Session.Step.Ask<O>(var next) -> converse(workload, session, input, next);
                case Session.Step.Done<O>(var output) -> workload.ended(0, input, new Outcome.Ok<>(output));
            }
        } catch (MalformedReply e) {
            throw new IllegalStateException("a right reply was refused: " + reply.get(), e);
        }
    }

    /** Clients of kafka go on to other requests when they were answered; all others ask everything anyway. */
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

    private void add(ObjectNode request, MalformedReply refusal) {
        String problem = refusal.problem();
        int at = problem.indexOf(EXPECTED);
        String reply = at < 0 ? problem : problem.substring(at + EXPECTED.length());
        rpcs.putIfAbsent(
                request.path("type").asText(), new Rpc(request.deepCopy().put("msg_id", 1), reply));
    }
}
