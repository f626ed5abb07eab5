package dev.gyre.stream.table;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.state.DisplayText;
import dev.gyre.stream.window.Combiner;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The aggregate with which a {@link Combiner} nets the changes of a group before the exchange.
 *
 * <p>A worker subtracts rows from a partial aggregate that never had them, which an ordinary fold need not allow: a set would
 * ignore that, and keep the row forever. The functions are therefore tried on the first rows.
 *
 * @param name the name of the operator
 * @param checksLeft the number of rows that are still to be tried, by all workers together
 */
public record GroupDeltas<V, S>(String name, GroupFold<?, V, S> fold, AtomicInteger checksLeft)
        implements Aggregate<GroupChange<?, V>, GroupDeltas.Sum<S>, GroupDelta> {
    private static final int CHECKED_ROWS = 64;

    /** A {@link GroupDelta} that is being accumulated. */
    public static final class Sum<S> {
        private long rows;
        private long hashes;
        private S aggregate;

        private Sum(S aggregate) {
            this.aggregate = aggregate;
        }

        GroupDelta toDelta() {
            return new GroupDelta(rows, hashes, Objects.requireNonNull(aggregate, "a row of a table must not be null"));
        }
    }

    /** Creates the aggregate for a fold that has a merge function. */
    public GroupDeltas(String name, GroupFold<?, V, S> fold) {
        this(name, fold, new AtomicInteger(CHECKED_ROWS));
    }

    @Override
    public Sum<S> create() {
        return new Sum<>(none());
    }

    private S none() {
        return fold.copier().copy(fold.initial());
    }

    @Override
    public Sum<S> add(Sum<S> sum, GroupChange<?, V> change) {
        if (checksLeft.get() > 0) {
            check(change.change().row());
            checksLeft.decrementAndGet();
        }
        sum.aggregate = fold.apply(sum.aggregate, change);
        sum.rows += change.rows();
        sum.hashes += change.hashes();
        return sum;
    }

    @Override
    public Sum<S> merge(Sum<S> earlier, Sum<S> later) {
        earlier.aggregate = fold.merge().orElseThrow().apply(earlier.aggregate, later.aggregate);
        earlier.rows += later.rows;
        earlier.hashes += later.hashes;
        return earlier;
    }

    @Override
    public GroupDelta result(Sum<S> sum) {
        return sum.toDelta();
    }

    private void check(V row) {
        if (!Objects.deepEquals(only(row), only(row))) {
            return; // the class of the aggregate has no equals
        }
        var merge = fold.merge().orElseThrow();
        requireEqual(
                "merge(add(initial, row), add(initial, row))",
                merge.apply(only(row), only(row)),
                fold.add().apply(only(row), row));
        requireEqual(
                "merge(add(initial, row), subtract(initial, row))",
                merge.apply(only(row), fold.subtract().apply(none(), row)),
                fold.subtract().apply(only(row), row));
    }

    private S only(V row) {
        return fold.add().apply(none(), row);
    }

    private void requireEqual(String expression, S merged, S expected) {
        if (!Objects.deepEquals(merged, expected)) {
            throw new PermanentFailure(
                    name,
                    "cannot combine its changes, because " + expression + " is " + DisplayText.of(merged) + " and not "
                            + DisplayText.of(expected) + ": start from an initial value that is zero, and let the"
                            + " aggregate become negative as a sum does, or fold without every(…)");
        }
    }
}
