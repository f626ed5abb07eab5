package dev.gyre.core.simulation;

import dev.gyre.core.ErrorCode;
import dev.gyre.core.Outcome;
import dev.gyre.core.Promise;
import dev.gyre.core.RpcError;
import dev.gyre.core.SimulationProblem;
import dev.gyre.core.checker.CheckResult;
import dev.gyre.core.checker.Keyed;
import dev.gyre.core.checker.Linearizability;
import dev.gyre.core.checker.Model;
import dev.gyre.core.checker.PerKey;
import dev.gyre.core.checker.Validity;
import dev.gyre.core.checker.internal.References;
import dev.gyre.core.explain.Blame;
import dev.gyre.core.history.Operation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * The operations of a scenario's clients, with their times and outcomes, and the checks of them. If such a check fails, the
 * report marks the steps of the operations that its verdict names. Create a history with {@link SimulationRun#history()}.
 *
 * <pre>{@code
 * var history = run.<Request, Long>history();
 * run.every(Duration.ofMillis(50), () -> {
 *     var request = new Request(run.random().nextInt(KEYS), run.random().nextInt(2));
 *     var reply = client.call(run.anyNode(), request, Sum.class, TIMEOUT);
 *     history.record(request, reply.map(Sum::value));
 * });
 * history.checkLinearizable(COUNTER, Request::key);
 * }</pre>
 *
 * <p>The checks run at the end of the run, like those of {@link SimulationRun#check}. Use a history only on the thread of its run.
 *
 * @param <I> the type of the inputs
 * @param <O> the type of the results
 * @since 0.6.0
 */
public final class SimulatedHistory<I, O> {
    private final SimulationRun<?> run;

    /** The operations by their index. An open one has an unknown outcome. */
    private final List<Operation<I, O>> operations = new ArrayList<>();

    /** The time of the script at which each operation was invoked, which identifies its action. */
    private final List<Long> scriptNanos = new ArrayList<>();

    private final Map<Integer, Integer> lastByWorker = new TreeMap<>();
    private final Outcome<O> open =
            new Outcome.Unknown<>(new RpcError(ErrorCode.TIMEOUT, "the operation is still open"));
    private int processCount;
    private int checkCount;

    SimulatedHistory(SimulationRun<?> run) {
        this.run = run;
    }

    /**
     * Records an operation that is invoked now, as the only one of its {@linkplain Operation#process process}.
     *
     * @param result the promise of the call that has just been made, by any client
     */
    public void record(I input, Promise<? extends O> result) {
        add(processCount++, input, result);
    }

    /**
     * Records the next operation of a worker, for checkers that rely on the order within a {@linkplain Operation#process process}.
     * The worker continues as a new process if its last operation is open or has an unknown outcome.
     *
     * @param worker any number that identifies the worker
     * @param result the promise of the call that has just been made
     */
    public void record(int worker, I input, Promise<? extends O> result) {
        var last = lastByWorker.put(worker, operations.size());
        add(
                last == null || operations.get(last).isUnknown()
                        ? processCount++
                        : operations.get(last).process(),
                input,
                result);
    }

    private void add(int process, I input, Promise<? extends O> result) {
        int index = operations.size();
        long invokedNanos = run.nowNanos();
        scriptNanos.add(run.scriptNanos());
        operations.add(new Operation<>(index, process, input, invokedNanos, open, invokedNanos));
        result.whenDone(outcome -> operations.set(
                index,
                new Operation<>(index, process, input, invokedNanos, outcome.<O>map(value -> value), run.nowNanos())));
    }

    /** Returns the number of operations so far, which is the index of the next. */
    public int size() {
        return operations.size();
    }

    /** Returns the operations so far, in the order of their invocation. Those that are still open have an unknown outcome. */
    public List<Operation<I, O>> operations() {
        return List.copyOf(operations);
    }

    /** Requires the history to be linearizable, as {@link #check} does with {@link Linearizability}. */
    public void checkLinearizable(Model<?, I, O> model) {
        run.checkSafety(verdict(history -> Linearizability.check(model, history), input -> "", true));
    }

    /**
     * Requires the operations on each key to be linearizable.
     *
     * @param model the model of one key
     * @param key returns the key of an input
     */
    public void checkLinearizable(Model<?, I, O> model, Function<? super I, ?> key) {
        run.checkSafety(verdict(
                history -> PerKey.check(keyed(history, key), ofKey -> Linearizability.check(model, ofKey)), key, true));
    }

    private List<Operation<Keyed<Object, I>, O>> keyed(List<Operation<I, O>> history, Function<? super I, ?> key) {
        return history.stream()
                .map(it -> new Operation<>(
                        it.index(),
                        it.process(),
                        new Keyed<Object, I>(key.apply(it.input()), it.input()),
                        it.invokedNanos(),
                        it.outcome(),
                        it.completedNanos()))
                .toList();
    }

    /**
     * Fails the run if a checker finds the history invalid. A checker may be unable to decide, for example if no operation has
     * succeeded. A sweep fails if that happens in all its seeds, and its summary says in how many the history was valid.
     *
     * @param checker one of {@link dev.gyre.core.checker}, or your own. Its sentence names an operation as in {@code operation 7}
     */
    public void check(Function<List<Operation<I, O>>, CheckResult> checker) {
        run.check(verdict(checker, input -> input instanceof Keyed<?, ?> keyed ? keyed.key() : "", false));
    }

    private Runnable verdict(
            Function<List<Operation<I, O>>, CheckResult> checker, Function<? super I, ?> key, boolean isSafety) {
        int number = ++checkCount;
        return () -> {
            var result = checker.apply(operations());
            run.sometimes("check " + number + " of the history has a verdict", result.validity() != Validity.UNKNOWN);
            if (result.validity() == Validity.UNKNOWN) {
                run.found(SimulationProblem.HISTORY_UNDECIDED.problem(
                        "check " + number + " of the history has no verdict: " + result.sentence()));
            } else if (result.validity() == Validity.INVALID) {
                var kind = result.kind().orElse("");
                var named = named(result);
                throw new HistoryViolation(
                        result.sentence(), number + " " + kind, blame(named), guesses(named, key, isSafety), null);
            }
        };
    }

    /** Returns the operations that a verdict names, except those that are merely concurrent with an impossible one. */
    private List<Operation<I, O>> named(CheckResult result) {
        int end = result.sentence().indexOf(References.CONCURRENT);
        return References.operationsIn(
                        end < 0 ? result.sentence() : result.sentence().substring(0, end))
                .stream()
                .filter(index -> index < operations.size())
                .map(operations::get)
                .toList();
    }

    /**
     * Runs an assertion for each operation, and fails the run with the first for which it throws an {@link AssertionError}.
     * Use it to compare what the clients were told with the state of a service.
     */
    public void checkEach(Consumer<Operation<I, O>> assertion) {
        int number = ++checkCount;
        run.check(() -> operations().forEach(operation -> {
            try {
                assertion.accept(operation);
            } catch (AssertionError e) {
                var verdict = describe(operation) + ": "
                        + Objects.toString(e.getMessage(), "it fails a check").strip();
                var named = List.of(operation);
                run.checkReads(List.of());
                throw new HistoryViolation(
                        verdict, Integer.toString(number), blame(named), guesses(named, input -> "", false), e);
            }
        }));
    }

    private String describe(Operation<I, O> operation) {
        var outcome = operation.isOk() ? "succeeded" : operation.isUnknown() ? "has an unknown outcome" : "failed";
        return operation.input() + " (" + References.OPERATION + operation.index() + ") " + outcome;
    }

    /**
     * Returns what a verdict suggests for shrinking: the run can end with the operations that it names, and needs only those on
     * their keys, or even only themselves. A large system is too slow to find that out by bisection.
     */
    private List<UnaryOperator<ScenarioScript>> guesses(
            List<Operation<I, O>> named, Function<? super I, ?> key, boolean isSafety) {
        var guesses = new ArrayList<UnaryOperator<ScenarioScript>>();
        if (isSafety) {
            guesses.add(ScenarioScript::withoutSettling);
        }
        named.stream()
                .mapToLong(it -> scriptNanos.get(it.index()) + it.completedNanos() - it.invokedNanos() + 1)
                .max()
                .ifPresent(
                        endNanos -> guesses.add(script -> script.until(Math.min(endNanos, script.timeLimitNanos()))));
        var keys = named.stream().<Object>map(it -> key.apply(it.input())).toList();
        var related = operations.stream()
                .filter(it -> keys.contains(key.apply(it.input())))
                .toList();
        for (var kept : List.of(related, named)) {
            var times =
                    kept.stream().map(it -> scriptNanos.get(it.index())).collect(Collectors.toCollection(TreeSet::new));
            guesses.add(script -> script.withActionsAt(times));
        }
        return guesses;
    }

    private static List<Blame> blame(List<? extends Operation<?, ?>> named) {
        return Blame.of(named, operation -> "");
    }
}
