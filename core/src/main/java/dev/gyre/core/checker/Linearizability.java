package dev.gyre.core.checker;

import dev.gyre.core.Outcome;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * A linearizability checker, comparable to Jepsen's Knossos. A history is linearizable if every operation can be
 * assigned an instant between its invocation and its completion, such that running the operations in that order on a
 * sequential {@link Model} gives the observed results (Herlihy and Wing, 1990).
 *
 * <pre>{@code
 * // Arguments: index, process, input, invocation time, outcome, completion time.
 * List<Operation<Input<Integer>, Output<Integer>>> history = List.of(
 *         new Operation<>(0, 0, new Write<>(1), 0, new Outcome.Ok<>(new Done<>()), 10),
 *         new Operation<>(1, 0, new Cas<>(1, 2), 20, new Outcome.Ok<>(new Done<>()), 30),
 *         new Operation<>(2, 1, new Read<>(), 40, new Outcome.Ok<>(new Value<>(1)), 50));
 *
 * // INVALID: the read returned 1 after the value had been changed to 2.
 * CheckResult result = Linearizability.check(new RegisterModel<Integer>(), history);
 * }</pre>
 *
 * <p>A failed operation is ignored, unless the model declares its error an {@linkplain Model#isObservation
 * observation}, as {@link RegisterModel#checkingErrors()} and {@link MutexModel#checkingErrors()} do. Such a history is
 * searched twice, without and with these operations, and each search has the whole budget.
 *
 * <p>An operation with an unknown outcome may take effect at any time after its invocation, or never; it is ignored
 * if it is {@linkplain Model#isReadOnly read-only}. An operation that is invoked at exactly the time at which another
 * completes is concurrent with it.
 *
 * <p>The problem is NP-complete, so the search is limited by a {@link SearchBudget}. In practice, its cost depends on
 * the number of concurrent and unknown operations much more than on the length of the history. For a store with many
 * keys, check each key separately with {@link PerKey}.
 *
 * <p>The {@linkplain CheckResult#kind kind} of a violation is {@code not-linearizable}. Its details identify the
 * impossible operation by {@code operation-index}, {@code operation-type} (the simple name of its input's class) and,
 * if it failed, {@code operation-error} (the error code).
 */
public final class Linearizability {
    private Linearizability() {}

    /**
     * Checks a history within {@link SearchBudget#DEFAULT}. The result is described at {@link #check(Model, List,
     * SearchBudget)}.
     */
    public static <S, I, O> CheckResult check(Model<S, I, O> model, List<Operation<I, O>> history) {
        return check(model, history, SearchBudget.DEFAULT);
    }

    /**
     * Checks whether a history is linearizable. The search runs on the calling thread.
     *
     * <p>The details of the result are {@code operation-count}, {@code ok-count}, {@code unknown-count},
     * {@code left-out-count} (ignored operations), {@code steps}, {@code configurations} and, if errors were checked,
     * {@code checked-error-count}. Unless the verdict is valid, they also contain:
     * <ul>
     *   <li>{@code operation}: the first operation that could not be linearized;
     *   <li>{@code states}: the states in which it was tried;
     *   <li>{@code concurrent}: the operations that were concurrent with it;
     *   <li>{@code longest-prefix-count} and {@code longest-prefix}: the length and the end of the longest
     *       linearization found.
     * </ul>
     *
     * <p>Each list has at most 32 entries.
     *
     * @param model the sequential specification
     * @param history the operations, in any order
     * @param budget the limits of the search
     * @return the result, which is {@link Validity#UNKNOWN} if the budget ran out
     */
    public static <S, I, O> CheckResult check(
            Model<S, I, O> model, List<Operation<I, O>> history, SearchBudget budget) {
        var succeeded = new ArrayList<Operation<I, O>>();
        var answered = new ArrayList<Operation<I, O>>();
        var unknown = new ArrayList<Operation<I, O>>();
        for (var operation : history) {
            if (operation.isOk()) {
                succeeded.add(operation);
                answered.add(operation);
            } else if (operation.outcome() instanceof Outcome.Failed<O>(var error)) {
                if (model.isObservation(operation.input(), error)) {
                    answered.add(operation);
                }
            } else if (!model.isReadOnly(operation.input())) {
                unknown.add(operation);
            }
        }
        // A violation among the successful operations is cheaper to prove, and is one that Jepsen reports too.
        var withoutErrors = search(model, succeeded, unknown, history.size(), budget);
        if (withoutErrors.validity() == Validity.INVALID || answered.size() == succeeded.size()) {
            return withoutErrors;
        }
        var result = search(model, answered, unknown, history.size(), budget);
        if (result.validity() == Validity.INVALID && withoutErrors.validity() == Validity.VALID) {
            String note = " Maelstrom ignores failed operations, and would accept the remaining ones.";
            return new CheckResult(Validity.INVALID, result.sentence() + note, result.details());
        }
        return result;
    }

    private static <S, I, O> CheckResult search(
            Model<S, I, O> model,
            List<Operation<I, O>> certain,
            List<Operation<I, O>> unknown,
            int operations,
            SearchBudget budget) {
        certain.sort(Comparator.<Operation<I, O>>comparingLong(Operation::completedNanos)
                .thenComparingInt(Operation::index));
        var search = new LinearizationSearch<>(model, certain, unknown, budget);
        var ending = search.run();
        return new LinearizationReport<>(model, certain, unknown, search).result(ending, operations, budget);
    }
}
