package dev.gyre.stream.model;

import dev.gyre.stream.KeyedStream;
import dev.gyre.stream.Table;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** An operator of a drawn job, with the output that a plain computation expects of it. */
final class Node {
    /** The ways in which an operator differs from one that turns each timestamp into output at once. */
    enum Trait {
        /** It holds output back until the watermark comes, even while the input is idle. */
        DELAYS,
        /** The end of a run changes its output. */
        DEPENDS_ON_END,
        /** It emits one result for each key at the end, whose timestamp is not defined. */
        FINAL,
        /** It is a table that omits deletions. */
        SILENT,
        /** It is a table whose keys are windows. */
        KEYED_BY_WINDOW,
        /** It is a table whose last rows do not depend on the order in which its records are processed. */
        CONVERGES
    }

    final String name;
    final String kind;
    final List<Node> inputs;
    final Set<Trait> traits = EnumSet.noneOf(Trait.class);

    /** The mistakes that this operator has a faulty version for, and that the input reveals. */
    final Set<Mistake> mistakes = EnumSet.noneOf(Mistake.class);

    /** The watermark at the end of all input. */
    long watermark;

    List<Item> records = List.of();
    Optional<History> rows = Optional.empty();

    /** The rows as a function of those of the inputs, for a table that is derived from tables. */
    Optional<Function<List<Map<Object, Long>>, Map<Object, Long>>> derivation = Optional.empty();

    /** Adds the operator to a job, and returns its stream or table. */
    Function<Wiring, ?> definition = wiring -> {
        throw new IllegalStateException("the node has not been defined");
    };

    Node(String name, String kind, List<Node> inputs) {
        this.name = name;
        this.kind = kind;
        this.inputs = inputs;
        this.watermark =
                inputs.stream().mapToLong(input -> input.watermark).max().orElse(Long.MIN_VALUE);
    }

    /** Makes this node a stream. */
    Node stream(List<Item> expected, Function<Wiring, KeyedStream<Long, Long>> adds) {
        records = expected;
        definition = adds;
        return this;
    }

    /** Makes this node a table. */
    Node table(History expected, Function<Wiring, Table<?, Long>> adds) {
        rows = Optional.of(expected);
        definition = adds;
        return with(Trait.SILENT, inputs.stream().anyMatch(input -> input.has(Trait.SILENT)));
    }

    Node with(Trait trait, boolean applies) {
        if (applies) {
            traits.add(trait);
        }
        return this;
    }

    Node with(Trait... more) {
        traits.addAll(List.of(more));
        return this;
    }

    Node expiring(Optional<Lifetime> lifetime) {
        return with(Trait.DELAYS, lifetime.isPresent())
                .with(Trait.SILENT, lifetime.filter(Lifetime::isSilent).isPresent());
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    boolean isSource() {
        return inputs.isEmpty();
    }

    History history() {
        return rows.orElseThrow();
    }

    /** Returns whether any node that leads to this one matches. */
    boolean follows(Predicate<Node> condition) {
        return inputs.stream().anyMatch(input -> condition.test(input) || input.follows(condition));
    }

    boolean followsBothSources() {
        return Input.SOURCES.stream().allMatch(source -> follows(input -> input.kind.equals(source)));
    }

    @Override
    public String toString() {
        return name + " = " + kind + inputs.stream().map(input -> input.name).toList();
    }
}
