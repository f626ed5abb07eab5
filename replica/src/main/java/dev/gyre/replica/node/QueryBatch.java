package dev.gyre.replica.node;

import dev.gyre.core.Outcome;
import dev.gyre.core.RpcError;
import dev.gyre.replica.wire.Answer;
import dev.gyre.replica.wire.Wire;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The queries of one request, which share one confirmation by the leader and one task on the state. */
final class QueryBatch<C> {
    /** No further query runs once the answers have this size. Its client sends it again. */
    private static final int FULL_BYTES = 1 << 20;

    /** Half of what a client can receive. An answer that would exceed this is left for a reply of its own. */
    private static final int MAX_BYTES = 4 << 20;

    private final List<Outcome<C>> queries = new ArrayList<>();

    /** @param admission decodes a query, or throws the {@link RpcError} that answers only this one */
    QueryBatch(Wire.Queries request, Function<byte[], C> admission) {
        for (var bytes : request.commands()) {
            try {
                queries.add(new Outcome.Ok<>(admission.apply(bytes)));
            } catch (RpcError refusal) {
                queries.add(Outcome.of(refusal));
            }
        }
    }

    /** Returns the answers to as many queries as fit into a reply, and at least to the first. */
    Wire answer(Function<C, Answer> machine) {
        var answers = new ArrayList<Answer>(queries.size());
        for (long bytes = 0; answers.size() < queries.size() && bytes < FULL_BYTES; ) {
            Answer answer = switch (queries.get(answers.size())) {
                case Outcome.Ok<C>(var query) -> machine.apply(query);
                case Outcome.Failed<C>(var error) -> Answer.Rejected.by(error);
                case Outcome.Unknown<C>(var error) -> Answer.Rejected.by(error);
            };
            bytes += answer.sizeBytes();
            if (answers.isEmpty() || bytes <= MAX_BYTES) {
                answers.add(answer);
            }
        }
        return new Wire.Answers(answers);
    }
}
