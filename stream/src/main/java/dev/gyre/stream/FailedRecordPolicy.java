package dev.gyre.stream;

import dev.gyre.stream.graph.Graph;
import dev.gyre.stream.graph.Operators;
import dev.gyre.stream.graph.Vertex;
import dev.gyre.stream.operator.FailedRecordSkipper;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/**
 * What is to become of records at which the next function of a stream throws.
 *
 * @param skips whether the job goes on without them
 * @param handler is given where they come from; absent: they are left out
 */
record FailedRecordPolicy(boolean skips, Optional<Consumer<Vertex>> handler) {
    /** Nothing was said: they end the generation. */
    static final FailedRecordPolicy NONE = new FailedRecordPolicy(false, Optional.empty());

    /** They are left out. */
    static final FailedRecordPolicy LEFT_OUT = new FailedRecordPolicy(true, Optional.empty());

    /** They go another way. */
    static FailedRecordPolicy sentTo(Consumer<Vertex> handler) {
        return new FailedRecordPolicy(true, Optional.of(handler));
    }

    private boolean sends() {
        return handler.isPresent();
    }

    /** A function, or what is to be called in its place where records may fail. */
    <F> F tried(F function, UnaryOperator<F> attempt) {
        return skips ? attempt.apply(function) : function;
    }

    /** Adds an operator whose function may throw. */
    Vertex guard(Graph graph, Vertex.OperatorFactory factory, Function<Vertex.OperatorFactory, Vertex> add) {
        Vertex.OperatorFactory guarded =
                (site, next) -> FailedRecordSkipper.of(factory.create(site, next), next, sends());
        return part(graph, add.apply(skips ? guarded : factory));
    }

    /** What is to go to a sink that may throw. */
    Vertex guardSink(Graph graph, String name, Vertex input) {
        Vertex.OperatorFactory guard = (site, next) -> FailedRecordSkipper.ofSink(next, sends());
        return skips ? part(graph, graph.stateless(name, guard, input)) : input;
    }

    /** What a join gives, without pairs at which its function has thrown. */
    Vertex sift(Graph graph, String name, Vertex pairs) {
        Vertex.OperatorFactory sieve = (site, next) -> new FailedRecordSkipper.Sieve(next, sends());
        return skips ? part(graph, graph.stateless(name, sieve, pairs)) : pairs;
    }

    private Vertex part(Graph graph, Vertex all) {
        if (handler.isEmpty()) {
            return all;
        }
        handler.get().accept(graph.stateless("failed", (site, next) -> new FailedRecordSkipper.Fallen(next), all));
        return graph.stateless("not failed", Operators.of(FailedRecordSkipper.Passed.class), all);
    }

    /** Refuses any policy for a method that calls no function that a record could fail at. */
    void requireNone(String what) {
        if (skips) {
            throw new IllegalArgumentException("onError(…) is for the function that is called next, and " + what
                    + " calls none that could be passed over: call onError(…) right before map, keyBy and the"
                    + " like, a fold, a window, a join or a sink");
        }
    }
}
