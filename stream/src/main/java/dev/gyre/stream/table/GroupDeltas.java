package dev.gyre.stream.table;

import dev.gyre.stream.api.Aggregate;
import dev.gyre.stream.api.PermanentFailure;
import dev.gyre.stream.state.DisplayText;
import dev.gyre.stream.state.NonInlinedCall;
import dev.gyre.stream.window.Combiner;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The aggregate with which a {@link Combiner} nets the changes of a group before the exchange.
 *
 * <p>A worker subtracts rows from a partial aggregate that never had them, which an ordinary fold need not allow: a set would
 * ignore that, and keep the row forever. The functions are therefore tried on the first rows, and on a sample of the others.
 *
 * @param name the name of the operator
 * @param checksLeft the number of first rows that are still to be tried, by all workers together
 */
public record GroupDeltas<V, S>(String name, GroupFold<?, V, S> fold, AtomicInteger checksLeft)
        implements Aggregate<GroupChange<?, V>, GroupDeltas.Sum<S>, GroupDelta> {
    private static final int FIRST_ROWS = 1024;

    /** Of the later rows that enter or leave a group, one in this many is tried. */
    private static final int ROWS_PER_SAMPLE = 1024;

    /** A {@link GroupDelta} that is being accumulated. */
    public static final class Sum<S> {
        private long rows;
        private long hashes;
        private S aggregate;

        private Sum(S aggregate) {
            this.aggregate = aggregate;
        }

        GroupDelta toDelta() {
            return new GroupDelta(rows, hashes, aggregate);
        }
    }

    /** Creates the aggregate for a fold that has a merge function. */
    public GroupDeltas(String name, GroupFold<?, V, S> fold) {
        this(name, fold, new AtomicInteger(FIRST_ROWS));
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
        long hashes = change.hashes();
        if (checksLeft.get() > 0) {
            check(change.change().row());
            checksLeft.decrementAndGet();
        } else if (hashes != 0 && hashes % ROWS_PER_SAMPLE == 0) {
            NonInlinedCall.run(() -> check(change.change().row()));
        }
        sum.aggregate = fold.apply(sum.aggregate, change);
        sum.rows += change.rows();
        sum.hashes += hashes;
        return sum;
    }

    @Override
    public Sum<S> merge(Sum<S> earlier, Sum<S> later) {
        earlier.aggregate = fold.merged(earlier.aggregate, later.aggregate);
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
            throw failure("add(initial, row) does not equal itself, so the functions cannot be checked: give "
                    + only(row).getClass().getTypeName() + " an equals that compares its contents");
        }
        requireEqual(
                "add(subtract(add(initial, row), row), row)",
                fold.plus(fold.minus(only(row), row), row),
                only(row),
                "subtract must undo add");
        requireEqual(
                "merge(add(initial, row), add(initial, row))",
                fold.merged(only(row), only(row)),
                fold.plus(only(row), row),
                "merge must add all parts of two aggregates, and the initial value must be zero");
        requireEqual(
                "merge(add(initial, row), subtract(initial, row))",
                fold.merged(only(row), fold.minus(none(), row)),
                fold.minus(only(row), row),
                "subtract must be able to make the aggregate negative, and merge must cancel that out");
    }

    private S only(V row) {
        return fold.plus(none(), row);
    }

    private void requireEqual(String expression, S actual, S expected, String rule) {
        if (!Objects.deepEquals(actual, expected)) {
            throw failure(expression + " is " + show(actual) + " and not " + show(expected) + ": " + rule);
        }
    }

    private static String show(Object aggregate) {
        var inList = Arrays.deepToString(new Object[] {aggregate}); // shows the elements of an array of any type
        return DisplayText.of(inList.substring(1, inList.length() - 1));
    }

    private PermanentFailure failure(String cause) {
        return new PermanentFailure(name, "cannot combine its changes with every(…), because " + cause);
    }
}
