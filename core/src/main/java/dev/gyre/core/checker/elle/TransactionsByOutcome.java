package dev.gyre.core.checker.elle;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.elle.graph.Vertices;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/**
 * The transactions of a history, by what became of them. Those that happened or may have are numbered, in order of
 * invocation; an unknown one has no answer. A transaction whose answer does not repeat its request is taken as unknown.
 *
 * @param <M> the parts of transactions
 */
final class TransactionsByOutcome<M> {
    private static final int FIRST_FAILED = VersionIndex.NONE - 1;

    private final Vertices<Operation<List<M>, List<M>>> vertices;
    private final List<List<M>> answers = new ArrayList<>();
    private final List<Operation<List<M>, List<M>>> failed = new ArrayList<>();
    private int served;

    /**
     * Sorts a history.
     *
     * @param answersPart whether a part of an answer repeats a part of a request
     * @param findings gets the answers that do not repeat their requests
     */
    TransactionsByOutcome(
            List<Operation<List<M>, List<M>>> history, BiPredicate<M, M> answersPart, AnomalyCollector findings) {
        vertices = new Vertices<>(history);
        for (int t = 0; t < vertices.size(); t++) {
            answers.add(List.of());
            if (vertices.operation(t).outcome() instanceof Outcome.Ok<List<M>>(var answer)) {
                served++;
                if (answers(request(t), answer, answersPart)) {
                    answers.set(t, answer);
                } else {
                    findings.add(
                            AnomalyType.UNEXPECTED_REPLY,
                            name(t) + " was answered, but not with its own parts in their order: asked were "
                                    + request(t).size() + " parts",
                            t);
                }
            }
        }
        for (var operation : history) {
            if (!operation.isOk() && !operation.isUnknown()) {
                failed.add(operation);
            }
        }
    }

    private static <M> boolean answers(List<M> request, List<M> answer, BiPredicate<M, M> answersPart) {
        return request.size() == answer.size()
                && IntStream.range(0, request.size()).allMatch(i -> answersPart.test(request.get(i), answer.get(i)));
    }

    /** The transactions that happened or may have, as vertices. */
    Vertices<Operation<List<M>, List<M>>> vertices() {
        return vertices;
    }

    /** How many transactions happened or may have. */
    int size() {
        return vertices.size();
    }

    /** How many were served. */
    int served() {
        return served;
    }

    /** How many surely did not happen. */
    int failed() {
        return failed.size();
    }

    /** Visits all parts of all requests, each with its transaction. Those that failed come last, with numbers below {@link VersionIndex#NONE}. */
    void forEachRequestedPart(ObjIntConsumer<M> visit) {
        for (int t = 0; t < size(); t++) {
            for (var part : request(t)) {
                visit.accept(part, t);
            }
        }
        for (int f = 0; f < failed.size(); f++) {
            for (var part : failed.get(f).input()) {
                visit.accept(part, FIRST_FAILED - f);
            }
        }
    }

    private List<M> request(int transaction) {
        return vertices.operation(transaction).input();
    }

    /** What a transaction answered; empty if that is unknown. */
    List<M> answer(int transaction) {
        return answers.get(transaction);
    }

    /** Whether it is known what a transaction answered. */
    boolean isAnswered(int transaction) {
        return !answer(transaction).isEmpty();
    }

    /** What a transaction answered, or if that is unknown what it was asked to do. */
    List<M> parts(int transaction) {
        return isAnswered(transaction) ? answer(transaction) : request(transaction);
    }

    /** Whether it is known that a transaction happened. */
    boolean happened(int transaction) {
        return vertices.operation(transaction).isOk();
    }

    /** What a transaction is called in a report: T and its index in the history. */
    String name(int transaction) {
        var operation = transaction >= 0 ? vertices.operation(transaction) : failed.get(FIRST_FAILED - transaction);
        return "T" + operation.index();
    }
}
