package dev.gyre.core.checker.elle;

import dev.gyre.core.Outcome;
import dev.gyre.core.checker.elle.graph.Vertices;
import dev.gyre.core.checker.internal.References;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.function.ObjIntConsumer;
import java.util.stream.IntStream;

/**
 * The transactions of a history, classified by outcome. Successful and unknown transactions are numbered from 0 in
 * order of invocation. A transaction has no answer if its outcome is unknown or its result does not match its request.
 *
 * @param <M> the type of the micro-operations
 */
final class TransactionsByOutcome<M> {
    private static final int FIRST_FAILED = VersionIndex.NONE - 1;

    private final Vertices<Operation<List<M>, List<M>>> vertices;
    private final List<List<M>> answers = new ArrayList<>();
    private final List<Operation<List<M>, List<M>>> failed = new ArrayList<>();
    private int okCount;

    /**
     * Classifies a history.
     *
     * @param answersPart tests whether a micro-operation of a result matches that of the request
     * @param findings receives the results that do not match their requests
     */
    TransactionsByOutcome(
            List<Operation<List<M>, List<M>>> history, BiPredicate<M, M> answersPart, AnomalyCollector findings) {
        vertices = new Vertices<>(history);
        for (int t = 0; t < vertices.size(); t++) {
            answers.add(List.of());
            if (vertices.operation(t).outcome() instanceof Outcome.Ok<List<M>>(var answer)) {
                okCount++;
                if (answers(request(t), answer, answersPart)) {
                    answers.set(t, answer);
                } else {
                    findings.add(
                            AnomalyType.UNEXPECTED_REPLY,
                            name(t) + " has a result that does not repeat, in order, the requested "
                                    + request(t).size() + " operations",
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

    /** Returns the transactions that may have committed, as graph vertices. */
    Vertices<Operation<List<M>, List<M>>> vertices() {
        return vertices;
    }

    /** Returns the number of transactions that may have committed. */
    int size() {
        return vertices.size();
    }

    /** Returns the number of successful transactions. */
    int okCount() {
        return okCount;
    }

    /** Returns the number of failed transactions. */
    int failed() {
        return failed.size();
    }

    /**
     * Visits every requested micro-operation with the number of its transaction. Failed transactions come last, with
     * numbers below {@link VersionIndex#NONE}.
     */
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

    /** Returns the result of a transaction, or an empty list if it is unknown. */
    List<M> answer(int transaction) {
        return answers.get(transaction);
    }

    /** Returns whether the result of a transaction is known. */
    boolean isAnswered(int transaction) {
        return !answer(transaction).isEmpty();
    }

    /** Returns the result of a transaction if it is known, and otherwise its request. */
    List<M> parts(int transaction) {
        return isAnswered(transaction) ? answer(transaction) : request(transaction);
    }

    /** Returns whether a transaction is known to have committed. */
    boolean happened(int transaction) {
        return vertices.operation(transaction).isOk();
    }

    /** Returns the name of a transaction in reports: T followed by its index in the history. */
    String name(int transaction) {
        var operation = transaction >= 0 ? vertices.operation(transaction) : failed.get(FIRST_FAILED - transaction);
        return References.TRANSACTION + operation.index();
    }
}
